/** The per-agent metrics of a record, and their sums. A restarted agent has one entry that covers all its processes. */
import type { AgentRecord, ProbeCounts, RunRecord } from '../../../analysis/records/run-record.ts'
import { totalIfKnown, totalsByName } from '../../../analysis/statistics/totals.ts'
import type { CostSampler, ProcessUsage } from '../../machine/process-sampler.ts'
import { type AgentLife, datagramErrorsOf, increaseOf } from './agent-life.ts'
import { type Measurement, UNKNOWN_COUNTS } from './measurement.ts'
import type { Witnessed } from './witnessed.ts'

/** The kernel counts CPU time in ticks of 10 ms, so a shorter window gives no usable value. */
const CPU_WALL_S_MIN = 0.1

type TrafficByKind = NonNullable<AgentRecord['messages']>['sent']

export function agentRecords(
  measurement: Measurement,
  addresses: readonly string[],
  sampler: CostSampler,
  witnessed: Witnessed | undefined,
): AgentRecord[] {
  const { cycles, totals, lag: hasLag } = measurement.reportedData
  return addresses.map((agent) => {
    const lives = measurement.livesOf(agent)
    const fromPackets = witnessed?.byMember.get(agent)
    const { rtt, lag } = measurement.cycles.figures.ofAgent(agent)
    const probed = measurement.cycles.figures.timesProbed(agent)
    // An unexpected exit or a kill decides the agent's outcome, even if it was restarted afterwards.
    const outcomeLife =
      lives.find(({ process }) => process.condition === 'died') ??
      lives.findLast(({ process }) => process.condition === 'killed') ??
      lives.at(-1)
    const { condition, exit } = outcomeLife?.process ?? {}
    const usage = usageOf(lives, sampler)
    return {
      agent,
      pid: lives.at(-1)?.process.pid ?? null,
      outcome: condition === 'died' || condition === 'killed' ? condition : 'stopped',
      exit: exit
        ? {
            code: exit.code ?? null,
            signal: exit.signal ?? null,
            atS: measurement.secondsAt(exit.atNs),
          }
        : null,
      rtt: cycles ? rtt : null,
      lag: hasLag ? lag : null,
      probes: measurement.countsOf(agent),
      ...(probed !== undefined && { probed }),
      messages: totals
        ? {
            sent: trafficOf(lives, 'sent'),
            received: trafficOf(lives, 'received'),
            malformed: datagramErrorsOf(lives, 'malformed'),
            sendErrors: datagramErrorsOf(lives, 'sendErrors'),
          }
        : (fromPackets?.messages ?? null),
      cpuCores:
        usage !== undefined && usage.wallS >= CPU_WALL_S_MIN ? usage.cpuS / usage.wallS : null,
      rssBytes: usage?.rssBytes ?? null,
      ...(totals && { acksStray: increaseOf(lives, 'acksStray') }),
      selfRefutations: totals
        ? increaseOf(lives, 'selfRefutations')
        : (fromPackets?.selfRefutations ?? null),
      localHealthMax: totals
        ? lives.reduce((most, life) => Math.max(most, life.localHealthMax), 0)
        : null,
    }
  })
}

/** Over all of an agent's processes: times add up, and memory is the maximum. */
function usageOf(lives: readonly AgentLife[], sampler: CostSampler): ProcessUsage | undefined {
  let total: ProcessUsage | undefined
  for (const { process } of lives) {
    const usage = sampler.usageOf(process)
    if (usage === undefined) continue
    total = {
      cpuS: (total?.cpuS ?? 0) + usage.cpuS,
      wallS: (total?.wallS ?? 0) + usage.wallS,
      rssBytes: Math.max(total?.rssBytes ?? 0, usage.rssBytes),
    }
  }
  return total
}

/** By message type, within the measurement window. */
function trafficOf(lives: readonly AgentLife[], direction: 'sent' | 'received'): TrafficByKind {
  const total: TrafficByKind = {}
  for (const { base, last } of lives) {
    for (const [kind, { count, bytes }] of Object.entries(last?.messages[direction] ?? {})) {
      const before = base?.messages[direction][kind]
      const sum = total[kind]
      if (count === before?.count) continue
      total[kind] = {
        count: (sum?.count ?? 0) + count - (before?.count ?? 0),
        bytes: (sum?.bytes ?? 0) + bytes - (before?.bytes ?? 0),
      }
    }
  }
  return total
}

/** Probe counts, message load and resource use over all members. */
export function sumsOf(
  perAgent: readonly AgentRecord[],
  measurement: Measurement,
  sampler: CostSampler,
  durationS: number,
): Pick<RunRecord, 'probes' | 'messages' | 'cpu' | 'machineCpu' | 'memory'> {
  const agentsInProcess = (agent: string) =>
    measurement.livesOf(agent).at(-1)?.process.addresses.length ?? 1
  // Agents that share a process share its cost equally.
  const meanShare = (cost: 'cpuCores' | 'rssBytes') =>
    meanOf(
      perAgent.flatMap((one) => (one[cost] === null ? [] : one[cost] / agentsInProcess(one.agent))),
    )
  return {
    probes: sumProbeCounts(perAgent.map(({ probes }) => probes)),
    messages: messageLoad(perAgent, measurement, durationS),
    cpu: { perAgent: meanShare('cpuCores') },
    machineCpu: sampler.machine ?? null,
    memory: { rssBytesPerAgent: meanShare('rssBytes') },
  }
}

/** A total is unknown if any agent's count is unknown. */
function sumProbeCounts(counts: readonly ProbeCounts[]): ProbeCounts {
  const total = (key: keyof ProbeCounts) => totalIfKnown(counts.map((one) => one[key]))
  const keys = Object.keys(UNKNOWN_COUNTS) as (keyof ProbeCounts)[]
  return Object.fromEntries(keys.map((key) => [key, total(key)])) as ProbeCounts
}

function messageLoad(
  perAgent: readonly AgentRecord[],
  measurement: Measurement,
  durationS: number,
): RunRecord['messages'] {
  if (perAgent.every(({ messages }) => messages === null)) return null
  const byType: NonNullable<RunRecord['messages']>['byType'] = {}
  const malformed = perAgent.flatMap(({ messages }) => Object.entries(messages?.malformed ?? {}))
  let [count, bytes] = [0, 0]
  for (const { messages } of perAgent) {
    for (const [kind, sent] of Object.entries(messages?.sent ?? {})) {
      const sum = byType[kind]
      byType[kind] = {
        count: (sum?.count ?? 0) + sent.count,
        bytes: (sum?.bytes ?? 0) + sent.bytes,
      }
      count += sent.count
      bytes += sent.bytes
    }
  }
  const memberSeconds = measurement.reportedData.totals
    ? measurement.lives.reduce((sum, life) => sum + life.measuredS, 0)
    : perAgent.length * durationS
  return {
    sentPerMemberPerSecond: memberSeconds > 0 ? count / memberSeconds : 0,
    bytesPerMemberPerSecond: memberSeconds > 0 ? bytes / memberSeconds : 0,
    byType,
    malformed: totalsByName(malformed),
  }
}

export function meanOf(values: readonly number[]): number | null {
  if (values.length === 0) return null
  return values.reduce((sum, value) => sum + value, 0) / values.length
}
