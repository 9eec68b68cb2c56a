/** The per-agent metrics of a record. A restarted agent has one entry that covers all its processes. */
import type { AgentRecord } from '../../../analysis/records/run-record.ts'
import type { CostSampler, ProcessUsage } from '../../machine/process-sampler.ts'
import { type AgentLife, datagramErrorsOf, increaseOf } from './agent-life.ts'
import type { Measurement } from './measurement.ts'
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
