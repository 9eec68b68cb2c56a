import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { startCommand } from '../../../harness/machine/command.ts'
import { isNpmStarting } from '../../../harness/machine/launcher.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('npx, npm exec and npm run are recognized by their process title or their script', () => {
  for (const args of [
    ['npm exec swimbench run --duration 30s', '', ''],
    ['npm run bench'],
    ['node', '/usr/bin/npx', 'swimbench', 'run'],
    ['node', '/usr/lib/node_modules/npm/bin/npx-cli.js', 'swimbench'],
    ['/opt/node', '/usr/lib/node_modules/npm/bin/npm-cli.js', 'run', 'bench'],
  ]) {
    assert.equal(isNpmStarting(args), true, args.join(' '))
  }
})

test('no other process is mistaken for the launcher', () => {
  for (const args of [
    [''],
    ['-bash'],
    ['npm install'],
    ['npm executioner'],
    ['node', 'lib/server.js', 'exec'],
    ['node', '/usr/bin/npm', 'install'],
    ['node', 'bin/my-npx', 'run'],
    ['grep', 'npm exec swimbench'],
  ]) {
    assert.equal(isNpmStarting(args), false, args.join(' '))
  }
})

/** Starts its arguments through a shell, as npm does, and waits. */
const PARENT = `
const { spawn } = require('node:child_process')
const [, , ...args] = process.argv
spawn('sh', ['-c', '"$0" "$@"; exit $?', process.execPath, ...args], { stdio: 'inherit' })`

for (const [name, isHeeded] of [
  ['npx-cli.js', true],
  ['server.js', false],
] as const) {
  test(`the exit of ${name} is ${isHeeded ? 'reported' : 'ignored'}`, async () => {
    await using folder = await temporaryFolder()
    const script = join(folder.path, name)
    await writeFile(script, PARENT)
    const module = new URL('../../../harness/machine/launcher.ts', import.meta.url).href
    const child = `
      import { whenLauncherEnds } from ${JSON.stringify(module)}
      whenLauncherEnds(() => { console.log('it is gone'); process.exit() })
      console.log('up')
      setTimeout(() => { console.log('nothing happened'); process.exit() }, ${isHeeded ? 20_000 : 1500})`
    const parent = await startCommand(process.execPath, [
      script,
      '--input-type=module',
      '-e',
      child,
    ])
    const lines = parent.lines()
    assert.equal((await lines.next()).value, 'up')
    parent.signal('SIGKILL')
    assert.equal((await lines.next()).value, isHeeded ? 'it is gone' : 'nothing happened')
  })
}
