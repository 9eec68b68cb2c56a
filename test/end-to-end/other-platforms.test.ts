/** What macOS and Windows cannot do is refused before anything starts. The platform is only reported differently. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { cli } from '../support/cli.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const NEED_LINUX = [
  ['run', 'foca'],
  ['run', 'node mine.js {address} {seeds}'],
  ['run', '--loss', '5%'],
  ['check'],
  ['compare', 'HEAD', '--aa', '--build', 'false', '--start', 'node mine.js {address} {seeds}'],
  ['field'],
  ['overhead'],
  ['trace-syscalls'],
  ['flamegraph'],
  ['perf-stat'],
  ['clinic', 'doctor'],
]
const NOT_ON_WINDOWS = [
  ['run', '--scenario', 'pause'],
  ['simulate', 'foca'],
  ['compare', 'HEAD', '--aa'],
]

for (const [platform, commands, wayOut] of [
  ['darwin', NEED_LINUX, /needs Linux, and this is macOS.*Linux virtual machine/],
  ['win32', [...NEED_LINUX, ...NOT_ON_WINDOWS], /Windows.*WSL 2/],
] as const) {
  test(`on ${platform}, a command that cannot work names the way out`, async (context) => {
    await using folder = await temporaryFolder()
    const real = process.platform
    context.after(() => Object.defineProperty(process, 'platform', { value: real }))
    Object.defineProperty(process, 'platform', { value: platform })
    for (const command of commands) {
      const out = command[0] === 'overhead' ? [] : ['--out', folder.path]
      const { code, stderr } = await cliInProcess([...command, ...out])
      assert.match(stderr.replace(/\s+/g, ' '), wayOut, command.join(' '))
      assert.equal(code, 1, command.join(' '))
    }
  })
}

const environment = {
  EMULATED_PLATFORM: 'win32',
  NODE_OPTIONS: `--import=${new URL('../support/emulate-platform.ts', import.meta.url)}`,
}

test('without process groups, a crash scenario kills its member and ends', async () => {
  await using folder = await temporaryFolder()
  const flags = '-n 3 --base-port 0 --warmup 0 --probe-interval 200ms --suspicion 1s --json -q'
  const args = `run --scenario crash --crashes 1 ${flags}`.split(' ')
  const { stdout } = await cli(args, { cwd: folder.path, environment })
  const { outcome, detection, environment: recorded } = JSON.parse(stdout)
  assert.deepEqual([outcome, recorded.platform], ['complete', 'win32'])
  assert.ok(detection[0].allDeadS > 0)
})
