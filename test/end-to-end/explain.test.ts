/** `swimbench explain` and `watch` on running clusters. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { test } from 'node:test'
import { configFrom, PRESETS } from '../../agent/protocol/presets.ts'
import { diagnoseInputs } from '../../harness/explain/explain-inputs.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { takePorts } from '../../harness/machine/ports.ts'
import type { LiveSource } from '../../harness/run/live/spectator.ts'
import { recordRun } from '../../harness/run/run.ts'
import { registerScenario } from '../../harness/run/scenarios/find-scenario.ts'
import type { Stage } from '../../harness/run/scenarios/scenario.ts'
import { memberlist } from '../../harness/subjects/memberlist/memberlist.ts'
import { cli } from '../support/cli.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { interruptAt } from '../support/interrupt-at.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { quietPorts } from '../support/quiet-ports.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedHeap)

const SUSPICIONS_MIN = 3
const WHOLE_CRASH = /is suspect.* is dead.* is alive/s
const SILENT = { progress() {}, note() {} }

const noMemberlist = await implementationMissing(memberlist)

test('packet analysis of real members attributes nearly every suspicion to the slow receiver', {
  skip: noMemberlist,
}, async () => {
  // One cluster has about six suspicions, too few for a share.
  const clusters = await Promise.all([1, 2, 3].map(diagnoseStarvedCluster))
  const all = clusters.reduce((sum, { accusations }) => sum + accusations, 0)
  const right = clusters.reduce((sum, one) => sum + one.right, 0)
  for (const { accusations, knowsCpu } of clusters) {
    assert.ok(accusations >= SUSPICIONS_MIN, `${accusations} accusations`)
    assert.ok(knowsCpu, 'it is known how accusers fared on their CPU')
  }
  assert.ok(right >= 0.8 * all, `${right} of ${all}`)
})

async function diagnoseStarvedCluster() {
  await using base = await temporaryFolder()
  let starved = ''
  // A suspicion between two other members comes from a stall of the machine, and the slow receiver is not its cause.
  const isInvolved = ({ member, by }: { member: string; by?: string | null }) =>
    member === starved || by === starved
  // The members do not report suspicions. The live view has those that their packets show.
  let live: LiveSource | undefined
  const suspects = () => {
    const changes = live?.look().story.changes ?? []
    return new Set(
      changes
        .filter((one) => one.status === 'suspect' && isInvolved(one))
        .map(({ member }) => member),
    )
  }
  using scenario = registerScenario({
    summary: 'One member reads its packets late, until that has got several members suspected.',
    needs: ['network'],
    async run({ members, disturb, wait }: Stage) {
      starved = members[1] ?? ''
      await disturb({ to: starved, starvedMs: 1500 })
      while (suspects().size < SUSPICIONS_MIN) await wait(500)
    },
  })
  const options = shortRun(base.path, {
    scenario: scenario.key,
    nodes: 6,
    durationMs: 8000,
    preset: 'local' as const,
    protocol: PRESETS.local,
    program: { ...(await memberlist.open('local', () => {})), commit: null },
  })
  const enter = (source: LiveSource) => {
    live = source
  }
  const { id } = await recordRun(options, { ...SILENT, spectator: { enter } })
  const { diagnosis, details } = await diagnoseInputs([id], options)
  const suspicions = diagnosis.suspicions.filter(isInvolved)
  return {
    accusations: suspicions.length,
    right: suspicions.filter(({ finding }) => finding?.member === starved).length,
    knowsCpu: details?.accusers?.some(({ cpu }) => (cpu?.usedS ?? 0) > 0),
  }
}

const noTcpdump = (await thisMachine().run('tcpdump', ['--version'])) === undefined
const skip = noTcpdump && process.env['CI'] === undefined && 'tcpdump is not installed'

test('swimbench watch reports the suspected member of a running cluster', { skip }, async () => {
  await using base = await temporaryFolder()
  const port = await quietPorts(3)
  const [server = 0] = await takePorts('127.0.0.1', 0, 1)
  const watch = ['watch', `:${port}`, '--out', base.path]
  let metrics: Promise<string> | undefined
  const watchers = Promise.all([
    cli([...watch, '--prometheus', `:${server}`], {
      onOutput({ stderr }, kill) {
        if (!WHOLE_CRASH.test(stderr)) return
        metrics ??= fetch(`http://127.0.0.1:${server}/metrics`)
          .then((answer) => answer.text())
          .finally(() => kill('SIGINT'))
      },
    }),
    cli([...watch, '--json'], { onOutput: interruptAt(WHOLE_CRASH) }),
  ])
  let isWatched = true
  void watchers.finally(() => {
    isWatched = false
  })
  using scenario = registerScenario({
    summary: 'Crashes a member again and again, until both watchers have seen it.',
    async run({ members: [, , victim = ''], crash, declaredDead, agreed, until }: Stage) {
      while (isWatched) {
        const restart = await crash(victim)
        await declaredDead(victim)
        await restart()
        await agreed()
        await until(() => !isWatched, 3000)
      }
    },
  })
  const protocol = configFrom('default', { probeIntervalMs: 500 })
  const run = { scenario: scenario.key, basePort: port, protocol }
  const { outcome } = await recordRun(shortRun(base.path, run), SILENT)
  const [watched, asJson] = await watchers
  assert.equal(outcome, 'complete')
  assert.equal(watched.code, 0, watched.stderr)
  assert.match(watched.stderr, /is suspect/)
  assert.equal(JSON.parse(asJson.stdout).status, 'problems')
  const told = (await metrics) ?? ''
  assert.match(told, /^swim_accusations_total\{.*swim_member_state="suspect".*\} [1-9]/m)
  assert.match(told, /^swim_probe_duration_count\{.*swim_probe_outcome="acked".*\} [1-9]/m)
  assert.match(watched.stdout, /3 members and [1-9]\d* suspicions?/)
})

test('swimbench watch soon reports that it can read nothing', { skip }, async (t) => {
  await using base = await temporaryFolder()
  const port = await quietPorts()
  const socket = createSocket('udp4')
  const chatter = setInterval(() => socket.send(Buffer.alloc(80, 0xff), port, '127.0.0.1'), 200)
  t.after(() => {
    clearInterval(chatter)
    socket.close()
  })
  const { code, stderr } = await cli(['watch', `:${port}`, '--out', base.path], {
    onOutput: interruptAt(/No packet can be read so far/),
  })
  assert.equal(code, 1)
  assert.match(stderr, /add --key-file/)
})
