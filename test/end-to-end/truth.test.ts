/**
 * Checks the agent's timestamps against the system calls that strace and bpftrace saw, and against the kernel's
 * timestamps. An agent reads its clock right before the send call and right after the receive call. A busy machine can
 * widen any one gap, so each reading is bounded by the neighbouring calls, and only the smallest gaps by a constant.
 */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { configFrom } from '../../agent/protocol/presets.ts'
import { loadLibc } from '../../agent/transport/linux/libc.ts'
import { TRANSPORTS, type TransportChoice } from '../../agent/transport/transport.ts'
import type { ToolName } from '../../harness/machine/tools/tool.ts'
import { TOOLS } from '../../harness/syscalls/tracers/registry.ts'
import { realtimeAheadNs, wasSuspended } from '../support/clock-offset.ts'
import {
  CallIndex,
  type DatagramCall,
  lostByBpftrace,
  readBpftrace,
  readStrace,
} from '../support/datagram-calls.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { runShort, shortRun, withSamples } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { readTold, type Told } from '../support/told-cycles.ts'
import { toolMissing } from '../support/tool-missing.ts'
import { udpSockets } from '../support/udp-sockets.ts'

useMocks(untunedHeap)

type Bounds = {
  /** The largest error between readings of two clocks. */
  readonly clockNs: number
  /** The largest offset that all readings may share. */
  readonly offsetNs: number
  /** strace starts a call's duration after printing its start time, so start plus duration lies before the real end. */
  readonly hasEarlyExits?: true
}

/** perf shows no datagrams. */
type Watching = Exclude<ToolName, 'perf'>

const BOUNDS: Readonly<Record<Watching, Bounds>> = {
  bpftrace: { clockNs: 2000, offsetNs: 1e6 },
  strace: { clockNs: 10_000, offsetNs: 5e6, hasEarlyExits: true },
}
/** The kernel stamps datagrams with another clock, which the agent converts. */
const STAMP_NS = 10_000
/** The fraction of traced cycles that must be matched. A capture may lose a line at its start or end. */
const MATCHED_SHARE_MIN = 0.9
/** If the wall clock is stepped by more than this, its timestamps cannot be converted reliably. */
const STEP_NS_MAX = 100_000
const LOOK_EVERY_MS = 100
const LOOK_ERROR_NS_MAX = 10_000

type Observed = {
  readonly told: Told
  readonly calls: CallIndex
  readonly transport: string | null
  /** The size of any wall clock step during the capture. */
  readonly stepNs: number
}

for (const tool of ['bpftrace', 'strace'] as const) {
  const toolGone = (await toolMissing(tool)) || clockMissing(tool)
  for (const transport of TRANSPORTS) {
    if (transport === 'auto') continue
    test(`${transport}: ${tool} confirms that no ping leaves earlier and no ack arrives later than the agent reports`, {
      skip: toolGone || transportMissing(transport),
    }, async (context) => {
      const observed = await observe(tool, transport)
      assert.equal(observed.transport, transport)
      const isSet = observed.stepNs > STEP_NS_MAX
      const reason = `somebody set the wall clock by ${observed.stepNs} ns meanwhile`
      // strace and the kernel's timestamps use the wall clock; bpftrace does not.
      if (isSet && tool === 'strace') return context.skip(reason)
      holdCycles(observed, BOUNDS[tool], context)
      if (isSet) context.diagnostic(`${reason}: the kernel's stamps were not looked at`)
      else if (transport === 'ffi') holdStamps(observed, BOUNDS[tool], context)
    })
  }
}

/** Runs three agents under the tool, with timeouts long enough that tracing causes no suspicion. */
async function observe(tool: Watching, transport: TransportChoice): Promise<Observed> {
  await using base = await temporaryFolder()
  const options = shortRun(base.path, {
    spans: true,
    tool,
    transport,
    durationMs: 4000,
    ...withSamples(110),
    warmupMs: 500,
    protocol: configFrom('default', {
      probeIntervalMs: 100,
      probeTimeoutMs: 90,
      suspicionMs: 60_000,
    }),
  })
  const before = realtimeAheadNs()
  const aheads = [before.ns]
  // Poll the clock offset, because the wall clock may be stepped and then stepped back.
  const looking = setInterval(() => {
    const { ns, errorNs } = realtimeAheadNs(1)
    if (errorNs < LOOK_ERROR_NS_MAX) aheads.push(ns)
  }, LOOK_EVERY_MS)
  let sockets: ReadonlyMap<string, string> = new Map()
  const record = await runShort(options, (pids) => {
    sockets = udpSockets(pids)
  })
  clearInterval(looking)
  const after = realtimeAheadNs()
  aheads.push(after.ns)
  const [least, most] = aheads.reduce(
    ([low, high], ns) => [ns < low ? ns : low, ns > high ? ns : high],
    [before.ns, before.ns],
  )
  const stepNs = Number(most - least)
  assert.equal(record.measuredUnder.tool, tool)
  assert.equal(record.outcome, 'complete')
  const traces = join(options.tracesDir, record.id)
  const capture = await readFile(join(traces, TOOLS[tool].captureName), 'utf8')
  const told = await readTold(traces)
  const aheadNs = (before.ns + after.ns) / 2n
  const calls =
    tool === 'strace'
      ? readStrace(capture, (seconds, nanoseconds) =>
          Number(BigInt(seconds) * 1_000_000_000n + BigInt(nanoseconds) - aheadNs),
        )
      : readBpftrace(capture, sockets)
  if (tool === 'bpftrace') assert.equal(lostByBpftrace(capture), 0)
  return { told, calls: new CallIndex(calls), transport: record.implementation.transport, stepNs }
}

/** Checks every fully captured cycle against the calls that sent its ping and received its ack. */
function holdCycles({ told, calls }: Observed, bounds: Bounds, context: TestContext): void {
  const inSight = told.cycles.filter(
    ({ sentNs, ackNs }) => calls.fromNs < sentNs && ackNs < calls.toNs,
  )
  const [sendGapsNs, receiveGapsNs]: [number[], number[]] = [[], []]
  for (const { agent, sequence, sentNs, ackNs } of inSight) {
    const sent = calls.find(agent, 'sent', 'ping', sequence)
    const received = calls.find(agent, 'received', 'ack', sequence)
    if (sent === undefined || received === undefined) continue
    sendGapsNs.push(sent.enterNs - sentNs)
    receiveGapsNs.push(ackNs - received.exitNs)
    const { before } = calls.neighboursOf(sent)
    const { after } = calls.neighboursOf(received)
    inOrder([before?.exitNs ?? sentNs, sentNs], bounds.clockNs, `call before ping ${sequence}`)
    inOrder([ackNs, after?.enterNs ?? ackNs], bounds.clockNs, `call after ack ${sequence}`)
  }
  assert.ok(inSight.length > 50, `${inSight.length} cycles`)
  const share = sendGapsNs.length / inSight.length
  assert.ok(share >= MATCHED_SHARE_MIN, `${sendGapsNs.length} of ${inSight.length} were matched`)
  holdGaps('from the clock to the send call', sendGapsNs, bounds, context)
  holdGaps('from the receive call to the clock', receiveGapsNs, bounds, context)
}

/** Checks that the kernel's timestamps, as converted by the agents, lie between the sender's and receiver's calls. */
function holdStamps({ told, calls }: Observed, bounds: Bounds, context: TestContext): void {
  const slackNs = bounds.clockNs + STAMP_NS
  const readByNs = (call: DatagramCall): number =>
    bounds.hasEarlyExits ? (calls.neighboursOf(call).after?.enterNs ?? Infinity) : call.exitNs
  let held = 0
  for (const { agent, target, sequence, arrival, ackNs } of told.cycles) {
    const sent = calls.find(target, 'sent', 'ack', sequence)
    const received = calls.find(agent, 'received', 'ack', sequence)
    if (sent === undefined || received === undefined || arrival === undefined) continue
    const { kernelNs, awakeNs } = arrival
    inOrder([sent.enterNs, kernelNs, readByNs(received)], slackNs, `ack ${sequence} of ${target}`)
    inOrder([kernelNs, awakeNs, ackNs], slackNs, `arrival of ack ${sequence}`)
    held += 1
  }
  for (const { agent, prober, sequence, kernelNs, awakeNs, sentNs } of told.answers) {
    const asked = calls.find(prober, 'sent', 'ping', sequence)
    const received = calls.find(agent, 'received', 'ping', sequence)
    const answered = calls.find(agent, 'sent', 'ack', sequence)
    if (asked === undefined || received === undefined || answered === undefined) continue
    inOrder([asked.enterNs, kernelNs, readByNs(received)], slackNs, `ping ${sequence} of ${prober}`)
    inOrder([kernelNs, awakeNs, sentNs], slackNs, `arrival of ping ${sequence}`)
    inOrder([received.exitNs, sentNs, answered.enterNs], slackNs, `answer ${sequence}`)
    held += 1
  }
  context.diagnostic(`${held} stamps lie between the calls of both ends`)
  assert.ok(held > 100, `${held} stamps`)
}

/** No gap is negative, and the smallest tenth shows no common offset. */
function holdGaps(
  what: string,
  gapsNs: readonly number[],
  { clockNs, offsetNs }: Bounds,
  context: TestContext,
): void {
  const sorted = gapsNs.toSorted((one, other) => one - other)
  const [least = 0, low = 0, middle = 0, most = 0] = [0, 0.1, 0.5, 1].map(
    (share) => sorted[Math.round(share * (sorted.length - 1))],
  )
  context.diagnostic(
    `${what}: ${sorted.length} gaps, ${least} ns at least, median ${middle}, ${most} at most`,
  )
  assert.ok(least >= -clockNs, `${what}: ${least} ns`)
  assert.ok(low <= offsetNs, `${what}: the 10th percentile is ${low} ns`)
}

function inOrder(timesNs: readonly number[], slackNs: number, what: string): void {
  for (const [index, timeNs] of timesNs.entries()) {
    const earlierNs = timesNs[index - 1] ?? timeNs
    assert.ok(earlierNs <= timeNs + slackNs, `${what}: ${timesNs.join(' then ')}`)
  }
}

/** Before version 0.19, bpftrace reads a clock that keeps running while the machine is suspended. */
function clockMissing(tool: Watching): string | false {
  return tool === 'bpftrace' && wasSuspended()
    ? 'this machine was suspended since it booted; bpftrace may count that, agents do not'
    : false
}

/** The fast path exists only on Linux, so its tests are skipped elsewhere. */
function transportMissing(transport: TransportChoice): string | false {
  if (transport !== 'ffi') return false
  const loaded = loadLibc()
  return loaded.ok ? false : loaded.reason
}
