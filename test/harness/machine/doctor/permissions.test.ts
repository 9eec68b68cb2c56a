import assert from 'node:assert/strict'
import { test } from 'node:test'
import { doctorReport } from '../../../../harness/cli/terminal/doctor-report.ts'
import { plain } from '../../../../harness/cli/terminal/paint.ts'
import { examine } from '../../../../harness/machine/doctor/examine.ts'
import { type FakeMachine, fakeMachine } from '../../../support/fake-machine.ts'

const UBUNTU = {
  '/etc/os-release': 'ID=ubuntu\nID_LIKE=debian',
  '/proc/sys/kernel/osrelease': '6.8.0-1021-azure',
  '/proc/sys/kernel/apparmor_restrict_unprivileged_userns': '1',
  '/proc/sys/kernel/perf_event_paranoid': '4',
  '/proc/sys/kernel/yama/ptrace_scope': '1',
}
const DOCKER = { ...UBUNTU, '/.dockerenv': '', '/proc/self/status': 'CapEff:\t00000000a80425fb' }
const POD = {
  ...UBUNTU,
  '/proc/self/mounts': 'overlay / overlay rw 0 0',
  '/proc/self/status': 'CapEff:\t0',
}
const COUNTING = 'perf stat -e cycles -- true'
const WRAPPER = { code: 2, text: 'WARNING: perf not found for kernel 6.8.0-1021' }

async function results(machine: FakeMachine) {
  return new Map((await examine(fakeMachine(machine))).map((one) => [one.name, one]))
}

test('root in an unprivileged container is told to restart it, and never to change a setting there', async () => {
  const programs = {
    'unshare -- unshare --net -- unshare --net -- true': { code: 1 },
    'perf --version': { text: 'perf version 6.8.12' },
    [COUNTING]: { code: 255, text: 'No permission' },
  }
  for (const files of [DOCKER, POD]) {
    const found = await results({ isRoot: true, files, programs })
    const remedy = found.get('permissions')?.advice
    assert.match(remedy, /\n--cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add SYSLOG/)
    for (const name of ['perf', 'perf_event_paranoid', 'virtual network', 'ptrace_scope'])
      assert.equal(found.get(name)?.advice, remedy, name)
    assert.equal(found.get('strace')?.advice, 'apt-get update && apt-get install strace')
  }
})

test("with Ubuntu's defaults, the report ends with the loss of RTTs and its only sysctl line", async () => {
  const programs = {
    'unshare --user --map-current-user --keep-caps -- unshare --net -- unshare --net -- true': {
      code: 1,
    },
  }
  const checks = await examine(fakeMachine({ files: UBUNTU, programs }))
  assert.match(checks.at(-1).detail, /gets no RTT/)
  const lines = doctorReport(checks, { columns: 60, paint: plain }).split('\n')
  const line =
    '  sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 kernel.perf_event_paranoid=1 kernel.yama.ptrace_scope=0'
  assert.deepEqual(
    lines.filter((one) => one.includes('sysctl')),
    [line],
  )
  assert.equal(lines.at(-3), line)
})

test('perf_event_paranoid is a warning from level 2, except for root', async () => {
  for (const [level, isRoot, detail] of [
    ['1', false, /^1$/],
    ['2', false, /cannot profile the kernel/],
    ['3', false, /refused altogether/],
    ['4', true, /^4$/],
  ] as const) {
    const files = { '/proc/sys/kernel/perf_event_paranoid': level }
    assert.match((await results({ isRoot, files })).get('perf_event_paranoid')?.detail, detail)
  }
})

test('a privileged container has no warning about permissions', async () => {
  const files = { ...DOCKER, '/proc/self/status': 'CapEff:\t000001ffffffffff' }
  const found = await results({ isRoot: true, files })
  for (const name of ['perf_event_paranoid', 'ptrace_scope'])
    assert.equal(found.get(name)?.status, 'ok')
})

test("Ubuntu's perf script without a build for the kernel counts as missing", async () => {
  const programs = { 'perf --version': WRAPPER, [COUNTING]: WRAPPER }
  const perfOn = async (files: Record<string, string>) =>
    (await results({ files, programs })).get('perf')
  const { status, advice } = (await perfOn(UBUNTU)) ?? {}
  assert.deepEqual(
    [status, advice],
    ['missing', 'sudo apt-get install linux-tools-6.8.0-1021-azure'],
  )
  const wsl = { ...UBUNTU, '/proc/sys/kernel/osrelease': '5.15.167.4-microsoft-standard-WSL2' }
  for (const files of [DOCKER, wsl])
    assert.match((await perfOn(files))?.advice ?? '', /install linux-tools-generic && sudo ln -sf /)
})

test('root without CAP_NET_ADMIN can create a namespace, but no virtual network', async () => {
  const programs = { 'unshare -- unshare --net -- unshare --net -- true': {} }
  const statusWith = async (capabilities) => {
    const files = { ...DOCKER, '/proc/self/status': `CapEff:\t${capabilities}` }
    return (await results({ isRoot: true, files, programs })).get('virtual network')?.status
  }
  assert.deepEqual([await statusWith('a82425fb'), await statusWith('a82435fb')], ['missing', 'ok'])
})
