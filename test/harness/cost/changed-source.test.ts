import assert from 'node:assert/strict'
import { test } from 'node:test'
import { resolveRevision } from '../../../harness/building/checkout/revision.ts'
import { readChangedSource } from '../../../harness/cost/changed-source.ts'
import { temporaryFolder } from '../../../harness/machine/files/temporary-folder.ts'
import { TinyRepository } from '../../support/tiny-repository.ts'

/** `@` stands for a name that the commit changes. */
const ONLY_RENAMED = {
  'a.go': 'func @(x int) int {\n return x\n}\nfunc f() {\n @(1)\n}\n',
  'a.rs': 'fn @() {\n g()\n}\nfn f() {\n @()\n}\n',
  'a.c': 'static int @(void) {\n return 1;\n}\n',
  'agent/a.ts': 'class A {\n  #@() {\n    this.#@()\n  }\n}\n',
}
const CHANGED = {
  'agent/key.ts': 'function @() {\n  return new Writable({ @ })\n}\n',
  'agent/literal.ts': "function @() {\n  return createHash('@')\n}\n",
  'cgo.go': '//export @\nfunc @() {\n g()\n}\n',
  'exported.c': 'void *@(int n) {\n return 0;\n}\n',
  'library.go': 'func @() {\n sort.@()\n}\n',
  'method.go': 'func (b *B) @() {\n g()\n}\n',
  'no-mangle.rs': '#[no_mangle]\nfn @() {\n g()\n}\n',
  'shadowed.go': 'func @() {\n g()\n}\n',
}

test('a renamed function is changed code only if its name can decide what runs', async () => {
  await using folder = await temporaryFolder()
  const repository = await TinyRepository.create(folder.path)
  repository.write('caller.go', 'func h() {\n new_shadowed_go()\n}\n')
  const [base, candidate] = ['old', 'new'].map((prefix) => {
    for (const [path, text] of Object.entries({ ...ONLY_RENAMED, ...CHANGED }))
      repository.write(path, text.replaceAll('@', `${prefix}_${path.replace(/\W/g, '_')}`))
    repository.write('start.go', `func ${prefix === 'old' ? 'tune' : 'init'}() {\n g()\n}\n`)
    // Neither file can call the renamed function, so they now call another one.
    repository.write('unit.c', `void f(void) {\n ${prefix}_a_c();\n}\n`)
    repository.write('util/b.go', `func k() {\n ${prefix}_a_go()\n}\n`)
    // Only the second function has changed. The first must not count as changed code that ran.
    repository.write(
      'with-edit.go',
      `func hot() {\n ${prefix}_a_go(1)\n}\nfunc cold() {\n ${prefix}()\n}\n`,
    )
    const commit = repository.commit({})
    return { revision: { commit, checkout: commit }, program: { isOurs: false } }
  })
  const source = await readChangedSource(repository.path, { base, candidate })
  assert.deepEqual(
    source.candidate.edits.map(({ path }) => path),
    [...Object.keys(CHANGED), 'start.go', 'unit.c', 'util/b.go', 'with-edit.go'],
  )
})

test('the uncommitted edits of the working tree are changed code, apart from a rename', async () => {
  await using folder = await temporaryFolder()
  const repository = await TinyRepository.create(folder.path)
  const write = (name: string, value: number): void =>
    repository.write('a.go', `func ${name}() {\n g()\n}\nfunc edited() {\n h(${value})\n}\n`)
  write('oldName', 1)
  repository.commit({})
  write('newName', 2)
  const sideOf = async (ref?: string) => ({
    revision: await resolveRevision(repository.path, ref),
    program: { isOurs: false },
  })
  const source = await readChangedSource(repository.path, {
    base: await sideOf('HEAD'),
    candidate: await sideOf(),
  })
  assert.deepEqual(
    source?.candidate.edits.map(({ name }) => name),
    ['edited'],
  )
})
