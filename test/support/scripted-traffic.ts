/** Four members that probe each other in rotation, with the messages that a script gives, and what the inference makes of them. */
import { median } from 'simple-statistics'
import { responseTimes } from '../../analysis/metrics/inference/request-kinds.ts'
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'
import {
  type Choice,
  type ClosedCycle,
  CycleInference,
} from '../../harness/cluster/packets/cycle-inference.ts'
import { ipPacket } from './ip-packet.ts'

/** The prober sends it, or its target sends it `back` or to a `third` member. */
export type Step = readonly [afterMs: number, way: 'out' | 'back' | 'third', content: string]
export type Script = (tick: number, member: number) => readonly Step[]
export type Setting = {
  ticks?: number
  periodMs?: number
  protocol?: 'udp' | 'tcp'
  choice?: Choice
}

const MEMBERS = 4
const PUSH = 24
export const random = seededRandom(1)
export const noise = (bytes: number): string =>
  String.fromCharCode(...Array.from({ length: bytes }, () => 128 + 128 * random()))
export const typed = (type: number, tick: number, bytes: number): string =>
  String.fromCharCode(type, tick).padEnd(bytes, '\0')
export const PROBE: Script = (tick) => [
  [0, 'out', typed(1, tick, 32)],
  [1, 'back', typed(2, tick, 32)],
]

export function observe(
  script: Script,
  { ticks = 30, periodMs = 1000, protocol = 'udp', choice }: Setting = {},
) {
  const addressOf = (member: number, port: number): string =>
    `10.0.0.${1 + (member % MEMBERS)}:${port}`
  const messages = Array.from({ length: MEMBERS * ticks }, (_, index) => {
    const [member, tick] = [index % MEMBERS, Math.floor(index / MEMBERS)]
    const step = tick % (MEMBERS - 1)
    const [own, target] = [addressOf(member, 40_000), addressOf(member + 1 + step, 9000)]
    const third = addressOf(member + 1 + ((step + 1) % (MEMBERS - 1)), 9000)
    const ends = { out: [own, target], back: [target, own], third: [target, third] }
    return script(tick, member).map(([afterMs, way, content]) => ({
      sentNs: Math.round(1e6 * (periodMs * (tick + 0.23 * member) + afterMs)),
      from: ends[way][0],
      to: ends[way][1],
      payload: Buffer.from(content, 'latin1'),
    }))
  })
  const inference = new CycleInference(true, choice)
  const cycles: ClosedCycle[] = []
  const sequences = new Map<string, number>()
  for (const { sentNs, ...message } of messages.flat().sort((a, b) => a.sentNs - b.sentNs)) {
    const bytes = ipPacket({ protocol, ...message })
    const sequence = sequences.get(message.from + message.to) ?? 0
    sequences.set(message.from + message.to, sequence + message.payload.length)
    if (protocol === 'tcp') bytes.fill(PUSH, 33, 34).writeUInt32BE(sequence, 24)
    if (inference.add({ sentNs, arrivesNs: sentNs, bytes }))
      cycles.push(...inference.analyze(sentNs, (host) => host))
  }
  cycles.push(...inference.analyze(1e6 * periodMs * ticks, (host) => host))
  const rttsMs = cycles.flatMap(({ transit, answer }) =>
    answer ? (answer.atNs - transit.sentNs) / 1e6 : [],
  )
  const { doubt, exchanges, outcomes } = inference
  return {
    timed: [rttsMs.length, rttsMs.length && median(rttsMs)],
    doubt,
    outcomes,
    exchanges,
    kinds: responseTimes(exchanges).requestKinds,
  }
}
