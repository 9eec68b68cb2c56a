/** Code that is not in git is judged by use and age. Each project's member starts, because that shows what it loads. */
import assert from 'node:assert/strict'
import { describe, type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { findingsOfCommits } from '../../analysis/metrics/commit-settings.ts'
import { isVersionStamp } from '../../harness/measurements/sides/authors-code.ts'
import { commit, type Files, sh, workshop, write } from '../support/project-workshop.ts'

const READY = '{"event":"ready","contract":1}'
const nodeMember = (more: string): string =>
  `${more}\nconsole.log('${READY}'); process.stdin.resume()`
const cMember = (more: string): string => `#include <stdio.h>\n${more}
int main(void) { puts(${JSON.stringify(READY)}), fflush(stdout); while (getchar() != EOF); }`
/** Longer than a tick of the clock that files get their times from. */
const TICK_MS = 15

/** `codesAfter` writes each group of files later than the one before, and compares the working tree with the commit. */
async function project(t: TestContext, files: Files, build?: string, start?: string) {
  const shop = await workshop(t, build, start)
  commit(shop.root, files)
  const codesAfter = async (...groups: Files[]): Promise<string[]> => {
    for (const group of groups) {
      write(shop.root, group)
      await sleep(TICK_MS)
    }
    const { base, candidate } = await shop.sides('HEAD', { open: undefined })
    return findingsOfCommits(base.executed, candidate.executed).map(({ code }) => code)
  }
  return { ...shop, codesAfter }
}

describe('generated code that a member loads', () => {
  const member = nodeMember("const later = () => require('./wire.js')")
  const files = { 'member.js': member, 'spec/wire.json': '1', '.gitignore': 'wire.js\nother' }
  const [schema, code] = [
    { 'spec/wire.json': '2' },
    { 'wire.js': "exports.origin = 'Generated from wire.json'; exports.size = 2" },
  ]
  const edit = { 'member.js': `${member}\nlet edited` }

  test('needs --build only if it is newer than a changed file that is not used', async (t) => {
    const { codesAfter } = await project(t, files)
    assert.deepEqual(await codesAfter({ ...edit, 'member.test.js': '' }, code), [])
    await assert.rejects(codesAfter(schema, code), { message: /spec\/wire\.json .* your wire\.js/ })
    assert.deepEqual(await codesAfter(schema), ['change-partly-used'])
    assert.deepEqual(await codesAfter({ 'member.js': member }), ['change-not-built'])
  })

  test('stays newer than an edit that git has stashed and restored', async (t) => {
    const { root, codesAfter } = await project(t, files)
    write(root, { ...schema, ...code })
    // The reflog has whole seconds.
    await sleep(1000 + TICK_MS)
    sh(root, 'git -c user.name=a -c user.email=a@b.c stash -q && git stash pop -q')
    await assert.rejects(codesAfter(edit), { message: /spec\/wire\.json .* your wire\.js/ })
  })

  test('is neither a version stamp, nor a file that only shares a name', async (t) => {
    const { codesAfter } = await project(t, {
      ...files,
      'a.js': '',
      'member.js': `require('./a')\n${member}`,
    })
    const ignored = { 'wire.js': "exports.version = '1.2.3'", 'other/a.js': 'let a = 1' }
    assert.deepEqual(await codesAfter(schema, ignored), [])
  })
})

test('a generator is not used because the build compiles it, whatever its output is named', async (t) => {
  const files = {
    'member.c': cMember('#include "sizes.h"\nint table[] = {\n#include "table.rows"\n, SIZE };'),
    'sizes.h': '#define SIZE 1',
    'tools/rows.c': 'int main(void) { return 0; }',
    '.gitignore': '*.rows',
  }
  const build = 'cc -o tool tools/rows.c && cc -o member member.c'
  const { codesAfter } = await project(t, files, build, './member {address} {seeds}')
  const rows = { 'table.rows': '1' }
  assert.deepEqual(await codesAfter({ 'sizes.h': '#define SIZE 2' }, rows), [])
  await assert.rejects(codesAfter({ 'tools/rows.c': 'int main(void) { return 1; }' }, rows), {
    message: /tools\/rows\.c .* your table\.rows/,
  })
})

describe('an installed package', () => {
  const installed = {
    'node_modules/codec/package.json': '{}',
    'node_modules/codec/index.js': 'let a',
  }
  const files = { 'member.js': nodeMember("require('codec')"), '.gitignore': 'node_modules' }

  test('is made from no changed file, unless that asks for another version of it', async (t) => {
    const { codesAfter } = await project(t, { ...files, Dockerfile: 'FROM a', pins: 'codec 1.0' })
    assert.deepEqual(await codesAfter({ Dockerfile: 'FROM b', 'ci.codec': '' }, installed), [])
    await assert.rejects(codesAfter({ pins: 'codec 2.0' }), {
      message: /pins asks for another version of codec/,
    })
  })

  test('is refused at any age if it is a copy of a changed file', async (t) => {
    const { root, codesAfter } = await project(t, { ...files, 'lib/index.js': 'let a' })
    await assert.rejects(codesAfter(installed, { 'lib/index.js': 'let b' }), {
      message: /node_modules\/codec\/index\.js, which is a copy of the changed lib\/index\.js/,
    })
    assert.equal(sh(root, 'cat node_modules/codec/index.js'), 'let a')
  })
})

test('a version stamp gives values only to versions', async (t) => {
  const { path } = await workshop(t)
  const isStamp = (text: string): boolean => {
    write(path, { stamp: text })
    return isVersionStamp(`${path}/stamp`)
  }
  const python = `__all__ = [\n "__version__",\n "commit_id",\n]\nversion: str\nversion = '0.1.dev1'\nversion_tuple = (0, 1, 'dev1')`
  for (const text of [
    python,
    '#define GIT_SHA "1a2b3c4-dirty"',
    'package main\nconst buildDate = "2027-01-08"',
  ])
    assert.equal(isStamp(text), true, text)
  for (const text of [
    'UPDATE_DELAY_US = 5000\nHASH_ROUNDS = 1',
    'VERSION = 2',
    `${python}\nAUDIT = True`,
  ])
    assert.equal(isStamp(text), false, text)
})

test('changed source files that the member does not use are listed, but no generator or test', async (t) => {
  const files = {
    'member.js': nodeMember("require('./used.js')"),
    'used.js': '',
    'tool.js': '',
    'generate.js': '',
    'used.test.js': '',
  }
  const shop = await project(t, files, 'node generate.js')
  const unrunAfter = async (...names: string[]) => {
    write(shop.root, Object.fromEntries(names.map((name) => [name, 'let edited'])))
    return (await shop.sides('HEAD', { open: undefined })).candidate.executed.unrun
  }
  assert.equal(await unrunAfter('used.js', 'generate.js', 'used.test.js'), undefined)
  assert.deepEqual(await unrunAfter('tool.js'), ['tool.js'])
})
