/** Errors of dskit's hash ring. Any request can report them, so they appear inside all kinds of messages. */
import { productNamedIn } from '../../products/registry.ts'
import { hostOf } from './go-errors.ts'
import { type Fact, harmless, type MessageParser, type MessageTable } from './message-table.ts'

const INSTANCES_MAX = 20

/** The grace period for a starting ingester, which replays its write-ahead log before it becomes active. */
const STARTING_S = 600
/** The grace period for a stopping instance: twice the default heartbeat timeout, after which it gets no requests. */
const STOPPING_S = 120

const unhealthy = (address: string): Fact => ({
  kind: 'ring',
  reason: 'unhealthy',
  // The ring lists the instance's gRPC port rather than its gossip port, so keep only the host.
  subject: hostOf(address),
})

const tooFewReplicas: MessageParser = (_, { text }) => {
  const listedInstances = /unhealthy instances: ([\w.:[\],-]+)/.exec(text)?.[1]?.split(',') ?? []
  // Older versions do not list the unhealthy instances, so infer them from the counts. "Could only find 0" implies
  // unhealthy instances, because an empty ring has a different error. So does a quorum above 2: it is rarely
  // configured, but those versions raise the quorum for each instance that is not active.
  if (listedInstances.length === 0 && /could only find 0|at least [3-9] live/.test(text))
    return unhealthy('')
  if (listedInstances.length === 0) return { kind: 'ring', reason: 'few-replicas', subject: '' }
  return listedInstances.filter(Boolean).slice(0, INSTANCES_MAX).map(unhealthy)
}

export const ring: MessageTable = {
  product: 'dskit',
  hint: /unhealthy in(?:stances|gesters)|in the ring|empty ring|(?:replicas?|ingesters) required|heartbeat timeout|\d in state [JLP]|from the ring|unknown service|the ring's|failed ingesters|InstancesCount|failing healthcheck|active partition|:8500\/v1\/kv\//,
  topic:
    /lifecycler\w*\.go|\b(?:partition_)?ring(?:_?watcher|_?manager)?\.go|\t.*(?:\bring\b(?! buffer)|unhealthy instances|autoforget)/,
  rows: [
    [/(?:instance|ingester) (\S+) past heartbeat timeout/, ([address]) => unhealthy(address)],
    [
      /problem in the ring.{0,300}instance (\S+) in state (?:LEAVING|LEFT)/,
      ([address]) => unhealthy(address),
    ],
    // A readiness check reports these states during every rollout.
    [
      /instance (\S+:\d+) in state (JOINING|PENDING|LEAVING)/,
      ([address, state]) => ({
        kind: 'ring',
        reason: 'unhealthy',
        subject: hostOf(address),
        graceS: state === 'LEAVING' ? STOPPING_S : STARTING_S,
      }),
    ],
    [
      /^removing (?:(?:pattern-)?ingester|(?:store|index)-gateway|metrics-generator|\w{1,40}_pool) failing healthcheck/,
      (_, { field }) => ({
        kind: 'ring',
        reason: 'unanswered',
        subject: hostOf(field('addr')),
        graceS: STOPPING_S,
      }),
    ],
    // If no key-value store is configured for a ring, it defaults to Consul on localhost.
    [
      /(?:localhost|127\.0\.0\.1):8500\/v1\/kv\/(?:collectors|rulers|alertmanagers|\w{0,20}ring)\b.{0,300}(?:refused|cannot assign)/,
      () => ({ kind: 'ring', reason: 'store', subject: '' }),
    ],
    [/(?:live|healthy) (?:replicas?|ingesters) required/, tooFewReplicas],
    [
      /too many (?:unhealthy instances in the ring|failed ingesters)|(?:instance|ingester)\(s\) with a problem in the ring|autoforget have seen [1-9]/,
      () => unhealthy(''),
    ],
    [
      /(?<!found |in an |from )\bempty ring\b|InstancesCount ?<= ?0|no active partition found/,
      () => ({ kind: 'ring', reason: 'empty', subject: '' }),
    ],
    // An instance of another product is in the ring, and gets this product's requests.
    [
      /unknown service (?:logproto|cortex|tempopb)\.(?:Pusher|Querier|Ingester)\b/,
      () => ({ kind: 'foreign-state', reason: 'service', subject: '' }),
    ],
    // Only Loki logs this.
    [
      /autoforget removed ingester (\S+)/,
      ([name]) =>
        ['mimir', 'tempo', 'cortex'].includes(productNamedIn(name) ?? '') && !name.includes('loki')
          ? { kind: 'foreign-state', reason: 'instance', subject: '' }
          : [],
    ],
    // A single Loki ingester warns that it has seen no unhealthy ones.
    [/instance (?:not found|is missing|found) in (?:the )?ring|autoforget have seen 0/, harmless],
    // A first start has no tokens file, and a planned stop has no instance to hand over to.
    [
      /loading tokens from file.{0,300}no such file|transfer chunks.{0,80}transfers disabled|^not tracking metrics for zone/,
      harmless,
    ],
  ],
}
