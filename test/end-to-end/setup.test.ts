/** `./setup.sh` as run by a user whose system Node is older than the one that swimbench installs. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { afterEach, beforeEach, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../../harness/machine/command.ts'
import { TIMEOUT_MS } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const SETUP = fileURLToPath(new URL('../../setup.sh', import.meta.url))
/** The tools that setup.sh installs if they are missing. */
const TOOLS = ['strace', 'perf', 'bpftrace']
/** A machine with systemd that lacks five test programs. */
const WORKSTATION = `
command() { case $2 in serf | promtool | munge | tcsh | tcpdump) return 1 ;; *) builtin command "$@" ;; esac; }
systemctl() { echo running; }
id() { echo 0; }
`
const APT_GET = '#!/bin/sh\necho "$@" >>apt.log\n'

/** Creates a project that requires a nonexistent Node version, and whose build leaves a marker. */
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
    writeFile(at('apt.log'), ''),
    writeFile(at('workstation.sh'), WORKSTATION),
    writeFile(at('bin', 'apt-get'), APT_GET, { mode: 0o755 }),
    ...['agent', 'harness', 'analysis', 'packaging'].map((source) => mkdir(at(source))),
    ...TOOLS.map((tool) => writeFile(at('bin', tool), '#!/bin/sh\n', { mode: 0o755 })),
  ])
  // Without the programs of this project, which npm adds when it runs tests.
  const path = (process.env['PATH'] ?? '').split(delimiter).filter((one) => !one.endsWith('.bin'))
  const environment = {
    PATH: [at('bin'), ...path].join(delimiter),
    npm_config_cache: at('npm cache'),
    BASH_ENV: at('workstation.sh'),
    CI: '',
  }
  const options = { environment, timeoutMs: TIMEOUT_MS }
  return {
    at,
    npm: (...args: string[]) => runCommand('npm', args, { ...options, cwd: folder }),
    setup: (...args: string[]) => runCommand('bash', [at('setup.sh'), ...args], options),
    npx: () => runCommand('npx', ['swimbench'], { ...options, cwd: folder }),
  }
}

describe('setup.sh', () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  beforeEach(async () => {
    folder = await temporaryFolder()
  })
  afterEach(() => folder[Symbol.asyncDispose]())

  test('does not warn about packages that require a newer Node than npm runs on', async () => {
    const { setup } = await project(folder.path)
    const { stdout, stderr, exit } = await setup()
    assert.equal(exit.code, 0, stderr)
    assert.match(stdout, /^built$/m)
    assert.doesNotMatch(stdout + stderr, /EBADENGINE|warn/)
  })

  test('installs test packages only with --tests, and none that starts a service', async () => {
    const { at, npm, setup } = await project(folder.path)
    const names = ['clinic', 'knip']
    for (const name of names) {
      await mkdir(at(name))
      await writeFile(at(name, 'package.json'), JSON.stringify({ name, version: '1.0.0' }))
      await runCommand('tar', ['czf', `${name}.tgz`, name], { cwd: at() })
    }
    await npm('install', '--save-dev', '--no-audit', ...names.map((name) => at(`${name}.tgz`)))
    for (const file of [at('package.json'), at('package-lock.json')]) {
      await writeFile(file, (await readFile(file, 'utf8')).replaceAll('file:', `file:${at()}/`))
    }
    const installedBy = async (...args: string[]) => {
      const { exit, stderr } = await setup(...args)
      assert.equal(exit.code, 0, stderr)
      return names.filter((name) => existsSync(at('node_modules', name)))
    }
    assert.deepEqual(await installedBy(), ['clinic'])
    assert.deepEqual(await installedBy('--tests'), names)
    assert.deepEqual(await installedBy(), names)
    const installs = async () =>
      (await readFile(at('apt.log'), 'utf8')).match(/serf|prometheus|munge|tcsh|tcpdump/g)
    assert.deepEqual(await installs(), ['tcsh'])
    await installedBy('--full-tests')
    assert.deepEqual(await installs(), ['tcsh', 'tcsh', 'tcpdump'])
  })

  test('installs packages together, and singly if one of them is unavailable', async () => {
    const { at, setup } = await project(folder.path)
    await writeFile(at('bin', 'apt-get'), `${APT_GET}case "$*" in *tcsh*) exit 100; esac\n`)
    const { exit, stderr } = await setup('--full-tests')
    assert.equal(exit.code, 0, stderr)
    const calls = (await readFile(at('apt.log'), 'utf8')).split('\n')
    assert.deepEqual(calls.map((call) => call.match(/tcsh|tcpdump/g)).filter(Boolean), [
      ['tcsh', 'tcpdump'],
      ['tcsh'],
      ['tcpdump'],
    ])
  })

  test('shows npm errors', async () => {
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
