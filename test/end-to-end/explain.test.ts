/** `swimbench explain` and `watch` on running clusters. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { test } from 'node:test'
import { PRESETS } from '../../agent/index.ts'
import { diagnoseInputs } from '../../harness/inspect/explain/explain-inputs.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { takePorts } from '../../harness/machine/ports.ts'
import { recordRun } from '../../harness/run/run.ts'
import { memberlist } from '../../harness/subjects/memberlist/memberlist.ts'
import { assertReleasedKeys } from '../compatibility/releases.ts'
import { cli } from '../support/cli.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { quietPorts } from '../support/quiet-ports.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const ACCUSATIONS_MIN = 15
const CLUSTERS_MAX = 7

const noMemberlist = await implementationMissing(memberlist)

test('packet analysis of real members attributes nearly every suspicion to the slow receiver', {
  skip: noMemberlist,
}, async () => {
  // One cluster has about six suspicions, too few for a share, and their number varies. The number alone decides whether
  // more clusters are needed, so they do not favour a high share.
  const clusters = await Promise.all([1, 2, 3].map(diagnoseStarvedCluster))
  const count = () => clusters.reduce((sum, { accusations }) => sum + accusations, 0)
  while (count() < ACCUSATIONS_MIN && clusters.length < CLUSTERS_MAX)
    clusters.push(await diagnoseStarvedCluster())
  const all = count()
  const right = clusters.reduce((sum, one) => sum + one.right, 0)
  assert.ok(all >= ACCUSATIONS_MIN, `${all} accusations in ${clusters.length} clusters`)
  assert.ok(right >= 0.8 * all, `${right} of ${all}`)
  assert.ok(
    clusters.every(({ accusations, knowsCpu }) => accusations === 0 || knowsCpu),
    'it is known how accusers fared on their CPU',
  )
})

async function diagnoseStarvedCluster() {
  await using base = await temporaryFolder()
  const options = shortRun(base.path, {
    scenario: 'starve',
    nodes: 6,
    durationMs: 8000,
    preset: 'local' as const,
    protocol: PRESETS.local,
    program: { ...(await memberlist.open('local', () => {})), commit: null },
  })
  const { id, faults } = await recordRun(options, { progress() {}, note() {} })
  const starved = new Set(faults.flatMap(({ kind, to }) => (kind === 'starve' ? to : [])))
  const { diagnosis, details } = await diagnoseInputs([id], options)
  return {
    accusations: diagnosis.suspicions.length,
    right: diagnosis.suspicions.filter(({ finding }) => starved.has(finding?.member ?? '')).length,
    knowsCpu: details?.accusers?.some(({ cpu }) => (cpu?.usedS ?? 0) > 0),
  }
}

const noTcpdump = (await thisMachine().run('tcpdump', ['--version'])) === undefined
const skip = noTcpdump && process.env['CI'] === undefined && 'tcpdump is not installed'

test('swimbench watch reports the suspected member of a running cluster', { skip }, async () => {
  await using base = await temporaryFolder()
  const port = await quietPorts(3)
  const crash = [
    'run',
    '--scenario',
    'crash',
    '--crashes',
    '2',
    '--nodes',
    '3',
    '--no-bare-rtt',
    '--no-spans',
  ]
  const running = cli([...crash, '--base-port', String(port), '--out', base.path])
  const [server = 0] = await takePorts('127.0.0.1', 0, 1)
  let metrics: Promise<string> | undefined
  const killer = Promise.withResolvers<(signal: NodeJS.Signals) => void>()
  const watch = ['watch', `:${port}`, '--duration', '1m', '--prometheus', `:${server}`]
  const asJson = cli(['watch', `:${port}`, '--duration', '1m', '--json', '--out', base.path], {
    onOutput: (_, kill) => killer.resolve(kill),
  })
  const watched = await cli([...watch, '--out', base.path], {
    onOutput({ stderr }, kill) {
      if (!stderr.includes('is suspect')) return
      metrics ??= fetch(`http://127.0.0.1:${server}/metrics`)
        .then((answer) => answer.text())
        .finally(() => kill('SIGINT'))
    },
  })
  const { code } = await running
  const stop = await killer.promise
  stop('SIGINT')
  assert.equal(code, 0)
  assert.equal(watched.code, 0, watched.stderr)
  assert.match(watched.stderr, /is suspect/)
  assertReleasedKeys('watch', JSON.parse((await asJson).stdout))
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
  let isTold = false
  const { code, stderr } = await cli(['watch', `:${port}`, '--out', base.path], {
    onOutput({ stderr }, kill) {
      if (isTold || !stderr.includes('No packet can be read so far')) return
      isTold = true
      kill('SIGINT')
    },
  })
  assert.equal(code, 1)
  assert.match(stderr, /add --key-file/)
})
