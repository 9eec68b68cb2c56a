/**
 * The values that a problem's advice refers to: observed ports and addresses, the product's settings, and where to run
 * commands.
 */

import { hostOf, isGeneratedId, parseAddress } from '../../readers/member-labels.ts'
import type { Diagnosis } from '../diagnose.ts'
import { hasPurpose, only, peersIn } from '../history/events.ts'
import type { History } from '../history/history.ts'
import { kubernetesOf } from '../logs/kubernetes-origin.ts'
import type { Event } from '../model/event.ts'
import type { Problem } from '../model/problem.ts'
import { atVersion, type Profile, type Settings } from '../products/profile.ts'
import { namesText } from './evidence-text.ts'

export type AdviceContext = Settings &
  Steps & {
    /** Safe to paste into a shell: the member's name, or `NAME`. */
    readonly member: string
    readonly pitfalls: Profile['pitfalls']
    /** Safe to paste into a shell: an IP address and a number, or `HOST` and `PORT`. */
    readonly host: string
    readonly port: string
    /** The port as it appears in a sentence: `port 8301`, or `the gossip port` if unknown. */
    readonly portName: string
    readonly isIpv6: boolean
    /** The problem concerns Consul's WAN pool. */
    readonly isWan: boolean
    readonly transport: Profile['transport']
    /** Returns advice such as `allow UDP and TCP on port 8301`. `protocols` defaults to those that the product uses. */
    allow(protocols?: string): string
    readonly hosts: string
    readonly peers: string
    /** The members that the evidence is about. */
    readonly targets: string
    readonly group: string
    /** The seed that a join error names. */
    readonly seed: string | undefined
    /** The cluster label that the foreign members sent, if all sent the same. */
    readonly sentLabel?: string | undefined
    /** Only joins failed. */
    readonly isJoinOnly: boolean
    readonly count: number
    readonly isGroup: boolean
    readonly isOver: boolean
    /** The sender used no encryption at all. */
    readonly isPlaintext: boolean
    /** Some TCP connections got no answer. */
    readonly hasTimeouts: boolean
  }

/** Commands for inspecting a member, on a host or in Kubernetes. */
type Steps = {
  readonly isKubernetes: boolean
  /** Returns the instruction for running `command` on the affected member. */
  here(command: string): string
  /** Returns the instruction for running `command` on one of the member's peers. */
  fromPeer(command: string): string
  /** How to find out why the member's process ended. */
  readonly exitCheck: string
  readonly loadCheck: string
  /** How to show the member's configuration. Empty if it is in a file whose name is unknown. */
  readonly configCheck: string
  /** How to add the log of the other end of the failures. Undefined if the input shows both ends. */
  readonly missingLog: string | undefined
}

const PROTOCOLS: Readonly<Record<Profile['transport'], string>> = {
  udp: 'UDP and TCP',
  'udp-only': 'UDP',
  tcp: 'TCP',
  http2: 'TCP (HTTP/2)',
}
/** The first events are enough to find the port, the seed and a peer's pod. */
const SAMPLE_MAX = 50
/** A debug container inherits its pod's user, and only root may open raw sockets. */
const AS_ROOT = ` --profile=netadmin --custom=<(echo '{"securityContext":{"runAsUser":0,"runAsNonRoot":false}}')`
/** No systemd unit has the name of these products. */
const WITHOUT_UNIT: readonly Profile['product'][] = ['memberlist', 'dskit', 'swim-rs', 'metallb']
/** Unspecified and link-local addresses, and those of Docker's default bridge, lead to no particular host. */
const LOCAL_ONLY = /^(?:::$|0\.0\.0\.0|fe80:|169\.254\.|172\.17\.)/
/** These products usually run in Kubernetes. */
const IN_PODS: readonly Profile['product'][] = [
  'dskit',
  'loki',
  'mimir',
  'tempo',
  'cortex',
  'metallb',
]

/**
 * Returns text from the input if no shell gives it a meaning, and otherwise the placeholder. Quoting is not enough,
 * because people paste whole lines, where an apostrophe in the sentence would end the quotation.
 */
export function pasteable(text: string | undefined, placeholder: string): string {
  return text !== undefined && /^[\w[][\w@%+=:,./[\]-]*$/.test(text) ? text : placeholder
}

export function adviceContext(problem: Problem, diagnosis: Diagnosis): AdviceContext {
  const { history } = diagnosis
  const { member, aliases, evidence, group = [] } = problem
  const { version } = history.configuration
  const { settings, pitfalls, wan, transport } = atVersion(history.profile, version)
  const isWan = wan !== undefined && evidence.every(({ traits }) => traits.isWan)
  const labels =
    member === undefined ? history.identities.labelsOf(group[0] ?? '') : [member, ...aliases]
  const port = portOf(problem, labels, isWan, history)
  const portName = port === undefined ? 'the gossip port' : `port ${port}`
  const hosts = hostsIn(labels)
  const peers = [...peersIn(evidence, member)].sort()
  const peerHosts = hostsIn(peers.flatMap((peer) => history.identities.labelsOf(peer)))
  const steps = stepsFor(problem, labels, peers, diagnosis)
  const poolSettings = { ...settings, ...(isWan && wan.settings) }
  return {
    ...poolSettings,
    ...steps,
    seedExample: poolSettings.seedExample.replace(
      'PORT',
      history.configuration.gossipPort(isWan) ?? 'PORT',
    ),
    pitfalls,
    member: pasteable(commandTargetOf(problem, diagnosis), 'NAME'),
    host: pasteable(hosts[0], 'HOST'),
    hosts: namesText(hosts),
    port: port ?? 'PORT',
    portName,
    isIpv6: (hosts[0] ?? peerHosts[0])?.includes(':') === true,
    transport,
    allow: (protocols = PROTOCOLS[transport]) => `allow ${protocols} on ${portName}`,
    peers: writersText(peers, history),
    isWan,
    targets: namesText([...new Set(evidence.map(({ subject }) => subject))].sort()),
    group: writersText(group, history),
    seed: seedOf(evidence, history),
    sentLabel: problem.cause === 'foreign-cluster' ? sentLabelOf(diagnosis) : undefined,
    isJoinOnly:
      evidence.some((event) => hasPurpose(event, 'join')) &&
      evidence.every((event) => hasPurpose(event, 'join') || event.signal === 'cluster-size'),
    count: evidence.length,
    isGroup: group.length > 0,
    isOver: problem.endedAtS !== undefined,
    isPlaintext: evidence.every(({ traits }) => traits.kind === 'rejection' && traits.isPlaintext),
    hasTimeouts: only(problem.symptoms, 'stream:connect-timeout').length > 0,
  }
}

/** Returns the member's name, or a description if the member is only known by the name of its log file. */
export function writerText(member: string, history: History): string {
  const file = history.namesakeFile(member)
  return file === undefined ? member : `the member that wrote ${file}`
}

export function writersText(members: readonly string[], history: History): string {
  return namesText(members.map((member) => writerText(member, history)))
}

export function readableName(labels: readonly string[], history: History): string | undefined {
  return labels.find(
    (one) => !parseAddress(one) && !isGeneratedId(one) && !history.namesakeFile(one),
  )
}

export function hostsIn(labels: readonly string[]): string[] {
  return [...new Set(labels.flatMap((label) => parseAddress(label)?.host ?? []))]
}

/** Names the member on which to run a command. The port is kept only if several members share the host. */
function commandTargetOf(problem: Problem, diagnosis: Diagnosis): string | undefined {
  const { member, aliases, isUnattributed } = problem
  if (isUnattributed || diagnosis.history.namesakeFile(member)) return undefined
  if (member === undefined) return problem.group?.[0]
  const name = readableName([member, ...aliases], diagnosis.history)
  if (name !== undefined) return name
  const host = hostsIn([member, ...aliases])[0] ?? member
  const isShared = membersByHost(diagnosis)
    .get(host)
    ?.some((other) => other !== member)
  return isShared ? member : host
}

/** A host that one can log in to, or how to find it. */
function loginText(name: string, { evidence }: Problem, profile: Profile): string {
  const { host } = parseAddress(name) ?? {}
  if (isGeneratedId(name.replace(/\.[\w-]+$/, '')) || (host && LOCAL_ONLY.test(host)))
    return `the host that logs ${host ?? name} as its own ${host ? 'address' : 'id'}`
  if (host && [...IN_PODS, 'alertmanager', 'alloy'].includes(profile.product))
    return `the host or pod with the address ${host} (kubectl get pods -A -o wide)`
  // A WAN name ends in the datacenter or region, and dskit's name in a random suffix.
  const isWan = !host && evidence.every(({ traits }) => traits.isWan)
  const suffix = isWan ? /\.[^.]+$/ : profile.hasRandomSuffix ? /-[\da-f]{8}$/ : ''
  return pasteable(name.replace(suffix, ''), 'that member')
}

const MEMBERS_BY_HOST = new WeakMap<Diagnosis, ReadonlyMap<string, readonly string[]>>()

/** Cached, because a large cluster can have a problem for every member. */
function membersByHost(diagnosis: Diagnosis): ReadonlyMap<string, readonly string[]> {
  const byHost = MEMBERS_BY_HOST.get(diagnosis) ?? Map.groupBy(diagnosis.members, hostOf)
  MEMBERS_BY_HOST.set(diagnosis, byHost)
  return byHost
}

/** Prefers the port in the evidence, then the member's port, then the pool's observed port, then the default. */
function portOf(
  { member, evidence, cause }: Problem,
  labels: readonly string[],
  isWan: boolean,
  history: History,
): string | undefined {
  const evidencePorts = evidence.slice(0, SAMPLE_MAX).flatMap((event) => {
    const { traits, subject } = event
    if (traits.kind === 'bind-failure') return traits.port ?? []
    // Skip ports that are not the gossip port: a bad seed's port is wrong, and a stray client's port is ephemeral.
    if (subject !== member || cause === 'bad-seed' || cause === 'stray-traffic') return []
    const { subject: loggedAddress, ref } = history.original(event)
    const dialled = /(?:dial tcp|->) ?(\S+:\d+):/.exec(
      traits.kind === 'stream' && traits.purpose !== 'inbound' ? (ref.text ?? '') : '',
    )
    return parseAddress(dialled?.[1] ?? loggedAddress)?.port ?? []
  })
  // A Consul server has an address in each pool, and its labels do not say which is which.
  const hasTwoPools = history.profile.wan !== undefined
  const poolPort = history.configuration.gossipPort(isWan)
  const memberPorts = labels.flatMap((label) => parseAddress(label)?.port ?? [])
  return (
    evidencePorts[0] ??
    (hasTwoPools && (isWan || memberPorts.length > 1) ? poolPort : (memberPorts[0] ?? poolPort))
  )
}

function seedOf(evidence: readonly Event[], history: History): string | undefined {
  const seeds = evidence
    .slice(0, SAMPLE_MAX)
    .map((event) =>
      event.traits.kind === 'bad-seed' ? event.traits.seed : history.original(event).subject,
    )
  return seeds.find((seed) => seed !== '')
}

/** A group is described by its first member, so all must agree. What a member itself discarded has the label of its peers. */
function sentLabelOf({ findings: problems, history }: Diagnosis): string | undefined {
  const foreign = problems.filter(({ cause }) => cause === 'foreign-cluster')
  if (foreign.length > SAMPLE_MAX) return undefined
  const labels = foreign.flatMap(({ member, evidence }) =>
    evidence.slice(0, SAMPLE_MAX).map((event) => {
      const { subject, traits } = event
      if (subject !== member || traits.kind !== 'rejection' || traits.isOutbound) return undefined
      return /unacceptable label "([\w.:/-]{1,64})"/.exec(
        history.original(event).ref.text ?? '',
      )?.[1]
    }),
  )
  return new Set(labels).size === 1 ? labels[0] : undefined
}

function stepsFor(
  problem: Problem,
  labels: readonly string[],
  peers: readonly string[],
  diagnosis: Diagnosis,
): Steps {
  const { coverage, history } = diagnosis
  const { writers, profile } = history
  const name = commandTargetOf(problem, diagnosis)
  const isCluster = problem.member === undefined && !problem.isUnattributed
  const unnamed = isCluster ? 'any member' : 'the host that logged this'
  const target = name === undefined ? unnamed : loginText(name, problem, profile)
  // A capture or a run shows both ends.
  const isFromLogs = problem.symptoms.every(({ traits }) => traits.isLogged)
  const lacksOwnLog = isFromLogs && problem.member !== undefined && !writers.has(problem.member)
  const lacksPeerLog = isFromLogs && writers.size === 1
  const origin = kubernetesOf(coverage, labels)
  if (origin === undefined) {
    const writer = lacksOwnLog ? target : pasteable(readableName(peers, history), 'a peer')
    const { debugLevel } = profile.hidesSuspicions ?? {}
    const pods = IN_PODS.includes(profile.product)
      ? '. In Kubernetes, swimbench explain --namespace NAMESPACE reads the logs of all pods'
      : ''
    const journal = WITHOUT_UNIT.includes(profile.product)
      ? ''
      : `. With systemd, run there: journalctl -u '*${profile.product}*' -o short-iso >> ${pasteable(writer, 'peer')}.log`
    return {
      isKubernetes: false,
      here: (command) => `on ${target}: ${command}`,
      fromPeer: (command) => `from a peer: ${command}`,
      exitCheck: `read the end of its log, and look for an OOM kill; on ${target}: journalctl -k`,
      loadCheck: `look for CPU throttling, steal time and swapping; on ${target}: vmstat 1`,
      configCheck: '',
      missingLog:
        lacksOwnLog || lacksPeerLog
          ? `run explain again with the log of ${writer} for that time added${debugLevel ? `, written with ${debugLevel}` : ''}${pods}${journal}`
          : undefined,
    }
  }
  const { namespace = 'NAMESPACE', context } = origin
  const kubectl = `kubectl ${context ? `--context ${pasteable(context, 'CONTEXT')} ` : ''}-n ${namespace}`
  const pod = origin.pod ?? 'POD'
  const peerPod = [...peers.slice(0, SAMPLE_MAX), ...[...writers].slice(0, SAMPLE_MAX)]
    .map((peer) => kubernetesOf(coverage, history.identities.labelsOf(peer))?.pod)
    .find((one) => one !== undefined && one !== origin.pod)
  // These products' images have no shell or network tools. A debug container changes the pod, so the command must not
  // fall back on the current context unless the input came from there.
  const inPod = (podName: string, command: string): string =>
    `${kubectl}${context === undefined ? ' --context CONTEXT' : ''} debug -it ${podName} --image=nicolaka/netshoot${/^(?:tcpdump|ping|mtr) /.test(command) ? AS_ROOT : ''} -- ${command}`
  return {
    isKubernetes: true,
    here: (command) => `in its pod: ${inPod(pod, command)}`,
    fromPeer: (command) => `from a peer: ${inPod(peerPod ?? 'PEER-POD', command)}`,
    exitCheck: `read its last state and previous log: ${kubectl} describe pod ${pod}; ${kubectl} logs --previous ${pod}`,
    loadCheck: `compare its usage with its limits: ${kubectl} top pod ${pod}; ${kubectl} describe pod ${pod}`,
    configCheck: `for its arguments and ConfigMaps: ${kubectl} describe pod ${pod}`,
    missingLog:
      context === undefined && (lacksOwnLog || lacksPeerLog)
        ? `add the logs and restarts of all pods: swimbench explain --namespace ${namespace}`
        : undefined,
  }
}
