/** Reads from a cluster that has failed what became of its members. A sighting has only what was seen, and never a cause. */
import { type Forming, readNetworkEvidence } from '../formation.ts'
import { readMemberSockets } from '../members/member-sockets.ts'
import { localhostBinding, silentMembers } from '../members/network-diagnosis.ts'
import type { LaunchedProcess } from '../processes/launched-process.ts'
import type { ProcessCluster } from '../processes/process-cluster.ts'
import { PlainLogError } from '../processes/startup-advice.ts'
import type { FailureKind } from './next-row.ts'

export type Sighting = {
  readonly kind: FailureKind
  /** A clause, such as "the first member exited with code 1". */
  readonly seen: string
  /** The one whose output may show the cause. */
  readonly member?: LaunchedProcess | undefined
}

/** A shell's codes for a program that it cannot find or execute. */
const MISSING_PROGRAM = [126, 127]
const ORDINALS = ['first', 'second', 'third', 'fourth']

export const ANONYMOUS: Sighting = {
  kind: 'anonymous',
  seen: 'the members open a socket for each message, so one host does not show who sent it',
}
export const UNCONVERGED: Sighting = {
  kind: 'unconverged',
  seen: 'the members did not all report each other',
}

/** For a cluster in which a member has exited, has not become ready, or cannot be reached. */
export async function ofBroken(cluster: ProcessCluster): Promise<Sighting> {
  const { failure, processes, startError, socketsAtStartError, slots } = cluster
  const exitedAtNs = (one: LaunchedProcess): number => one.exit?.atNs ?? 0
  const [died] = processes
    .filter(({ condition }) => condition === 'died')
    .sort((a, b) => exitedAtNs(a) - exitedAtNs(b))
  if (died !== undefined) {
    const { code, signal, memory, hasForked } = died.exit ?? {}
    const isHopeless = memory || hasForked || MISSING_PROGRAM.includes(code ?? 0)
    const end = signal ? `was ended by ${signal}` : `exited with code ${code}`
    return {
      kind: isHopeless ? 'hopeless' : 'exited',
      seen: `${nameOf(died)} ${end}`,
      member: died,
    }
  }
  if (failure !== undefined)
    return { kind: 'exited', seen: `${nameOf(failure.process)} gave up`, member: failure.process }
  if (localhostBinding(socketsAtStartError ?? (await readMemberSockets(slots))) !== undefined)
    return { kind: 'unreachable', seen: 'the members listen only on localhost' }
  const member = processes.find(({ hasBeenReady }) => !hasBeenReady) ?? processes.at(-1)
  const hasPort = socketsAtStartError?.some(
    ({ address, listening }) =>
      address === member?.name && listening.some(({ port }) => address.endsWith(`:${port}`)),
  )
  // The measurement needs events, and the member prints none.
  if (hasPort || startError instanceof PlainLogError)
    return { kind: 'hopeless', seen: `${nameOf(member)} printed no ready event`, member }
  const seen = `${nameOf(member)} neither opened its port nor printed a ready event in time`
  return { kind: 'late', seen, member }
}

export async function ofStuck(
  kind: 'waits' | 'elsewhere',
  member: LaunchedProcess,
): Promise<Sighting> {
  const state = kind === 'waits' ? 'waits, and has not bound its port' : await listensOn(member)
  return { kind, seen: `${nameOf(member)} ${state}`, member }
}

export async function ofSilent(
  cluster: ProcessCluster,
  forming: Forming,
  waitedMs: number,
): Promise<Sighting> {
  const evidence = await readNetworkEvidence(cluster, forming)
  const silent = silentMembers(evidence)
  const isTotal = silent.length === evidence.sockets.length
  // The first member may only be waiting for the others.
  const member = cluster.processes.find(({ name }) => name === silent[isTotal ? 1 : 0])
  const closed = [...new Set(evidence.contacts.flatMap((one) => [...one.closed, ...one.unknown]))]
  const sender = isTotal ? 'no member sent a packet' : `${nameOf(member)} sent no packet`
  const clauses = [
    `${sender} to another in ${Math.round(waitedMs / 1000)} s`,
    ...(closed.length > 0 ? [`packets went to ${closed.join(', ')}, where nothing listened`] : []),
    ...(member ? [`${nameOf(member)} ${await listensOn(member)}`] : []),
  ]
  return { kind: isTotal ? 'silent' : 'partly-silent', seen: clauses.join('; '), member }
}

export async function ofFallenSilent(cluster: ProcessCluster, waitedMs: number): Promise<Sighting> {
  const member = cluster.processes[1] as LaunchedProcess
  const silence = `the members exchanged their first packets, and then none for ${waitedMs / 1000} s`
  return {
    kind: 'fell-silent',
    seen: `${silence}; ${nameOf(member)} ${await listensOn(member)}`,
    member,
  }
}

function nameOf(process: LaunchedProcess | undefined): string {
  const ordinal = ORDINALS[process?.number ?? -1]
  return ordinal === undefined ? 'a later member' : `the ${ordinal} member`
}

async function listensOn(process: LaunchedProcess): Promise<string> {
  const members = [{ address: process.name, process }]
  const [sockets] = await readMemberSockets(members, { hasHighPorts: true })
  const ports = sockets?.listening.map(({ protocol, port }) => `${protocol.toUpperCase()} ${port}`)
  return `listens on ${[...new Set(ports)].sort().join(', ') || 'no port'}`
}
