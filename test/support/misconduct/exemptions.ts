/** The commands and flags that have no row in the table of misconduct, with the reason. */

export const COMMANDS_WITHOUT_ROW: Readonly<Record<string, string>> = {
  agent: 'It runs one member, and judges nothing.',
  'bare-rtt': 'It starts no cluster.',
  clinic: 'It prints no mark of its own, and keeps its cluster as the other captures do.',
  cluster: 'It is a prompt, and judges nothing.',
  explain: 'It reads logs and captures, and starts no cluster.',
  'flamegraph:diff': 'It reads stored profiles.',
  'trace-syscalls:diff': 'It reads stored captures.',
  watch: 'It observes a cluster that it has not started.',
}

/** Flags that change no mode in any command, by the reason. */
export const SETTINGS: Readonly<Record<string, string>> = {
  'They choose where and how the result is shown.':
    'json full quiet open ui ui-at html markdown csv junit out name keep publish traces-max to format otlp',
  'They turn a result into an exit code, or move the limits of its judgement.':
    'fail-on threshold margin primary by normalize metric false-deaths target detection-time repair-time tolerated-pause retention guaranteed not-guaranteed',
  'They set the size, length and order of the same measurement.':
    'nodes duration warmup seed runs rounds blocks budget attempts time-limit jobs serial measure defaults-only outages arm agents-per-process',
  'They continue a measurement, or supply other flags, in its own mode.': 'resume config',
  'They choose the faults and the load that the same members get.':
    'scenario crashes pause-for starved late lost cut-for minority deaf deaf-for every away-for mtu loss delay updates update-bytes',
  'They say how and where `startCluster` runs the same members.':
    'build start hosts launcher network forwarding base-port transport realtime key-file',
  'They choose among stored results.': 'since like',
  'They choose instruments.':
    'spans bare-rtt packets probe tool backend filter frequency off-cpu memory control',
  'They are settings of the protocol.':
    'preset set probe-interval probe-timeout relays suspicion suspicion-grows suspicion-stretch confirmations local-health-max buddy nack retransmit-factor gossip-interval gossip-fanout anti-entropy reap datagram-bytes-max join-backoff join-timeout leave context-on-wire tcp-ping trust-closed-port pause-grace witnesses isolation-timeout no-lifeguard',
}

const NO_CLUSTER = 'It starts no cluster.'
const asIn = (...rows: string[]): string => `Its clusters are judged as in ${rows.join(' and ')}.`
const CAPTURE = { pid: NO_CLUSTER, join: NO_CLUSTER }

/** The other flags, by command. */
export const FLAGS_WITHOUT_ROW: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  bisect: {
    error: asIn('bisect'),
    explain: asIn('compare --explain'),
    peers: asIn('bisect', 'compare --peers'),
    schedule: asIn('bisect --case', 'check --schedule'),
    simulate: asIn('bisect --case', 'check --simulate'),
  },
  check: { list: NO_CLUSTER },
  compare: { aa: asIn('compare'), sweep: asIn('run --sweep') },
  doctor: { save: 'It writes an adapter after the same trial.' },
  field: { from: NO_CLUSTER },
  flamegraph: { ...CAPTURE, peers: asIn('perf-stat --peers') },
  'perf-stat': CAPTURE,
  simulate: { advise: asIn('simulate --sweep') },
  'trace-syscalls': { ...CAPTURE, run: NO_CLUSTER, peers: asIn('perf-stat --peers') },
}
