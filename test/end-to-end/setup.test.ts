/** `./setup.sh` as somebody runs it whose own Node is older than the one that swimbench brings. */
import assert from 'node:assert/strict'
import { copyFile, mkdir, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { afterEach, beforeEach, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../../harness/machine/command.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const SETUP = fileURLToPath(new URL('../../setup.sh', import.meta.url))
/** What it would otherwise install. */
const TOOLS = ['strace', 'perf', 'bpftrace']

/** A project that wants a Node that nobody has, and whose build says that it was there. */
async function project(folder: string, dependencies: Readonly<Record<string, string>> = {}) {
  const at = (...names: string[]) => join(folder, ...names)
  const bin = { swimbench: './dist/harness/cli/main.js' }
  const manifest = { name: 'x', version: '1.0.0', engines: { node: '>=999' }, bin }
  const build =
    'mkdir -p dist/harness/cli && cd dist/harness/cli && echo "echo ran" >main.js && chmod +x main.js && echo built'
  const scripts = { build }
  const lock = { ...manifest, lockfileVersion: 3, requires: true, packages: { '': manifest } }
  await mkdir(at('bin'))
  await Promise.all([
    copyFile(SETUP, at('setup.sh')),
    writeFile(at('package.json'), JSON.stringify({ ...manifest, scripts, dependencies })),
    writeFile(at('package-lock.json'), JSON.stringify(lock)),
    ...['agent', 'harness', 'analysis', 'packaging'].map((source) => mkdir(at(source))),
    ...TOOLS.map((tool) => writeFile(at('bin', tool), '#!/bin/sh\n', { mode: 0o755 })),
  ])
  // Without the programs of this project, which npm adds when it runs tests.
  const path = (process.env['PATH'] ?? '').split(delimiter).filter((one) => !one.endsWith('.bin'))
  const environment = {
    PATH: [at('bin'), ...path].join(delimiter),
    npm_config_cache: at('npm cache'),
  }
  return {
    setup: () => runCommand('bash', [at('setup.sh')], { environment }),
    npx: () => runCommand('npx', ['swimbench'], { environment, cwd: folder }),
  }
}

describe('setup.sh', () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  beforeEach(async () => {
    folder = await temporaryFolder()
  })
  afterEach(() => folder[Symbol.asyncDispose]())

  test('is quiet about packages that want a newer Node than npm runs on', async () => {
    const { setup } = await project(folder.path)
    const { stdout, stderr, exit } = await setup()
    assert.equal(exit.code, 0, stderr)
    assert.match(stdout, /^built$/m)
    assert.doesNotMatch(stdout + stderr, /EBADENGINE|warn/)
  })

  test('shows what npm could not do', async () => {
    const { setup } = await project(folder.path, { missing: '1.0.0' })
    const { stderr, exit } = await setup()
    assert.equal(exit.code, 1)
    assert.match(stderr, /^npm error .*missing/im)
    assert.match(stderr, /^setup: npm ci failed/m)
  })

  test('makes npx find the program, even if npx was tried before it', async () => {
    const { setup, npx } = await project(folder.path)
    assert.notEqual((await npx()).exit.code, 0)
    await setup()
    assert.equal((await npx()).stdout, 'ran\n')
  })
})
