/** A real member plants delays, and writes down when. Only what no load on the machine can change is asserted. */
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { plainAttributes, spansOf } from '../../harness/cluster/telemetry/otlp.ts'
import { cli } from '../support/cli.ts'
import { buildMember, readTruth } from '../support/late-acks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const skip = (await networkMissing()) || (process.getuid?.() !== 0 && 'needs root')

async function recordOf(command, plant, cwd, variables = '', duration = '3s', language = 'c') {
  mkdirSync(join(cwd, 'truth'))
  const subject = `env PING_MS=10 ${variables} ${buildMember(language, cwd).join(' ')} {address} {seed} ${plant} ${cwd}/truth`
  const { code, stdout, stderr } = await cli([command, subject, '-d', duration, '--json'], { cwd })
  assert.equal(code, 0, stderr)
  return JSON.parse(stdout)
}

describe('the round trips of another program', { skip }, () => {
  test('have a span for each planted sleep, in the trace of its ping', async () => {
    await using folder = await temporaryFolder()
    const { id } = await recordOf('run', 'sleep', folder.path)
    const lines = readFileSync(join(folder.path, 'traces', id, 'spans.jsonl'), 'utf8')
    const spans = lines
      .trim()
      .split('\n')
      .flatMap((line) => spansOf(JSON.parse(line)))
    const truth = readTruth(join(folder.path, 'truth'))
    const planted = spans.filter(({ name, attributes }) => {
      const values = plainAttributes(attributes)
      const atS = values['swim.time.monotonic_ns'] / 1e9
      const isDuring = ({ address, fromS, toS }) =>
        address === values['swim.agent.address'] && fromS <= atS && atS <= toS
      return name === 'swim.thread.asleep' && truth.some(isDuring)
    })
    // Every 25th ack of each member is planted.
    const steps = spans.filter(({ name }) => name.startsWith('swim.thread.'))
    const divided = new Set(steps.map(({ traceId }) => traceId)).size
    assert.ok(divided > 0 && planted.length >= divided / 50, `${planted.length} of ${divided}`)
    for (const { traceId, parentSpanId } of planted) {
      const parent = spans.find(({ spanId }) => spanId === parentSpanId)
      assert.deepEqual([parent.name, parent.traceId], ['swim.ping', traceId])
    }
  })

  test('are traced after the run if every ack waits, which names the call and its function', async () => {
    await using folder = await temporaryFolder()
    const record = await recordOf(
      'run',
      'sleep',
      folder.path,
      'LATE_EVERY=1 DELAY_US=20000 PING_MS=100',
    )
    const { sites = [] } = record.typicalRoundTrip?.traced ?? {}
    assert.deepEqual(
      sites.find(({ state }) => state === 'asleep')?.cause,
      {
        member: 'peer',
        activity: 'waits',
        waitsFor: 'timer',
        call: 'clock_nanosleep',
        function: 'planted_sleep',
      },
      JSON.stringify([record.typicalRoundTrip, record.undivided]),
    )
    // Four members probe ten times a second. The traced probes are not counted.
    assert.ok(record.rtt.count <= 40 * record.durationS + 4)
  })

  test('are traced after the run, which names a small function and its file', async () => {
    await using folder = await temporaryFolder()
    const variables = 'LATE_EVERY=1 DELAY_US=200 PING_MS=100'
    const record = await recordOf('run', 'work', folder.path, variables, '5s')
    const { isReplayed, work, sources } = record.typicalRoundTrip?.traced ?? {}
    const source = readFileSync(join(folder.path, 'member.c'), 'utf8').split('\n')
    const line = source.findIndex((text) => text.includes('void planted_work(')) + 1
    assert.deepEqual(
      [isReplayed, work?.costs[0]?.function.name, sources?.planted_work],
      [false, 'planted_work', `member.c:${line}`],
      JSON.stringify([record.typicalRoundTrip, record.undivided]),
    )
    assert.ok(record.memberWork.costs.some((cost) => cost.function?.name === 'planted_work'))
    // The members write down each ack, and four of them probe ten times a second. So none was sent a ping of ours.
    const times = readTruth(join(folder.path, 'truth')).map(({ fromS }) => fromS)
    assert.ok(times.length <= 40 * (Math.max(...times) - Math.min(...times)) + 8)
  })

  test('are traced in Python members, which start only once', async () => {
    await using folder = await temporaryFolder()
    const variables = `LATE_EVERY=1 DELAY_US=2000 PING_MS=100 sh -c 'echo >>starts; exec "$@"' sh`
    const record = await recordOf('run', 'work', folder.path, variables, '5s', 'python')
    const { work, sources } = record.typicalRoundTrip?.traced ?? {}
    assert.equal(
      work?.costs[0].function.name,
      'planted_work',
      JSON.stringify(record.typicalRoundTrip),
    )
    assert.match(sources.planted_work, /^member\.py:\d+$/)
    assert.equal(readFileSync(join(folder.path, 'starts'), 'utf8'), '\n'.repeat(4))
  })

  test('show the call and the function of a planted sleep, which the CPU profile leaves out', async () => {
    await using folder = await temporaryFolder()
    const { profile } = await recordOf('flamegraph', 'sleep', folder.path)
    const site = profile.roundTrips.slow.sites.find(({ call }) => call === 'clock_nanosleep')
    assert.equal(site?.function, 'planted_sleep', JSON.stringify(profile.roundTrips.slow))
    assert.deepEqual(
      profile.views.map(({ kind }) => kind),
      ['on-cpu'],
    )
  })
})
