import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PERFMON_ADVICE, PRIVILEGED_ADVICE } from '../../../../harness/machine/doctor/container.ts'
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
    for (const name of ['perf', 'perf_event_paranoid'])
      assert.equal(found.get(name)?.advice, PRIVILEGED_ADVICE, name)
    assert.match(found.get('virtual network')?.advice ?? '', /SYS_ADMIN --cap-add NET_ADMIN/)
    assert.match(found.get('ptrace_scope')?.advice ?? '', /^On the container's host: /)
    assert.equal(found.get('strace')?.advice, 'apt-get update && apt-get install strace')
  }
})

test('perf needs only CAP_PERFMON, unless the kernel is too old or patched, or the container has it', async () => {
  for (const [paranoid, lastCapability, capabilities, advice] of [
    ['2', '40\n', '00a80425fb', PERFMON_ADVICE],
    ['2', '37\n', '00a80425fb', PRIVILEGED_ADVICE],
    ['4', '40\n', '00a80425fb', PRIVILEGED_ADVICE],
    ['2', '40\n', '40a80425fb', PRIVILEGED_ADVICE],
  ]) {
    const files = {
      ...DOCKER,
      '/proc/sys/kernel/perf_event_paranoid': paranoid,
      '/proc/sys/kernel/cap_last_cap': lastCapability,
      '/proc/self/status': `CapEff:\t${capabilities}`,
    }
    const programs = {
      'perf --version': { text: 'perf version 6.8.12' },
      [COUNTING]: { code: 255, text: 'No permission' },
    }
    assert.equal((await results({ isRoot: true, files, programs })).get('perf')?.advice, advice)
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
