/**
 * Generates a realistic run from a seed, without a cluster, as input for tests of analysis and reports. Probe cycles
 * have log-normal RTTs with a long tail, and crashes are detected with the protocol's timing.
 */
import { Accusations } from '../../analysis/metrics/detection/accusations.ts'
import { Detections } from '../../analysis/metrics/detection/detections.ts'
import { outagesOf } from '../../analysis/metrics/detection/outages.ts'
import { figuresOf } from '../../analysis/metrics/latency/cycle-figures.ts'
import { recordWarnings } from '../../analysis/metrics/record-warnings.ts'
import { type ProbeTable, rowsWith } from '../../analysis/records/probe-table.ts'
import { ProbeTableBuilder } from '../../analysis/records/probe-table-builder.ts'
import {
  type RunRecord,
  SCHEMA_VERSION,
  type SlowCycle,
} from '../../analysis/records/run-record.ts'
import type { ViewChange } from '../../analysis/records/view-change.ts'
import { faultOf } from './fault-of.ts'
import { sampleBareRtt, sampleRuntime, sampleSplit } from './sample-segments.ts'
import type { ToldRecord } from './told-record.ts'

export type SampleOptions = {
  readonly agents: number
  readonly durationS: number
  readonly probeIntervalS?: number
  readonly crashes?: number
  /** The fraction of probes that time out although their target is up. */
  readonly lossShare?: number
  /** Healthy members that get suspected and refute. */
  readonly falseSuspicions?: number
  readonly agentsPerProcess?: number
  readonly seed?: number
}

export type SampleRun = {
  readonly record: ToldRecord
  readonly probes: ProbeTable
  readonly changes: readonly ViewChange[]
}

export function sampleRun(options: SampleOptions): SampleRun {
  const { agents, durationS, probeIntervalS = 1, crashes = 0, seed = 1 } = options
  const random = randomFrom(seed)
  const addresses = Array.from({ length: agents }, (_, index) => `127.0.0.1:${9000 + index}`)
  const faults = crashFaults(addresses, crashes, durationS, random)
  const changes = viewChanges(addresses, faults, options, random)
  const probes = probeCycles(addresses, faults, { ...options, probeIntervalS }, random)
  const figures = figuresOf(probes)
  const fromAgents = randomFrom(seed + 1)
  sampleSplit(probes, figures, fromAgents)
  const outages = outagesOf(faults)
  const accusations = new Accusations(5)
  accusations.take(changes, outages, durationS)
  const detections = new Detections()
  detections.take(changes, outages, addresses)
  const timedOut = rowsWith(probes, 'timed-out').length
  const counts = probeCounts(probes.length, timedOut)
  const perProcess = options.agentsPerProcess ?? 1
  const sentPerAgent = Math.round(durationS / probeIntervalS) * 2 + Math.round(durationS * 5)
  const traffic = (share: number, bytes: number) => {
    const count = Math.round(agents * sentPerAgent * share)
    return { count, bytes: count * bytes }
  }
  const byType = {
    ping: traffic(0.29, 14),
    ack: traffic(0.29, 11),
    gossip: traffic(0.4, 48),
    'ping-req': traffic(0.01, 22),
    nack: traffic(0.004, 9),
  }
  const all = Object.values(byType)
  const unwarned: Omit<ToldRecord, 'warnings'> = {
    schemaVersion: SCHEMA_VERSION,
    id: `20261122-193301-${crashes > 0 ? 'crash' : 'steady'}-${agents}x-ab12`,
    outcome: 'complete',
    startedAt: '2026-11-22T19:33:01.000Z',
    durationS,
    seed,
    world: 'local',
    hosts: null,
    network: null,
    witnessed: null,
    implementation: {
      name: 'swimbench',
      version: '0.1.0',
      transport: 'ffi',
      settings: {
        probeIntervalS,
        probeTimeoutS: probeIntervalS / 2,
        relayCount: 2,
        suspicionS: 2,
        suspicionGrows: false,
        suspicionStretch: 1,
        confirmationCount: 2,
        localHealthMax: 7,
        buddy: true,
        nack: true,
        gossipIntervalS: 0.2,
        antiEntropyS: 30,
        datagramBytesMax: 1400,
        contextOnWire: false,
      },
      ownDefaults: [],
      suspicion: { leastS: 2, mostS: 2 },
    },
    commit: { sha: '90873ee0c1d2e3f4a5b60718293a4b5c6d7e8f90', dirty: false, ref: 'main' },
    environment: {
      host: 'bench-1',
      platform: 'linux',
      kernel: '6.1.0-28-amd64',
      arch: 'x64',
      cpuModel: 'AMD EPYC 7763 64-Core Processor',
      cores: 2,
      memoryBytes: 25_000_000_000,
      governor: null,
      clockSource: 'kvm-clock',
      virtualization: 'kvm',
      loadAverage1m: 0.42,
      node: '24.21.0',
      v8: '13.6.233.10',
      swimbench: '0.1.0',
      tools: { strace: '6.1', perf: '6.1.147', bpftrace: null },
    },
    measuredUnder: { spans: true, contextOnWire: false, realtime: false, tool: 'none' },
    config: {
      scenario: crashes > 0 ? 'crash' : 'steady',
      nodes: agents,
      agentsPerProcess: perProcess,
      scenarioOptions: {},
      requestedDurationS: durationS,
      warmupS: 2,
      preset: 'default',
    },
    convergenceS: 0.412 + agents / 100,
    rtt: { ...figures.rtt, segments: figures.segments },
    relayed: figures.relayed,
    bareRtt: sampleBareRtt(fromAgents),
    runtime: sampleRuntime(durationS, agents),
    lag: figures.lag,
    probes: counts,
    ...detections.conclude(outages, addresses, durationS),
    ...(accusations.conclude(outages) as Pick<ToldRecord, 'accusations' | 'falsePositives'>),
    messages: {
      sentPerMemberPerSecond: all.reduce((sum, { count }) => sum + count, 0) / agents / durationS,
      bytesPerMemberPerSecond: all.reduce((sum, { bytes }) => sum + bytes, 0) / agents / durationS,
      byType,
      malformed: {},
    },
    cpu: { perAgent: 0.0026 },
    machineCpu: { usedS: 1.6, stolenS: 0.02 },
    memory: { rssBytesPerAgent: 71_300_000 / perProcess },
    telemetry: {
      spans: probes.length * 2,
      exported: probes.length * 2,
      dropped: 0,
      eventsDropped: 0,
      received: probes.length * 2,
    },
    perAgent: addresses.map((agent, index) => {
      const { rtt, lag } = figures.ofAgent(agent)
      const killed = faults.findLast(({ to }) => to?.includes(agent))
      return {
        agent,
        pid: 40_000 + Math.floor(index / perProcess),
        outcome: killed === undefined ? 'stopped' : 'killed',
        exit:
          killed === undefined
            ? { code: 0, signal: null, atS: durationS + 0.2 }
            : { code: null, signal: 'SIGKILL', atS: killed.startedAtS },
        rtt,
        lag,
        probes: probeCounts(lag.count, lag.count - rtt.count),
        messages: {
          sent: { ping: { count: lag.count, bytes: lag.count * 14 } },
          received: { ack: { count: rtt.count, bytes: rtt.count * 11 } },
          malformed: {},
        },
        cpuCores: 0.0026 * perProcess * (0.8 + 0.4 * random()),
        rssBytes: Math.round(68_000_000 + 8_000_000 * random() + 1_500_000 * perProcess),
        selfRefutations: 0,
        localHealthMax: 0,
      }
    }),
    slowest: withSampleSpans(figures.slowest, addresses),
    faults,
    sizes: null,
    thresholds: [],
  }
  return { record: { ...unwarned, warnings: recordWarnings(unwarned) }, probes, changes }
}

/** mulberry32: small, and good enough for test data. */
export function randomFrom(seed: number): () => number {
  let state = seed >>> 0
  return () => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296
  }
}

function probeCounts(sent: number, timedOut: number): ToldRecord['probes'] {
  return {
    intended: sent,
    skipped: 0,
    sent,
    acked: sent - timedOut,
    ackedIndirect: 0,
    timedOut,
    inFlight: 0,
    late: 0,
  }
}

function crashFaults(
  addresses: readonly string[],
  crashes: number,
  durationS: number,
  random: () => number,
): RunRecord['faults'] {
  const faults: RunRecord['faults'] = []
  const slotS = durationS / Math.max(1, crashes)
  for (let crash = 0; crash < crashes; crash += 1) {
    const member = addresses[Math.floor(random() * addresses.length)] as string
    const atS = slotS * crash + random() + 0.2
    faults.push(faultOf('crash', member, atS, Math.min(atS + slotS * 0.7, durationS - 0.1)))
  }
  return faults
}

function viewChanges(
  addresses: readonly string[],
  faults: RunRecord['faults'],
  { durationS, probeIntervalS = 1, falseSuspicions = 0 }: SampleOptions,
  random: () => number,
): ViewChange[] {
  const changes: ViewChange[] = []
  const say = (
    agent: string,
    member: string,
    atS: number,
    status: ViewChange['status'],
    incarnation: number,
    why: string,
    by: string | null = null,
  ) => changes.push({ atS, agent, member, status, incarnation, why, by })
  for (const agent of addresses) {
    for (const member of addresses) {
      if (agent !== member) say(agent, member, -2 - random(), 'alive', 0, 'joined')
    }
  }
  const incarnations = new Map<string, number>()
  for (const { to, startedAtS, endedAtS } of faults) {
    const member = to?.[0] ?? ''
    const others = addresses.filter((address) => address !== member)
    const incarnation = incarnations.get(member) ?? 0
    const accuser = others[Math.floor(random() * others.length)] as string
    const suspectAtS = startedAtS + probeIntervalS * (1 - Math.log(1 - 0.95 * random()))
    for (const agent of others) {
      const heardAtS = agent === accuser ? suspectAtS : suspectAtS + 0.05 + 0.5 * random()
      const why = agent === accuser ? 'probe-failed' : 'gossip'
      say(agent, member, heardAtS, 'suspect', incarnation, why, accuser)
      say(agent, member, heardAtS + 2, 'dead', incarnation, 'suspicion-expired', accuser)
    }
    incarnations.set(member, incarnation + 1)
    for (const agent of others) {
      const backAtS = (endedAtS ?? 0) + 0.05 + 0.4 * random()
      say(agent, member, backAtS, 'alive', incarnation + 1, 'joined')
    }
  }
  for (let count = 0; count < falseSuspicions; count += 1) {
    const pick = () => addresses[Math.floor(random() * addresses.length)] as string
    const member = pick()
    const accuser = addresses.find((address) => address !== member) as string
    const atS = random() * (durationS - 1)
    const incarnation = incarnations.get(member) ?? 0
    for (const agent of addresses) {
      if (agent === member) continue
      const heardAtS = agent === accuser ? atS : atS + 0.1 * random()
      say(agent, member, heardAtS, 'suspect', incarnation, 'probe-failed', accuser)
      say(agent, member, heardAtS + 0.3, 'alive', incarnation + 1, 'refuted', member)
    }
    incarnations.set(member, incarnation + 1)
  }
  return changes.sort((a, b) => a.atS - b.atS)
}

function probeCycles(
  addresses: readonly string[],
  faults: RunRecord['faults'],
  { durationS, probeIntervalS, lossShare = 0 }: SampleOptions & { readonly probeIntervalS: number },
  random: () => number,
): ProbeTable {
  const builder = new ProbeTableBuilder()
  const outages = outagesOf(faults)
  const isDown = (member: string, atS: number) =>
    outages.length > 0 &&
    outages.some((o) => o.member === member && o.fromS <= atS && atS < o.fromS + 4 && atS < o.toS)
  addresses.forEach((agent, index) => {
    const phaseS = random() * probeIntervalS
    for (let cycle = 0; phaseS + cycle * probeIntervalS < durationS; cycle += 1) {
      const intendedAtS = phaseS + cycle * probeIntervalS
      if (isDown(agent, intendedAtS)) continue
      const target = addresses[
        (index + 1 + (cycle % (addresses.length - 1))) % addresses.length
      ] as string
      const sentAtS = intendedAtS + 0.00004 + 0.0004 * random() ** 8
      const lost = isDown(target, sentAtS) || random() < lossShare
      const normal = random() + random() + random() + random() + random() + random() - 3
      const tail = random() < 0.015 ? 3 + 25 * random() : 1
      const rttS = 0.000_125 * Math.exp(0.28 * normal) * tail
      builder.append({
        agent,
        target,
        intendedAtS,
        sentAtS,
        answerS: lost ? Number.NaN : rttS,
        outcome: lost ? 'timed-out' : 'acked',
      })
    }
  })
  return builder.build()
}

/** Adds to each cycle the spans that real agents would have emitted. */
function withSampleSpans(cycles: readonly SlowCycle[], addresses: readonly string[]): SlowCycle[] {
  return cycles.map((cycle, index) => {
    const { agent, target } = cycle
    const relay = addresses.find((name) => name !== agent && name !== target) ?? target
    const rttS = cycle.answerS ?? 0
    const span = (
      id: number,
      parent: number | null,
      name: string,
      of: string,
      startS: number,
      durationS: number,
      ok = true,
    ) => ({
      spanId: `${index}${id}`.padStart(16, '0'),
      parentSpanId: parent === null ? null : `${index}${parent}`.padStart(16, '0'),
      name,
      agent: of,
      startS,
      durationS,
      ok,
      attributes: { 'network.peer.address': '127.0.0.1', 'swim.sequence': index },
    })
    const spans =
      cycle.answerS === null
        ? [
            span(1, null, 'swim.probe', agent, 0, 1, false),
            span(2, 1, 'swim.ping', agent, 0.0001, 0.5, false),
            span(3, 1, 'swim.ping_req', agent, 0.5002, 0.4996, false),
            span(4, 3, 'swim.relay', relay, 0.5006, 0.25, false),
          ]
        : [
            span(1, null, 'swim.probe', agent, 0, rttS * 1.06),
            span(2, 1, 'swim.ping', agent, rttS * 0.03, rttS),
            span(3, 2, 'swim.ack', target, rttS * 0.88, rttS * 0.07),
          ]
    return { ...cycle, traceId: (index + 1).toString(16).padStart(32, '0'), spans }
  })
}
