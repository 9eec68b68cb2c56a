/**
 * All span, metric and attribute names: OpenTelemetry's semantic conventions where they apply, otherwise `swim.*`.
 */

export const SERVICE_NAME = 'swimbench-agent'
export const WATCHER_NAME = 'swimbench-watch'

export const SPAN_NAMES = {
  /** One probe cycle, from its scheduled start to its end. The root of its trace. */
  probe: 'swim.probe',
  /** The direct ping, from send to ack or timeout. */
  ping: 'swim.ping',
  /** One relay's attempt as the prober saw it. */
  pingReq: 'swim.ping_req',
  /** The ping over TCP, from the connection attempt to its result. */
  tcpPing: 'swim.tcp_ping',
  /** The extra time for a suspect whose port accepts connections. */
  pauseGrace: 'swim.pause_grace',
  /** Asking other members to confirm an expired suspicion. */
  witnessCheck: 'swim.witness_check',
  /** A ping answered, on the answering side. */
  ack: 'swim.ack',
  /** A ping on behalf of another, on the relay. */
  relay: 'swim.relay',
  /** An ack that came when its cycle was over: a span without duration. */
  lateAck: 'swim.late_ack',
  /** A suspicion from its first report to its end. A separate trace, linked to the failed probe cycles. */
  suspicion: 'swim.suspicion',
  /** An application update, from its scheduled publication to its last delivery. The root of its trace. */
  update: 'swim.update',
  /** From the publication of an update until one member had it. */
  updateDelivery: 'swim.update.delivery',
  /** The six segments of a round trip, in order. `report --otlp` adds them to `swim.ping`. */
  segmentSend: 'swim.segment.send',
  segmentPeerWakeUp: 'swim.segment.peer_wake_up',
  segmentPeerHandling: 'swim.segment.peer_handling',
  segmentReply: 'swim.segment.reply',
  segmentWakeUp: 'swim.segment.wake_up',
  segmentHandling: 'swim.segment.handling',
  /** For other programs: the states of the thread that had the probe, below `swim.ping`. */
  threadWaking: 'swim.thread.waking',
  threadRunning: 'swim.thread.running',
  threadPreempted: 'swim.thread.preempted',
  threadAsleep: 'swim.thread.asleep',
} as const

/** Events within a span. */
export const SPAN_EVENTS = {
  /** A member reported the suspect as unresponsive. */
  accusation: 'swim.accusation',
  /** The datagram reached this host's kernel: the ack in `swim.ping`, the ping in `swim.ack`. */
  kernelReceived: 'swim.kernel_received',
  /** The connection of a TCP ping was accepted. */
  connected: 'swim.connected',
  /** The thread that reads the socket was awake. */
  threadAwake: 'swim.thread_awake',
} as const

export const METRIC_NAMES = {
  probeDuration: 'swim.probe.duration',
  probeLag: 'swim.probe.lag',
  messages: 'swim.messages',
  io: 'swim.io',
  members: 'swim.members',
  localHealth: 'swim.local_health',
  disseminationQueue: 'swim.dissemination.queue',
  telemetryDropped: 'swim.telemetry.dropped',
  accusations: 'swim.accusations',
  packets: 'swim.packets',
  /** How long a batch of events waited for the telemetry thread: its event-loop delay. */
  telemetryDelay: 'swim.telemetry.delay',
  gcDuration: 'v8js.gc.duration',
} as const

export const ATTRIBUTES = {
  /** The id with which an update's payload begins. */
  updateId: 'swim.update.id',
  serviceName: 'service.name',
  serviceVersion: 'service.version',
  serviceInstanceId: 'service.instance.id',
  processId: 'process.pid',
  commit: 'vcs.ref.head.revision',

  peerAddress: 'network.peer.address',
  peerPort: 'network.peer.port',
  transport: 'network.transport',
  errorType: 'error.type',
  gcType: 'v8js.gc.type',
  /** `protocol` or `telemetry`. */
  thread: 'thread.name',

  /** Which agent of the process: on every span and every data point. */
  agent: 'swim.agent.address',
  /** CLOCK_MONOTONIC at the span's start: comparable between the processes of one host. */
  monotonicNs: 'swim.time.monotonic_ns',
  cycle: 'swim.probe.cycle',
  sequence: 'swim.probe.sequence',
  outcome: 'swim.probe.outcome',
  /** Seconds from the scheduled to the actual send. */
  lag: 'swim.probe.lag',
  /** Seconds from sent to acked. */
  rtt: 'swim.probe.rtt',
  /** Why a probe was slow: `gc`, `cpu-wait`, `busy`, `pause`, `network` or `unknown`. `report --otlp` adds these. */
  cause: 'swim.probe.cause',
  causeMember: 'swim.probe.cause_member',
  causeEvidence: 'swim.probe.cause_evidence',
  /** On spans that the harness builds: `events`, `log`, `decoder` or `inferred`. */
  source: 'swim.probe.source',
  localHealth: 'swim.local_health',
  /** `ack`, `nack` or `none`. */
  relayAnswer: 'swim.relay.answer',
  relayRequester: 'swim.relay.requester',
  /** `ack`, `refused`, `port-closed`, `failed` or `none`. */
  tcpResult: 'swim.tcp_ping.result',
  witnessNacks: 'swim.witness_check.nacks',
  incarnation: 'swim.member.incarnation',
  memberState: 'swim.member.state',
  /** In `watch` metrics: whether a member on this host was the source, the target, or neither. */
  side: 'swim.side',
  isRead: 'swim.packet.read',
  suspicionOutcome: 'swim.suspicion.outcome',
  suspicionAccusers: 'swim.suspicion.accusers',
  /** The member that reported a suspicion. `evidence` is `probe` or `gossip`. */
  accuser: 'swim.suspicion.accuser',
  evidence: 'swim.suspicion.evidence',
  messageKind: 'swim.message.kind',
  /** `sent` or `received`. */
  messageDirection: 'swim.message.direction',
  /** What was dropped: `spans` or `events`. */
  dropped: 'swim.telemetry.signal',
} as const
