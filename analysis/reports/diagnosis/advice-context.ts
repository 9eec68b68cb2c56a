/**
 * The values that a finding's advice refers to: observed ports and addresses, the product's settings, and where to run
 * commands.
 */
import type { Diagnosis } from '../../diagnosis/diagnose.ts'
import { hasPurpose, only, peersIn } from '../../diagnosis/history/events.ts'
import type { History } from '../../diagnosis/history/history.ts'
import { hostOf, isGeneratedId, parseAddress } from '../../diagnosis/history/labels.ts'
import { kubernetesOf } from '../../diagnosis/logs/kubernetes-origin.ts'
import type { Event } from '../../diagnosis/model/event.ts'
import type { Finding } from '../../diagnosis/model/finding.ts'
import type { Profile, Settings } from '../../diagnosis/products/profile.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import { namesText } from './evidence-text.ts'

export type AdviceContext = Settings &
  Steps & {
    readonly member: string
    /** Safe to paste into a shell: an IP address and a number, or `HOST` and `PORT`. */
    readonly host: string
    readonly port: string
    /** The port as it appears in a sentence: `port 8301`, or `the gossip port` if unknown. */
    readonly portName: string
    readonly isIpv6: boolean
    /** The finding concerns Consul's WAN pool. */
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
    /** Only joins failed. */
    readonly isJoinOnly: boolean
    readonly count: number
    readonly isGroup: boolean
    readonly isOver: boolean
    /** The member's own log is in the input. */
    readonly hasOwnLog: boolean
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
}

const PROTOCOLS: Readonly<Record<Profile['transport'], string>> = {
  udp: 'UDP and TCP',
  'udp-only': 'UDP',
  tcp: 'TCP',
  http2: 'TCP (HTTP/2)',
}
/** The first events are enough to find the port, the seed and a peer's pod. */
const SAMPLE_MAX = 50

export function adviceContext(finding: Finding, diagnosis: Diagnosis): AdviceContext {
  const { history } = diagnosis
  const { member, aliases, evidence, group = [] } = finding
  const { settings, wan, transport } = history.profile
  const isWan = wan !== undefined && evidence.every(({ traits }) => traits.isWan)
  const exampleMember = member ?? group[0] ?? ''
  const labels = [
    exampleMember,
    ...(member === undefined ? history.identities.aliasesOf(exampleMember) : aliases),
  ]
  const port = portOf(finding, labels, isWan, history)
  const portName = port === undefined ? 'the gossip port' : `port ${port}`
  const hosts = hostsIn(labels)
  const peers = [...peersIn(evidence, member)].sort()
  const steps = stepsFor(commandTargetOf(finding, diagnosis), labels, peers, diagnosis)
  const poolSettings = { ...settings, ...(isWan && wan.settings) }
  return {
    ...poolSettings,
    ...steps,
    seedExample: poolSettings.seedExample.replace(
      'PORT',
      history.configuration.gossipPort(isWan) ?? 'PORT',
    ),
    member: commandTargetOf(finding, diagnosis),
    host: hosts[0] ?? 'HOST',
    hosts: namesText(hosts),
    port: port ?? 'PORT',
    portName,
    isIpv6:
      (
        hosts[0] ??
        hostsIn(peers.flatMap((peer) => [peer, ...history.identities.aliasesOf(peer)]))[0]
      )?.includes(':') === true,
    transport,
    allow: (protocols = PROTOCOLS[transport]) => `allow ${protocols} on ${portName}`,
    peers: namesText(peers.map((peer) => writerText(peer, history))),
    isWan,
    targets: namesText([...new Set(evidence.map(({ subject }) => subject))].sort()),
    group: namesText(group),
    seed: seedOf(evidence, history),
    isJoinOnly:
      evidence.some((event) => hasPurpose(event, 'join')) &&
      evidence.every((event) => hasPurpose(event, 'join') || event.signal === 'cluster-size'),
    count: evidence.length,
    isGroup: group.length > 0,
    isOver: finding.endedAtS !== undefined,
    hasOwnLog: history.writers.has(exampleMember),
    isPlaintext: evidence.every(({ traits }) => traits.kind === 'rejection' && traits.isPlaintext),
    hasTimeouts: only(finding.symptoms, 'stream:connect-timeout').length > 0,
  }
}

/** Returns the member's name, or a description if the member is only known by the name of its log file. */
export function writerText(member: string, history: History): string {
  const file = history.namesakeFile(member)
  return file === undefined ? member : `the member that wrote ${file}`
}

export function readableName(labels: readonly string[]): string | undefined {
  return labels.find((label) => parseAddress(label) === undefined && !isGeneratedId(label))
}

export function hostsIn(labels: readonly string[]): string[] {
  return [...new Set(labels.flatMap((label) => parseAddress(label)?.host ?? []))]
}

/** Names the member on which to run a command. The port is kept only if several members share the host. */
function commandTargetOf(finding: Finding, diagnosis: Diagnosis): string {
  const { member, aliases, isUnattributed } = finding
  if (isUnattributed || diagnosis.history.namesakeFile(member)) return 'the host that logged this'
  if (member === undefined) return finding.group?.[0] ?? 'any member'
  const name = readableName([member, ...aliases])
  if (name !== undefined) return name
  const host = hostOf(member)
  const isShared = membersByHost(diagnosis)
    .get(host)
    ?.some((other) => other !== member)
  return isShared ? member : host
}

const MEMBERS_BY_HOST = new WeakMap<Diagnosis, ReadonlyMap<string, readonly string[]>>()

/** Cached, because a large cluster can have a finding for every member. */
function membersByHost(diagnosis: Diagnosis): ReadonlyMap<string, readonly string[]> {
  const byHost = MEMBERS_BY_HOST.get(diagnosis) ?? Map.groupBy(diagnosis.members, hostOf)
  MEMBERS_BY_HOST.set(diagnosis, byHost)
  return byHost
}

/** Prefers the port in the evidence, then the member's port, then the pool's observed port, then the default. */
function portOf(
  { member, evidence, cause }: Finding,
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

function stepsFor(
  target: string,
  labels: readonly string[],
  peers: readonly string[],
  { coverage, history }: Diagnosis,
): Steps {
  const origin = kubernetesOf(coverage, labels)
  if (origin === undefined) {
    return {
      isKubernetes: false,
      here: (command) => `on ${target}: ${command}`,
      fromPeer: (command) => `from a peer: ${command}`,
      exitCheck: `on ${target}: read the end of its log, and look for OOM kills with journalctl -k`,
      loadCheck: `on ${target}: check CPU throttling, steal time, swapping and garbage collection (vmstat 1)`,
      configCheck: '',
    }
  }
  const kubectl = `kubectl${origin.namespace === undefined ? '' : ` -n ${shellWord(origin.namespace)}`}`
  const pod = shellWord(origin.pod ?? 'POD')
  const peerPod = [...peers.slice(0, SAMPLE_MAX), ...[...history.writers].slice(0, SAMPLE_MAX)]
    .map((peer) => kubernetesOf(coverage, [peer, ...history.identities.aliasesOf(peer)])?.pod)
    .find((one) => one !== undefined && one !== origin.pod)
  // These products' images have no shell or network tools.
  const inPod = (name: string, command: string): string =>
    `${kubectl} debug -it ${name} --image=nicolaka/netshoot --profile=netadmin -- ${command}`
  return {
    isKubernetes: true,
    here: (command) => inPod(pod, command),
    fromPeer: (command) => inPod(shellWord(peerPod ?? 'PEER-POD'), command),
    exitCheck: `${kubectl} describe pod ${pod} (Last State); ${kubectl} logs --previous ${pod}`,
    loadCheck: `${kubectl} top pod ${pod}, against the limits in ${kubectl} describe pod ${pod}`,
    configCheck: `${kubectl} describe pod ${pod} shows its arguments and ConfigMaps`,
  }
}
