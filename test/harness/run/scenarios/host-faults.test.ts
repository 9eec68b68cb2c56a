import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isolationsOf } from '../../../../analysis/metrics/detection/isolations.ts'
import { outagesOf } from '../../../../analysis/metrics/detection/outages.ts'
import type { RunRecord } from '../../../../analysis/records/run-record.ts'
import type { Cluster } from '../../../../harness/cluster/members/cluster.ts'
import { recordRun } from '../../../../harness/run/run.ts'
import { checkMisconfiguration } from '../../../../harness/run/scenarios/misconfiguration.ts'
import { plannedScenario } from '../../../../harness/run/scenarios/planned-scenario.ts'
import { commandLine } from '../../../../harness/subjects/command-line.ts'
import type { MemberOverrides } from '../../../../harness/subjects/implementation.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { untunedHeap, useMocks } from '../../../support/mocks.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(untunedHeap)

const REFUSED = { exitCode: 2 }

async function simulate(scenario: string): Promise<RunRecord> {
  await using base = await temporaryFolder()
  const options = shortRun(base.path, { scenario, isSimulated: true, durationMs: 10_000 })
  return await recordRun(options, { progress() {}, note() {} })
}

test('blocked UDP fails probes and blocked TCP does not; neither counts as isolation', async () => {
  for (const protocol of ['udp', 'tcp']) {
    const { faults, probes, perAgent } = await simulate(`${protocol}-blocked`)
    assert.deepEqual(
      faults.map((fault) => fault.protocol),
      [protocol, protocol],
    )
    assert.equal(probes.timedOut !== 0, protocol === 'udp')
    assert.deepEqual(
      isolationsOf(
        faults,
        perAgent.map(({ agent }) => agent),
      ),
      [],
    )
  }
})

test('a member whose interface is down is isolated', async () => {
  const { faults, probes, perAgent } = await simulate('interface-down')
  const isolations = isolationsOf(
    faults,
    perAgent.map(({ agent }) => agent),
  )
  const isolated = isolations.filter(({ kind }) => kind === 'cut').map(({ member }) => member)
  assert.deepEqual(isolated, faults[0]?.to)
  assert.ok((probes.timedOut ?? 0) > 0)
})

test('the simulator refuses faults that it does not model', async () => {
  for (const scenario of ['mtu', 'wrong-key', 'duplicate-name', 'wrong-address']) {
    await assert.rejects(simulate(scenario), REFUSED, scenario)
  }
})

test('a command can be misconfigured only through the placeholders it has', async () => {
  const program = await commandLine('mine {address} {seeds} {advertise}').open('lan', () => {})
  const plan = (scenario: string) => plannedScenario(shortRun('.', { scenario, program }))
  assert.equal((await plan('wrong-address')).world, 'virtual-network')
  await assert.rejects(plan('wrong-key'), REFUSED)
  await assert.rejects(plan('duplicate-name'), REFUSED)
})

test("a command's members share one key unless it is overridden", async () => {
  const program = await commandLine('mine {address} {seeds} {name} {advertise} {key}').open(
    'lan',
    () => {},
  )
  const args = (address: string, overrides?: MemberOverrides) =>
    program.start({ ...shortRun('.'), addresses: [address], join: [], clusterName: '', overrides })
      .args
  const shared = args('a:1')[3] ?? ''
  assert.equal(Buffer.from(shared, 'base64').length, 32)
  assert.deepEqual(args('b:1'), ['b:1', 'b:1', 'b:1', shared])
  const overrides = { name: 'a:1', advertise: 'c:1', key: { base64: 'other', path: '' } }
  assert.deepEqual(args('b:1', overrides), ['b:1', 'a:1', 'c:1', 'other'])
})

test('invalid settings are refused, and so is a wrong address on a real network', () => {
  const real = { overridable: ['key', 'name', 'advertise'] } as unknown as Cluster
  const virtual = { ...real, disturb: () => assert.fail() }
  const invalid: object[] = [
    {},
    { key: 'c2VjcmV0' },
    { nmae: 'a' },
    { name: '-x' },
    { advertise: '10.77.254.1' },
  ]
  for (const settings of invalid) {
    assert.throws(() => checkMisconfiguration(virtual, settings), REFUSED)
  }
  checkMisconfiguration(virtual, { advertise: '10.77.254.1:9000' })
  assert.throws(() => checkMisconfiguration(real, { advertise: '10.77.254.1:9000' }), REFUSED)
})

test('an exit counts as a crash only after the misconfiguration has ended', () => {
  const faults = [
    faultOf('wrong-name', 'a', 1, 9),
    faultOf('died', 'a', 5, 9),
    faultOf('died', 'a', 12),
  ]
  const crashes = outagesOf(faults).filter(({ kind }) => kind === 'crash')
  assert.deepEqual(
    crashes.map(({ fromS }) => fromS),
    [12],
  )
})
