import assert from 'node:assert/strict'
import { test } from 'node:test'
import { examineAllowance } from '../../../../harness/machine/rights/allowance.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'

const NESTED = 'unshare --net -- unshare --net -- true'
const NAMESPACES = {
  [`unshare -- ${NESTED}`]: {},
  [`unshare --user --map-current-user --keep-caps -- ${NESTED}`]: {},
}
const kernel = (settings) =>
  Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [`/proc/sys/kernel/${name}`, String(value)]),
  )
const UBUNTU = kernel({
  apparmor_restrict_unprivileged_userns: 1,
  perf_event_paranoid: 4,
  'yama/ptrace_scope': 1,
  kptr_restrict: 1,
  cap_last_cap: 40,
})
const DEFAULT_CAPABILITIES = '00000000a80425fb'
const ALL_CAPABILITIES = '000001ffffffffff'
const container = (effective, bounding = effective) => ({
  '/.dockerenv': '',
  '/proc/self/status': `CapEff:\t${effective}\nCapBnd:\t${bounding}`,
})

const REFUSED = Object.fromEntries(Object.keys(NAMESPACES).map((line) => [line, { code: 1 }]))
const allowanceOf = (machine) =>
  examineAllowance(fakeMachine({ programs: REFUSED, ...machine }), 'swimbench run')
const commandsOf = (missing) => missing?.remedy.split('\n').filter((_, at) => at % 2 === 1)

test("one line lifts Ubuntu's defaults, and ptrace_scope only for another's process", async () => {
  const { may, missing, missingToAttach } = await allowanceOf({ files: UBUNTU })
  const line =
    'sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 kernel.perf_event_paranoid=1 kernel.kptr_restrict=0'
  assert.deepEqual(
    Object.keys(may).filter((right) => may[right]),
    ['attachMembers'],
  )
  assert.equal(missing?.reason, 'this machine does not let you capture packets or use perf events')
  assert.deepEqual(commandsOf(missing), [line, 'sudo env "PATH=$PATH" "HOME=$HOME" swimbench run'])
  assert.equal(commandsOf(missingToAttach)?.[0], `${line} kernel.yama.ptrace_scope=0`)
})

test('nothing is missing after that line, or for root', async () => {
  const allowed = { ...UBUNTU, ...kernel({ perf_event_paranoid: 1, kptr_restrict: 0 }) }
  assert.equal((await allowanceOf({ files: allowed, programs: NAMESPACES })).missing, undefined)
  for (const files of [UBUNTU, { ...UBUNTU, ...container(ALL_CAPABILITIES) }]) {
    const root = await allowanceOf({ files, isRoot: true, programs: NAMESPACES })
    assert.equal(root.missingToAttach, undefined)
  }
})

test('a trial outranks the settings, and no setting is advised that is not the cause', async () => {
  const sandboxed = { files: kernel({ perf_event_paranoid: 1 }), programs: NAMESPACES }
  const refused = await allowanceOf({ ...sandboxed, mayOpen: async () => false })
  assert.deepEqual(refused.missing?.rights, ['perfEvents', 'kernelStacks'])
  assert.doesNotMatch(refused.missing?.remedy ?? '', /sysctl/)
  const { may } = await allowanceOf({ files: UBUNTU, mayOpen: async () => true })
  assert.deepEqual([may.packets, may.namespaces, may.kernelStacks], [true, false, true])
})

test('a container gets the options that it lacks, and never a setting', async () => {
  const all = '--cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add SYSLOG --cap-add SYS_PTRACE'
  const mainline = { ...UBUNTU, ...kernel({ perf_event_paranoid: 2 }) }
  for (const [machine, options] of [
    [{ isRoot: true, files: { ...UBUNTU, ...container(DEFAULT_CAPABILITIES) } }, all],
    [{ files: { ...UBUNTU, ...container('0', DEFAULT_CAPABILITIES) } }, `--user root ${all}`],
    [
      { isRoot: true, files: { ...mainline, ...container(DEFAULT_CAPABILITIES) } },
      all.replace('NET_ADMIN', 'NET_ADMIN --cap-add PERFMON'),
    ],
    [
      { isRoot: true, programs: NAMESPACES, files: { ...UBUNTU, ...container('4a82c25fb') } },
      '--cap-add NET_ADMIN',
    ],
  ] as const)
    assert.deepEqual(commandsOf((await allowanceOf(machine)).missing), [options])
  const withSudo = { ...UBUNTU, ...container('0', DEFAULT_CAPABILITIES), '/usr/bin/sudo': '' }
  assert.deepEqual(commandsOf((await allowanceOf({ files: withSudo })).missing), [
    all,
    'sudo env "PATH=$PATH" "HOME=$HOME" swimbench run',
  ])
})

test("members may be attached to as far as Yama's level allows", async () => {
  for (const [scope, machine, expected] of [
    [0, {}, [true, true]],
    [1, {}, [true, false]],
    [2, {}, [false, false]],
    [2, { programs: NAMESPACES }, [true, false]],
    [2, { isRoot: true }, [true, true]],
    [3, { isRoot: true, programs: NAMESPACES }, [false, false]],
  ] as const) {
    const { may } = await allowanceOf({ ...machine, files: kernel({ 'yama/ptrace_scope': scope }) })
    assert.deepEqual([may.attachMembers, may.attachOthers], expected, `level ${scope}`)
  }
})

test('other limits on namespaces are named, and so is a missing unshare', async () => {
  const limited = await allowanceOf({ files: { '/proc/sys/user/max_user_namespaces': '0\n' } })
  assert.equal(commandsOf(limited.missing)?.[0], 'sudo sysctl user.max_user_namespaces=10000')
  const { missing } = await allowanceOf({ files: UBUNTU, programs: {} })
  assert.match(missing?.remedy ?? '', /apt-get install util-linux/)
  assert.equal(
    commandsOf(missing)?.[0],
    'sudo sysctl kernel.perf_event_paranoid=1 kernel.kptr_restrict=0',
  )
})
