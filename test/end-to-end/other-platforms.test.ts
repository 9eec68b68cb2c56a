/** macOS and Windows, imitated on Linux: what they lack is refused before anything starts, and the rest works. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { findProgram } from '../../harness/machine/command.ts'
import { cli } from '../support/cli.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { replaceProperty } from '../support/replace-property.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const NEED_LINUX = [
  ['run', '--loss', '5%'],
  ['field'],
  ['overhead'],
  ['trace-syscalls'],
  ['perf-stat'],
]
const NOT_ON_WINDOWS = [
  ['run', 'foca'],
  ['run', 'node mine.js {address} {seeds}'],
  ['run', '--scenario', 'pause'],
  ['check'],
  ['simulate', 'foca'],
  ['compare', 'HEAD', '--aa'],
  ['flamegraph'],
  ['clinic', 'doctor'],
]

for (const [platform, commands, wayOut] of [
  ['darwin', NEED_LINUX, /(?:proc|namespaces).*Linux container/],
  ['win32', [...NEED_LINUX, ...NOT_ON_WINDOWS], /WSL 2/],
] as const) {
  test(`on ${platform}, a command that cannot work names the way out`, async (context) => {
    await using folder = await temporaryFolder()
    const real = process.platform
    context.after(() => Object.defineProperty(process, 'platform', { value: real }))
    Object.defineProperty(process, 'platform', { value: platform })
    const { existsSync } = fs
    context.after(syncBuiltinESMExports)
    using _ = replaceProperty(fs, 'existsSync', (path) => !/^\/proc/.test(path) && existsSync(path))
    syncBuiltinESMExports()
    for (const command of commands) {
      const out = command[0] === 'overhead' ? [] : ['--out', folder.path]
      const { code, stderr } = await cliInProcess([...command, ...out])
      assert.match(stderr.replace(/\s+/g, ' '), wayOut, command.join(' '))
      assert.equal(code, 1, command.join(' '))
    }
  })
}

const on = (platform: string) => ({
  EMULATED_PLATFORM: platform,
  NODE_OPTIONS: `--import=${new URL('../support/emulate-platform.ts', import.meta.url)}`,
})

test('without process groups, a crash scenario kills its member and ends', async () => {
  await using folder = await temporaryFolder()
  const flags =
    '-n 3 --base-port 0 --warmup 0 --probe-interval 200ms --suspicion 1s --no-spans --json -q'
  const args = `run --scenario crash --crashes 1 ${flags}`.split(' ')
  const { stdout } = await cli(args, { cwd: folder.path, environment: on('win32') })
  const { outcome, detection, environment: recorded } = JSON.parse(stdout)
  assert.deepEqual([outcome, recorded.platform], ['complete', 'win32'])
  assert.ok(detection[0].allDeadS > 0)
})

/** It holds 200 MiB, and uses 20 ms of CPU time in each period of 100 ms, in `burn`. */
const MEMBER = `
  const [address, ...seeds] = process.argv.slice(2)
  const say = (event) => console.log(JSON.stringify(event))
  const socket = require('node:dgram').createSocket('udp4')
  const portOf = (one) => Number(one.split(':')[1])
  const meet = (peer) => say({ event: 'member', peer, state: 'alive' })
  globalThis.held = Buffer.alloc(200 * 2 ** 20, 1)
  socket.on('message', (peer) => meet(String(peer)))
  socket.bind(portOf(address), '127.0.0.1', () => {
    say({ event: 'ready' })
    for (const seed of seeds) socket.send(address, portOf(seed), () => meet(seed))
  })
  const usedMs = () => Object.values(process.cpuUsage()).reduce((a, b) => a + b) / 1000
  function burn(untilMs) {
    while (usedMs() < untilMs) for (let at = 0; at < 2e5; at++) held[0] += at
  }
  const [startMs, startUsedMs] = [performance.now(), usedMs()]
  setInterval(() => burn(startUsedMs + 0.2 * (performance.now() - startMs)), 100)
  process.stdin.on('end', () => process.exit()).resume()`

describe('without /proc', { skip: findProgram('lsof') === undefined && 'needs lsof' }, () => {
  const measure = async (command: string, wrapper: string, flags: string) => {
    await using folder = await temporaryFolder()
    fs.writeFileSync(join(folder.path, 'member.cjs'), MEMBER)
    const subject = wrapper.replace('MEMBER', `${process.execPath} member.cjs {address} {seeds}`)
    const args = [command, subject, '-n', '2', '--json', ...flags.split(' ')]
    const { stdout, stderr } = await cli(args, { cwd: folder.path, environment: on('darwin') })
    assert.notEqual(stdout, '', stderr)
    return { record: JSON.parse(stdout), stdout }
  }

  test("a run has the CPU time and memory of a user's program, also behind a wrapper", async () => {
    const { record } = await measure(
      'run',
      "sh -c 'MEMBER ; exit'",
      '-d 4s --warmup 1s --no-bare-rtt',
    )
    assert.equal(record.environment.platform, 'darwin')
    const { rssBytes, descriptors } = record.resources
    assert.ok(rssBytes.max > 200 * 2 ** 20 && rssBytes.max < 350 * 2 ** 20, String(rssBytes.max))
    assert.equal(descriptors.max, null)
    // A busy machine can only give the member less than it asks for.
    assert.ok(record.cpu.perAgent > 0 && record.cpu.perAgent < 0.4, String(record.cpu.perAgent))
  })

  test("the inspector profiles a user's program", async () => {
    const { stdout } = await measure('flamegraph', 'MEMBER', '-d 2s --frequency 499 --no-control')
    assert.match(stdout, /"burn"/)
  })
})
