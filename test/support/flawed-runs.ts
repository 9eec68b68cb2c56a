/** For each kind of flaw, a change that gives it to a flawless record. */
import { PANIC, SHORT_OF_CPU } from './mock-executor.ts'
import { sampleRun } from './sample-run.ts'

const PEERS = {
  count: 100,
  known: 100,
  join: null,
  changes: { joins: 0, leaves: 0, crashes: 0, pauses: 0, updates: 0 },
  samples: [],
}

export const FLAWLESS = sampleRun({ agents: 3, durationS: 5 }).record
const CRASHED = sampleRun({ agents: 4, durationS: 30, crashes: 1 }).record
const EXIT = { members: ['a'], code: 2, signal: null, afterS: 1, lastLines: [PANIC] }
export const THREAD_CRASH = {
  signature: 'index out of bounds in member::receive',
  members: ['a'],
  atS: 1,
  count: 1,
  report: {
    runtime: 'rust',
    isFatal: true,
    message: 'index out of bounds',
    frames: [{ function: 'member::receive', file: 'member.rs', line: 11 }],
  },
  lines: ["thread '<unnamed>' panicked at member.rs:11:50:", 'index out of bounds'],
}
export const MEMORY_STOP = {
  isCulprit: false,
  bytes: 2 ** 29,
  growthBytesPerS: 2 ** 20,
  allMembersBytes: 2 ** 30,
  limit: 'the machine',
  limitBytes: 2 ** 33,
  availableBytes: 2 ** 27,
}
const percentiles = { count: 300, missing: 0, p50: 0.2, p99: 0.5, rough: { p50: 0.2, p99: 0.5 } }
export const DELIVERED = {
  verdict: 'delivered',
  rate: 10,
  published: 100,
  latency: percentiles,
  full: percentiles,
  missed: 0,
  incomplete: 0,
  unreceived: 0,
  unknown: 0,
  repeated: 0,
  damaged: 0,
  growth: null,
  cpuPerUpdate: 0.001,
  bytesPerUpdate: 900,
}

const warned = (code: string) => ({ warnings: [{ code, message: code, advice: `fix ${code}` }] })
const updates = (changes: object) => ({ updates: { ...DELIVERED, ...changes } })
const fault = (kind: string, more = {}) => ({
  faults: [
    { kind, from: null, to: ['a'], startedAtS: 1, endedAtS: null, agreedAtS: null, ...more },
  ],
})
const reported = (kind: string, signature: string, lines: string[]) => ({
  violations: [{ kind, signature, member: 'a', atS: 1, count: 1, lines }],
})
const foreign = { implementation: { ...FLAWLESS.implementation, name: 'other' }, witnessed: null }

export const FLAWS = {
  'instrument-failed': warned('network-lost'),
  'short-of-memory': { exits: [{ ...EXIT, memory: MEMORY_STOP }] },
  'memory-growth': warned('memory-growth'),
  exit: { exits: [EXIT] },
  'short-of-cpu': SHORT_OF_CPU,
  'peers-behind': warned('peers-behind'),
  'not-formed': { outcome: 'failed', ...warned('cluster-not-formed') },
  'not-converged': { convergenceS: null },
  'peers-unknown': warned('peers-unknown'),
  unfinished: { outcome: 'failed' },
  interrupted: { outcome: 'interrupted' },
  hung: warned('members-stalled'),
  'probes-unanswered': warned('probes-unanswered'),
  'wrong-member-list': warned('wrong-member-list'),
  'fell-apart': {
    falsePositives: { suspicions: 1, deaths: 1 },
    sizes: [{ atS: 1, least: 2, median: 3, most: 3 }],
  },
  violation: reported('violation', 'lost key #', ['lost key 7']),
  race: reported('race', 'data race in f and g', ['WARNING: DATA RACE']),
  'thread-crash': { crashes: [THREAD_CRASH] },
  'thread-crash-on-stop': { crashes: [{ ...THREAD_CRASH, isOnStop: true }] },
  'cpu-overload': { cpuDelay: { ...SHORT_OF_CPU.cpuDelay, isOwnLoad: true } },
  'many-errors': {
    errors: [
      {
        signature: 'cannot decode',
        level: 'error',
        count: 23_000,
        members: ['a'],
        example: 'cannot decode',
      },
    ],
  },
  'exit-on-stop': { exits: [{ ...EXIT, isOnStop: true }] },
  'excused-exit': { exits: [], perAgent: [{ ...FLAWLESS.perAgent[0], outcome: 'died' }] },
  'probes-skipped': { probes: { ...FLAWLESS.probes, sent: 5, skipped: 6 } },
  'crashes-missed': { detection: [{ ...CRASHED.detection[0], allDeadS: null, backAtS: null }] },
  'false-deaths': { falsePositives: { suspicions: 0, deaths: 1 } },
  'not-recovered': { ...fault('pause', { endedAtS: 2 }), ...warned('not-agreed') },
  saturated: updates({ verdict: 'saturated' }),
  'updates-damaged': updates({ damaged: 3 }),
  'updates-lost': updates({ missed: 0.02 }),
  'thresholds-missed': { thresholds: [{ isMet: false }] },
  'updates-missed': updates({ missed: 0.01 }),
  'updates-unknown': updates({ unknown: 1 }),
  'updates-repeated': updates({ repeated: 1 }),
  backlog: updates({ growth: { of: 'queue', from: 1, to: 90 } }),
  'updates-unjudged': updates({ tooShort: true }),
  overwhelmed: warned('datagrams-dropped'),
  'gossip-saturated': { ...warned('gossip-saturated'), peers: { ...PEERS, backlogS: 130 } },
  'cost-unfinished': warned('cost-unfinished'),
  'late-acks': { peers: { ...PEERS, acks: { count: 30, late: 4, timeoutS: 0.5, slowest: [] } } },
  'gossip-backlog': warned('gossip-saturated'),
  'updates-unchecked': updates({ unchecked: 90, prefixChars: 24 }),
  'recovery-unseen': fault('pause', { endedAtS: 2 }),
  'no-packets': { traffic: { packetsPerMemberPerSecond: 0, bytesPerMemberPerSecond: 0 } },
  misconfigured: fault('wrong-key'),
  'members-unreached': warned('members-unreached'),
  'states-missing': { ...foreign, falsePositives: { suspicions: null, deaths: null } },
  'not-probing': warned('members-not-probing'),
  'unreadable-events': warned('unreadable-events'),
  'packets-unobserved': {
    ...warned('packets-unobserved'),
    network: { unobserved: 5 },
    measuredUnder: { ...FLAWLESS.measuredUnder, rttSource: 'decoder' },
  },
  'false-suspicions': { falsePositives: { suspicions: 1, deaths: 0 } },
  'disturbed-suspicions': {
    ...fault('pause'),
    falsePositives: { suspicions: 1, deaths: 0 },
    accusations: [{ member: 'a', by: 'b', startedAtS: 2, endedAtS: 3, outcome: 'refuted' }],
  },
  'probes-timed-out': { probes: { ...FLAWLESS.probes, timedOut: 1 } },
  'error-replies': {
    outcomes: {
      replies: [{ type: { request: '', words: [] }, status: 'HTTP 500', bytes: 9, count: 1 }],
      unanswered: 0,
      unread: 0,
    },
  },
  'requests-untimed': { outcomes: { replies: [], unanswered: 0, unread: 9 } },
  'rtt-unmeasured': { rtt: null, rttWithheld: 'requests and replies could not be told apart' },
  'suspicions-unreported': { ...foreign, probes: { ...FLAWLESS.probes, timedOut: null } },
  'forwarding-changed': warned('forwarding-changed'),
  'adapter-failed': warned('adapter-failed'),
  'cycles-partial': warned('cycles-partial'),
  'pattern-unmatched': warned('pattern-unmatched'),
}

export type Kind = keyof typeof FLAWS

export function flawed(...kinds: Kind[]) {
  const changes = kinds.map((kind) => FLAWS[kind])
  const warnings = changes.flatMap((one) => ('warnings' in one ? one.warnings : []))
  return Object.assign({}, FLAWLESS, ...changes, { warnings }) as typeof FLAWLESS
}
