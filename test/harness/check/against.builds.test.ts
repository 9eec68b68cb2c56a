/** Each side of `check --against` runs its own code. The mock executor fails a case if the program was built from `bad`. */
import assert from 'node:assert/strict'
import { chmodSync, copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { ADAPTER, adaptedProject, adapterText, builtBy } from '../../support/adapted-project.ts'
import { CaseScript } from '../../support/case-script.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { networkMissing } from '../../support/network-missing.ts'

const stable = (script) => script.affect(0, 'abc').expect(0, 10, 'stable').record()
const PASSES = stable(new CaseScript())
const FAILS = stable(new CaseScript().report(5, 'a', 'b', 'dead'))

async function check(project, script) {
  const args = ['check', '--case', 'restart', '--against', 'HEAD~1', '--json']
  const { code, stdout } = await project.cli(args, mockContext(script))
  return { code, result: JSON.parse(stdout) }
}

test('a build that keeps its earlier output in the working tree does not hide a failure', async () => {
  await using project = await adaptedProject()
  project.write(ADAPTER, adapterText('test -e built || cp source built'))
  project.git('add', ADAPTER)
  project.commit('good', 'bad')
  project.write('built', 'good')
  const script = ({ program }) => (builtBy(program) === 'bad' ? FAILS : PASSES)
  const { code, result } = await check(project, script)
  assert.deepEqual([code, result.cases[0].against.status], [99, 'new'])
})

test('a committed binary is refused if the source has changed, and passes if only the docs have', async () => {
  await using project = await adaptedProject()
  project.write(ADAPTER, "export default { name: 'mine', command: () => ['./member'] }\n")
  copyFileSync('/bin/true', join(project.path, 'member'))
  chmodSync(join(project.path, 'member'), 0o755)
  const commit = (file: string, text: string): void => {
    project.write(file, text)
    project.git('add', '-A')
    project.git('commit', '--quiet', '-m', file)
  }
  commit('member.h', '#define ABORTS 0')
  commit('README.md', 'A member.')
  assert.equal((await check(project, () => PASSES)).code, 0)
  commit('member.h', '#define ABORTS 1')
  const { code, result } = await check(project, () => PASSES)
  assert.equal(code, 1)
  assert.match(result.error.message, /member was not rebuilt/)
})

test('a committed Mach-O binary is refused too', async () => {
  await using project = await adaptedProject()
  project.write(ADAPTER, "export default { name: 'mine', command: () => ['true', './member'] }\n")
  writeFileSync(join(project.path, 'member'), Buffer.from('cffaedfe0c000001', 'hex'))
  for (const text of ['int aborts = 0;', 'int aborts = 1;']) {
    project.write('member.c', text)
    project.git('add', '-A')
    project.commit('same')
  }
  assert.match((await check(project, () => PASSES)).result.error.message, /member was not rebuilt/)
})

test('a build gets the ignored files that it needs, but not its own earlier output', {
  skip: await networkMissing(),
}, async () => {
  await using project = await adaptedProject()
  project.write(ADAPTER, adapterText('test -e built || cat $(cat source) > built'))
  project.write('.gitignore', 'built\ngenerated.h\n')
  project.git('add', ADAPTER)
  project.commit('source', 'generated.h')
  project.write('generated.h', 'bad')
  project.write('built', 'good')
  const script = ({ program }) => (builtBy(program) === 'bad' ? FAILS : PASSES)
  const { code, result } = await check(project, script)
  assert.deepEqual([code, result.cases[0].against.status], [99, 'new'])
})
