/** A built checkout whose source is edited. Uses a copy of dist/, which must be up to date. */
import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { appendFileSync, cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { promisify } from 'node:util'
import { configFrom } from '../../agent/protocol/presets.ts'
import { rebuiltFolders } from '../../harness/machine/own-build/sources.ts'
import { CHEAP_CLI } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const ROOT = join(import.meta.dirname, '../..')
const COPIED = 'agent analysis harness packaging dist package.json package-lock.json tsconfig.json'
const PRESETS = 'agent/protocol/presets.ts'
const RUN =
  'run -n 2 -d 1s --warmup 0 --probe-interval 200ms --base-port 0 --no-bare-rtt --no-spans -q --json'
const SIMULATE = 'simulate -n 3 -d 5s --runs 1 -q --json'

const folder = await temporaryFolder()
const at = (path: string) => join(folder.path, path)
const node = (...args: string[]) =>
  promisify(execFile)(process.execPath, [...CHEAP_CLI, ...args], { cwd: folder.path })
const git = (...args: string[]) =>
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
    cwd: folder.path,
    encoding: 'utf8',
  }).trim()

async function swimbench(command: string) {
  const { stdout, stderr } = await node('dist/harness/cli/main.js', ...command.split(' '))
  return { ...JSON.parse(stdout), rebuilds: stderr.match(/^Rebuilding/gm)?.length ?? 0 }
}

const withRelays = (count: number) =>
  readFileSync(join(ROOT, PRESETS), 'utf8').replace(/relayCount: \d+/, `relayCount: ${count}`)

before(() => {
  const filter = (path: string) => path !== join(ROOT, 'dist/rebuilt')
  for (const name of COPIED.split(' '))
    cpSync(join(ROOT, name), at(name), { recursive: true, filter })
  symlinkSync(join(ROOT, 'node_modules'), at('node_modules'))
  git('init', '-q', '-b', 'main')
  git('add', 'agent')
  git('commit', '-qm', 'base')
})
after(() => folder[Symbol.asyncDispose]())

test('two commands at once both measure a new commit, and the old branch needs no build', async () => {
  git('switch', '-qc', 'edited')
  writeFileSync(at(PRESETS), withRelays(7))
  const mark = `process.getBuiltinModule('node:fs').appendFileSync(${JSON.stringify(at('started'))}, 'x')\n`
  appendFileSync(at('agent/process/line-writer.ts'), `if (process.argv.includes('--bind')) ${mark}`)
  git('commit', '-qam', 'edit')
  const results = await Promise.all([swimbench(RUN), swimbench(SIMULATE)])
  for (const { commit, implementation } of results)
    assert.deepEqual(
      [commit.sha, implementation.settings.relayCount],
      [git('rev-parse', 'HEAD'), 7],
    )
  assert.equal(readFileSync(at('started'), 'utf8'), 'xx')
  assert.ok(results.some(({ rebuilds }) => rebuilds === 1))
  assert.equal(rebuiltFolders(folder.path).length, 1)

  git('switch', '-q', 'main')
  const { implementation, rebuilds } = await swimbench(SIMULATE)
  assert.deepEqual(
    [implementation.settings.relayCount, rebuilds],
    [configFrom('default').relayCount, 0],
  )
})

test('the library measures an edit that was made after it was imported', async () => {
  const program = `
    import { writeFileSync } from 'node:fs'
    import { simulate, UserError } from 'swimbench'
    writeFileSync('${PRESETS}', ${JSON.stringify(withRelays(5))})
    const { implementation, commit } = await simulate({ nodes: 3, duration: '5s', runs: 1 })
    const error = await simulate({ nodes: -1 }).catch((error) => error)
    console.log(JSON.stringify([implementation.settings.relayCount, commit.dirty, error instanceof UserError]))`
  writeFileSync(at('program.mjs'), program)
  const { stdout, stderr } = await node('program.mjs')
  assert.deepEqual([JSON.parse(stdout), stderr], [[5, true, true], ''])
})

test('a source that does not compile is named, and nothing is measured', async () => {
  appendFileSync(at(PRESETS), 'const = ;\n')
  await assert.rejects(swimbench(RUN), { code: 1, stdout: '', stderr: /presets\.ts\(\d+,\d+\)/ })
})
