/** Misconfigures one member of a real cluster, and checks the recorded fault and the recovery. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { recordRun } from '../../harness/run/run.ts'
import { registerScenario } from '../../harness/run/scenarios/find-scenario.ts'
import type { Scenario } from '../../harness/run/scenarios/scenario.ts'
import type { Implementation, MemberProgram } from '../../harness/subjects/implementation.ts'
import { memberlist } from '../../harness/subjects/memberlist/memberlist.ts'
import { swimbench } from '../../harness/subjects/own-agent.ts'
import { serf } from '../../harness/subjects/serf/serf.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedHeap)

const HANG_MS = 300_000
const VICTIM = '10.77.0.3:9000'
const FAULTS = [
  { kind: 'wrong-key', value: undefined },
  { kind: 'wrong-name', value: '10.77.0.1:9000' },
  { kind: 'wrong-address', value: '192.0.2.1:9000' },
]
const SETTINGS = [
  { key: 'random' },
  { name: '10.77.0.1:9000' },
  { advertise: '192.0.2.1:9000' },
] as const
const [noNetwork, noSerf, noMemberlist] = await Promise.all([
  networkMissing(),
  implementationMissing(serf),
  implementationMissing(memberlist),
])

/**
 * Checks the recorded fault, the recovery and that no key was stored. Returns everything the members wrote. The fault
 * lasts until that has `symptom`, and the run until it has `cure`.
 */
async function misconfigure(
  implementation: Implementation,
  setting: number,
  { symptom = /^/, cure = /^/ },
): Promise<string> {
  await using base = await temporaryFolder()
  const written = () => readFileSync(join(base.path, 'traces/misconfigured/events.jsonl'), 'utf8')
  using scenario = registerScenario({
    summary: 'Gives the last member a wrong key, name or advertise address, then repairs it.',
    needs: ['processes', 'network'],
    async run(stage) {
      const repair = await stage.misconfigure(VICTIM, SETTINGS[setting] ?? {})
      await stage.wait(2000)
      await stage.until(() => symptom.test(written()), HANG_MS)
      await repair()
      await stage.agreed(HANG_MS)
      await stage.until(() => cure.test(written()), HANG_MS)
    },
  } satisfies Scenario)
  const opened = await implementation.open('local', () => {})
  const keys: string[] = []
  const program: MemberProgram = {
    ...opened,
    start(member) {
      if (member.overrides?.key) keys.push(member.overrides.key.base64)
      return opened.start(member)
    },
  }
  const options = shortRun(base.path, {
    name: 'misconfigured',
    scenario: scenario.key,
    program,
    preset: 'local',
    protocol: PRESETS.local,
  })
  const record = await recordRun(options, { progress() {}, note() {} })
  const { kind, value, to, agreedAtS } = record.faults[0] ?? assert.fail('no fault')
  assert.deepEqual({ kind, value, to }, { ...FAULTS[setting], to: [VICTIM] })
  assert.notEqual(agreedAtS, null)
  const output = written()
  const stored = output + JSON.stringify(record)
  assert.deepEqual(
    keys.map((key) => stored.includes(key)),
    kind === 'wrong-key' ? [false] : [],
  )
  return output
}

describe('a misconfigured member is recorded, and rejoins when repaired', {
  concurrency: 3,
}, () => {
  const serfSymptoms = [
    /encryption is not configured/,
    /Conflicting address/,
    /EventMemberJoin: \S+ 192\.0\.2\.1/,
  ]
  for (const [setting, symptom] of serfSymptoms.entries()) {
    test(`serf: ${FAULTS[setting]?.kind}`, { skip: noSerf }, async () => {
      assert.match(await misconfigure(serf, setting, { symptom }), symptom)
    })
  }

  for (const [implementation, skip] of [
    [swimbench, noNetwork],
    [memberlist, noMemberlist],
  ] as const) {
    test(`${implementation.name}: wrong-key`, { skip }, async () => {
      const cure = /"process":4,.*"event":"joined"/
      const lines = (await misconfigure(implementation, 0, { cure })).trim().split('\n')
      const events = lines.map(
        (text) => JSON.parse(text) as { process: number; line: { event?: string } },
      )
      const joined = events.filter(({ line }) => line.event === 'joined').map((one) => one.process)
      // Process 3 has the wrong key, and process 4 replaces it.
      assert.deepEqual([joined.includes(3), joined.includes(4)], [false, true])
    })
  }
})
