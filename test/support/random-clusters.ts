/** Seeded traffic of clusters whose topology, counters, encoding, loss and delay are drawn at random, with the truth about it. */
import { mean, median } from 'simple-statistics'
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'
import { CycleInference } from '../../harness/cluster/packets/cycle-inference.ts'
import { ipPacket } from './ip-packet.ts'

/** The types are a request, its reply, a third step, and gossip. */
type Encoding = (
  type: number,
  id: number,
  member: number,
  noise: (bytes: number) => string,
  /** The id as a varint, if the cluster's counters gain a byte. */
  packed?: string,
) => string

const NAMES = ['ping', 'ack', 'done', 'news']
const bytesOf = (...values: number[]): string => Buffer.from(values).toString('latin1')
const varintOf = (value: number): string =>
  value < 128 ? bytesOf(value) : bytesOf(128 | value) + varintOf(value >> 7)
const ECHOING: Readonly<Record<string, Encoding>> = {
  text: (type, id) => `${NAMES[type]} ${id}`,
  letters: (type, id) => `${'QRSG'[type]}${id}`,
  json: (type, id, from) => JSON.stringify({ type: NAMES[type], seq: id, from: `node${from}` }),
  numeric: (type, id, from) => JSON.stringify({ id, from: 9000 + from, t: type }),
  little: (type, id, _from, _noise, packed = bytesOf(id, id >> 8, id >> 16)) =>
    bytesOf(1 + type, 0, 0, 0) + packed + bytesOf(0),
  big: (type, id, from, noise, packed = bytesOf(id >> 16, id >> 8, id)) =>
    noise(2) + packed + bytesOf(from, 0, 1 + type),
}
const SILENT: Readonly<Record<string, Encoding>> = {
  bare: (type) => NAMES[type] as string,
  encrypted: (type, _id, _from, noise, packed = '') => noise(30 + 12 * type + packed.length),
}
const ENCODINGS = { ...ECHOING, ...SILENT }
const BINARY = ['little', 'big', 'encrypted']
const [PERIOD_NS, WARM_UP_PERIODS] = [100e6, 3]
const PUSH = 24

export function randomCluster(seed: number) {
  const random = seededRandom(seed)
  const anyOf = <const Value>(...values: Value[]): Value =>
    values[Math.floor(random() * values.length)] as Value
  const encoding = anyOf(...Object.keys(ENCODINGS))
  // Without an echo, nothing tells a reply that is a period late from a prompt one, or a slow reply from the request of a third step.
  const hasEcho = encoding in ECHOING
  return {
    seed,
    encoding,
    hasEcho,
    members: anyOf(2, 3, 4, 4, 6),
    periods: anyOf(30, 50),
    topology: anyOf('rotation', 'random', 'all', 'ring', 'star', 'monitor'),
    counters: anyOf('from 1', 'apart', 'random'),
    loss: anyOf(0, 0, 0, 0.1, 0.1, 0.4, 0.7, 0.9, 1, random()),
    /** In periods. Each delay is shorter by up to the share `spread`. */
    delay: hasEcho ? anyOf(0.003, 0.03, 0.3, 2 * random(), 2) : anyOf(0.003, 0.03, 0.3),
    spread: anyOf(0.05, 0.8),
    extra: anyOf('none', 'none', 'gossip', hasEcho ? 'third step' : 'none'),
    /** Requests in one TCP write. With one, members use UDP. */
    atOnce: hasEcho ? anyOf(1, 1, 1, 1, 1, 3) : 1,
    /** If set, it overrides `counters`: each member's counter reaches this value, and so gains a byte, at a time of its own. */
    growsAt: seed % 4 === 0 ? (BINARY.includes(encoding) ? 128 : anyOf(10, 100, 1000)) : undefined,
  }
}

export type Cluster = ReturnType<typeof randomCluster>

type Sent = { sentNs: number; from: string; to: string; content: string }
/** `delayNs` is undefined if the request was ignored. */
type TrueRequest = { sentNs: number; delayNs: number | undefined }

function trafficOf(cluster: Cluster): { sent: Sent[]; requests: TrueRequest[] } {
  const { members, growsAt, extra } = cluster
  const counters = growsAt ? 'growing' : cluster.counters
  const random = seededRandom(cluster.seed, 1)
  const below = (limit: number): number => Math.floor(limit * random())
  const noise = (bytes: number): string =>
    bytesOf(...Array.from({ length: bytes }, () => below(256)))
  const encoding = ENCODINGS[cluster.encoding] as Encoding
  const encode = (type: number, id: number, from: number): string =>
    encoding(type, id, from, noise, growsAt ? varintOf(id) : undefined)
  const [sent, requests]: [Sent[], TrueRequest[]] = [[], []]
  const send = (atNs: number, member: number, peer: number, content: string, isBack = false) => {
    const [own, other] = [`10.0.0.${member + 1}:40000`, `10.0.0.${peer + 1}:9000`]
    const [from, to] = isBack ? [other, own] : [own, other]
    sent.push({ sentNs: Math.round(atNs), from, to, content })
  }
  const ask = (sentNs: number, member: number, peer: number, ids: number[]): void => {
    send(sentNs, member, peer, ids.map((id) => encode(0, id, member)).join(''))
    for (const id of ids) {
      const delayNs = Math.round(PERIOD_NS * cluster.delay * (1 - cluster.spread * random()))
      const isLost = random() < cluster.loss
      requests.push({ sentNs, delayNs: isLost ? undefined : delayNs })
      if (isLost) continue
      send(sentNs + delayNs, member, peer, encode(1, id, peer), true)
      if (extra === 'third step') send(sentNs + delayNs + 1e5, member, peer, encode(2, id, member))
    }
  }
  for (let member = 0; member < members; member++) {
    const peers = Array.from({ length: members - 1 }, (_, at) => (member + 1 + at) % members)
    const [phase, gossipPhase] = [random(), random()]
    let counter = counters === 'apart' ? 100_000 + below(800_000) : 0
    if (growsAt) counter = growsAt - 1 - below(Math.min(growsAt, cluster.periods * cluster.atOnce))
    const nextId = (): number => (counters === 'random' ? 1e6 + below(9e6) : ++counter)
    for (let tick = 0; tick < cluster.periods + 3; tick++) {
      const inTurn = [peers[tick % peers.length]]
      const targets = {
        rotation: inTurn,
        random: [peers[below(peers.length)]],
        all: peers,
        ring: peers.slice(0, 1),
        star: member === 0 ? [] : [0],
        monitor: member === 0 ? inTurn : [],
      }[cluster.topology] as number[]
      for (const [at, peer] of targets.entries()) {
        const atNs = PERIOD_NS * (tick + phase + 0.0005 * at + 0.0004 * random())
        ask(atNs, member, peer, Array.from({ length: cluster.atOnce }, nextId))
      }
      if (extra !== 'gossip') continue
      const peer = peers[below(peers.length)] as number
      send(PERIOD_NS * (tick + gossipPhase), member, peer, encode(3, tick, member))
    }
  }
  return { sent, requests }
}

/** What the inference makes of a cluster's traffic, beside the truth. A figure is undefined if it is not given. */
function inferredAndTrue(cluster: Cluster) {
  const { sent, requests } = trafficOf(cluster)
  const [fromNs, toNs] = [WARM_UP_PERIODS * PERIOD_NS, cluster.periods * PERIOD_NS]
  const measured = requests.filter(({ sentNs }) => sentNs >= fromNs && sentNs < toNs)
  const endedNs = measured.flatMap(({ sentNs, delayNs }) =>
    delayNs !== undefined && sentNs + delayNs <= toNs ? delayNs : [],
  )
  const inference = new CycleInference(true)
  inference.restartCoverage(fromNs)
  const protocol = cluster.atOnce > 1 ? 'tcp' : 'udp'
  const sequences = new Map<string, number>()
  for (const { sentNs, from, to, content } of sent.sort((a, b) => a.sentNs - b.sentNs)) {
    if (sentNs > toNs + 2 * PERIOD_NS) break
    const bytes = ipPacket({ protocol, from, to, payload: Buffer.from(content, 'latin1') })
    const sequence = sequences.get(from + to) ?? 0
    sequences.set(from + to, sequence + content.length)
    if (protocol === 'tcp') bytes.fill(PUSH, 33, 34).writeUInt32BE(sequence, 24)
    inference.add({ sentNs, arrivesNs: sentNs, bytes })
  }
  const cycles = inference
    .analyze(toNs, (host) => host)
    .filter(({ transit }) => transit.sentNs >= fromNs)
  const rttsNs = cycles.flatMap(({ transit, answer }) =>
    answer ? answer.atNs - transit.sentNs : [],
  )
  const { replies = [], unanswered = 0, unread = 0 } = inference.outcomes ?? {}
  const total = replies.reduce((sum, { count }) => sum + count, unanswered + unread)
  const hasTimeouts = cycles.length > 0 && cycles.every(({ isAnsweredOnly }) => !isAnsweredOnly)
  return {
    rttNs: rttsNs.length > 0 ? median(rttsNs) : undefined,
    trueRttNs: endedNs.length > 0 ? median(endedNs) : undefined,
    /** The lowest and the highest share, since unread requests may be either. */
    loss: total > 0 ? ([unanswered / total, (unanswered + unread) / total] as const) : undefined,
    timedOut: hasTimeouts ? 1 - rttsNs.length / cycles.length : undefined,
    trueLoss: mean(measured.map(({ delayNs }) => Number(delayNs === undefined))),
  }
}

export type Grade = 'right' | 'absent' | 'wrong'

/** An RTT may be off by 10 %, and a loss by 5 percentage points. Without any reply, no RTT is the right one. */
export function gradesOf(cluster: Cluster): { rtt: Grade; loss: Grade } {
  const { rttNs, trueRttNs, loss, timedOut, trueLoss } = inferredAndTrue(cluster)
  const isNear = (share: number): boolean => Math.abs(share - trueLoss) <= 0.05
  const isRttRight = rttNs === trueRttNs || Math.abs((rttNs ?? 0) / (trueRttNs ?? 0) - 1) <= 0.1
  const [lowest, highest] = loss ?? [timedOut ?? 0, timedOut ?? 1]
  const isLossWrong =
    !isNear(timedOut ?? trueLoss) || lowest > trueLoss + 0.05 || highest < trueLoss - 0.05
  return {
    rtt: isRttRight ? 'right' : rttNs === undefined ? 'absent' : 'wrong',
    loss: isLossWrong ? 'wrong' : isNear(lowest) && isNear(highest) ? 'right' : 'absent',
  }
}
