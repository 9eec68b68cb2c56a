/**
 * Turns member lists, ring pages and pod lists (such as the output of `consul members` or `kubectl get pods`) into
 * observations. They are processed after all other input, for two reasons: a list without a timestamp is dated to the
 * end of the input, and each pod or ring entry must be matched to the name that the logs use for it.
 */
import { firstFew, plural } from '../../formatting/format.ts'
import { copy } from '../../readers/logs/memoized.ts'
import {
  hostOf,
  isGeneratedId,
  isLoopback,
  isUnusable,
  parseAddress,
  withoutRandomSuffix,
} from '../../readers/member-labels.ts'
import type { Observation, ObservationSink } from '../../records/observation.ts'
import { append } from '../history/events.ts'
import type { CoverageWarning } from '../model/coverage.ts'
import { EMPTY_LOG, type MemberRow, type PodRow, type Row } from './list-rows/row.ts'
import type { Fact } from './products/message-table.ts'

/** `row` is already redacted. Rows of the same table share the `list` object. */
export type ListedRow<Kind extends Row = Row> = {
  readonly row: Kind
  readonly source: string
  readonly line: number
  readonly list: object
  readonly warn: (warning: CoverageWarning) => void
}

/** A pod from a pod list, matched to a member in the logs or captures. */
type PodMatch = {
  readonly listed: ListedRow<PodRow>
  /** The name that the logs or captures use for this pod. */
  readonly subject: string
  /** The forms of the pod's address, with and without ports. `['']` if the address is shared or was reused. */
  readonly addresses: readonly string[]
  /** Whether the pod's name or address appears in the other input. */
  readonly isKnown: boolean
}

/**
 * Keys that group pods for warnings: the pod restarted, or it is down and not known to be a member. All other keys are
 * reasons why a pod's log was not collected; the NUL prefix avoids collisions with them.
 */
const [RESTARTED, OUTSIDE] = ['\0restarted', '\0outside']
const ROLE = /^(?:server|client|consul|node|true|false)$/i
const LABELS_MAX = 100_000
const NAMES_SHOWN = 3
/** Tolerance when comparing pod times with log times: clocks differ, and peers need time to notice an exit. */
const SLACK_S = 60

export class Listings {
  readonly #sink: ObservationSink
  readonly #rows: ListedRow[] = []
  /** The names and addresses in other observations, and when each first appeared. */
  readonly #firstS = new Map<string, number>()
  readonly #namesByAddress = new Map<string, Set<string>>()
  /** Maps a log's label to the member name that its writer logged for itself, or to '' if it logged none. */
  readonly #writers = new Map<string, string>()

  constructor(sink: ObservationSink) {
    this.#sink = sink
  }

  /** Forwards an observation to the sink, and records its names and addresses for matching list rows later. */
  readonly observe: ObservationSink = (observation) => {
    if (this.#firstS.size < LABELS_MAX) this.#learn(observation)
    this.#sink(observation)
  }

  add(row: ListedRow): void {
    if (this.#rows.length < LABELS_MAX) this.#rows.push(row)
  }

  /** Emits the observations for all lists. `fromS` and `toS` are the time span of the other input, or NaN if none. */
  finish(fromS: number, toS: number): void {
    const members = this.#rows.filter((one): one is ListedRow<MemberRow> => one.row.kind !== 'pod')
    const lists = [...Map.groupBy(members, ({ list }) => list).values()]
    const gossipLists = lists.filter(([first]) => first?.row.kind !== 'ring')
    for (const list of gossipLists) this.#readList(list, toS, ({ name }) => name)
    warnOfDifferences(gossipLists)
    for (const list of gossipLists) warnOfServers(list)
    const byPod = Map.groupBy(this.#firstS.keys(), withoutRandomSuffix)
    for (const list of lists.filter(([first]) => first?.row.kind === 'ring'))
      this.#readList(list, toS, ({ name }) => byPod.get(name)?.at(-1) ?? name)
    const pods = this.#rows.filter((one): one is ListedRow<PodRow> => one.row.kind === 'pod')
    // If a pod is listed several times, as by `kubectl get pods -w`, use its last row.
    const latestByPod = new Map(pods.map((one) => [one.row.name, one]))
    this.#readPods([...latestByPod.values()], fromS, toS)
  }

  #learn(observation: Observation): void {
    const { observer, subject, atS } = observation
    this.#recordFirstUse(subject, atS)
    const name = observation.kind === 'self' ? subject : ''
    if (name !== '' || !this.#writers.has(observer)) this.#writers.set(copy(observer), copy(name))
    if (!('address' in observation) || !observation.address) return
    const address = observation.address
    this.#recordFirstUse(address, atS)
    if (subject === '' || this.#namesByAddress.get(address)?.has(subject)) return
    const names = this.#namesByAddress.get(address) ?? new Set()
    this.#namesByAddress.set(copy(address), names.add(copy(subject)))
  }

  #recordFirstUse(label: string, atS: number): void {
    const firstS = this.#firstS.get(label)
    if (label !== '' && (firstS === undefined || atS < firstS)) this.#firstS.set(copy(label), atS)
  }

  #readList(
    list: readonly ListedRow<MemberRow>[],
    endS: number,
    nameOf: (row: MemberRow) => string,
  ): void {
    const aliveAddresses = new Set(
      list.flatMap(({ row }) => (row.state === 'alive' ? row.address || row.name : [])),
    )
    // dskit's page omits dead members, and shows suspects as alive.
    const isMemberlist = list[0]?.row.kind === 'memberlist'
    const hasPeers = aliveAddresses.size > 1 && !isMemberlist
    const byAddress = Map.groupBy(list, ({ row }) => row.address)
    for (const listed of list) {
      const { kind, name, state, zone, datacenter, atS = endS } = listed.row
      const subject = nameOf(listed.row)
      const address = kind === 'ring' ? hostOf(listed.row.address) : listed.row.address
      const text = `${name} ${listed.row.address} ${state === 'dead' ? 'failed' : state}`
      const isWan = kind === 'nomad' || (kind === 'consul' && address.endsWith(':8302'))
      const isShared = isLoopback(hostOf(address)) && (byAddress.get(address)?.length ?? 0) > 2
      const isMisaddressed = isUnusable(address) || isShared || undefined
      const shown = state === 'unhealthy' ? 'suspect' : state
      const facts: Fact[] = [
        { kind: 'listed', state: shown, hasPeers, isMisaddressed, subject, isWan },
      ]
      if (state === 'unhealthy') facts.push({ kind: 'ring', reason: 'unhealthy', subject })
      // The address of a departed member may belong to another one now.
      const isTaken = state !== 'alive' && aliveAddresses.has(listed.row.address)
      if (!isTaken && address !== '')
        facts.push({ kind: 'identity', subject, address, zone, datacenter, isWan })
      this.#emit(listed, facts, atS, text)
    }
    if (isMemberlist) {
      list[0]?.warn({
        message: `${list[0].source}: the memberlist page omits members that were declared dead`,
        advice: 'Add the ring page or the logs.',
        isBlindSpot: false,
      })
    }
    const suspects = list.filter(({ row }) => row.state === 'suspect')
    suspects[0]?.warn({
      message: `${suspects[0].source} lists ${namesOf(suspects)} as suspect, leaving or in an unknown state`,
      advice: 'List the members again, and add the logs of these members.',
      isBlindSpot: true,
    })
  }

  #readPods(pods: readonly ListedRow<PodRow>[], fromS: number, toS: number): void {
    const hasMembers = this.#firstS.size > 0
    const matches = this.#matchPods(pods)
    const workloads = new Set(
      matches.flatMap(({ listed, isKnown }) => (isKnown ? workloadOf(listed.row) : [])),
    )
    const notes = new Map<string, ListedRow<PodRow>[]>()
    for (const { listed, subject, addresses } of matches) {
      const { name: pod, node, restarts, exit, notCollected } = listed.row
      const isOutside = hasMembers && !workloads.has(workloadOf(listed.row))
      if (notCollected !== undefined && !(isOutside && notCollected === EMPTY_LOG))
        append(notes, notCollected, listed)
      // A namespace also contains pods that do not gossip. Skip workloads that the other input never mentions.
      if (isOutside) {
        if (exit?.isDown) append(notes, OUTSIDE, listed)
        continue
      }
      const text = `pod ${pod}: ${exit ? `${exit.reason}, ` : ''}${plural(restarts, 'restart')}`
      const facts = addresses.map((address): Fact => ({ kind: 'identity', subject, address, node }))
      this.#emit(listed, facts, toS, text)
      if (this.#writers.get(pod) === '' && subject !== pod)
        this.#emit(listed, [{ kind: 'self', subject }], toS, text, pod)
      const endedS = exit?.atS ?? toS
      if (exit !== undefined && (exit.isDown || !(endedS < fromS - SLACK_S))) {
        const reason = exit.reason === 'OOMKilled' ? 'oom' : 'error'
        const fact: Fact = { kind: 'terminated', reason, restarts, isDown: exit.isDown, subject }
        this.#emit(listed, [fact], endedS, text)
      } else if (restarts > 0) append(notes, RESTARTED, listed)
    }
    for (const [reason, notedPods] of notes) notedPods[0]?.warn(podWarning(reason, notedPods))
  }

  #matchPods(pods: readonly ListedRow<PodRow>[]): PodMatch[] {
    const labels = [...this.#firstS.keys()]
    const byPod = Map.groupBy(labels, withoutRandomSuffix)
    const byHost = Map.groupBy(labels.filter(parseAddress), hostOf)
    const podsByHost = Map.groupBy(pods, ({ row }) => row.address)
    return pods.map((listed) => {
      const { name: pod, address: host = '', startS = Number.NEGATIVE_INFINITY } = listed.row

      // Pods on the host network share an address.
      const isShared = podsByHost.get(host)?.length !== 1
      const hostAddresses = (!isShared && byHost.get(host)) || []
      const isReused = hostAddresses.some(
        (address) => (this.#firstS.get(address) ?? startS) < startS - SLACK_S,
      )

      const addresses = isReused ? [] : hostAddresses
      const nameAtAddress = addresses
        .flatMap((address) => [...(this.#namesByAddress.get(address) ?? [])])
        .find((name) => !isGeneratedId(name))
      return {
        listed,
        subject: this.#writers.get(pod) || byPod.get(pod)?.at(-1) || nameAtAddress || pod,
        addresses: isReused || isShared ? [''] : [...new Set([host, ...addresses])],
        isKnown: this.#writers.has(pod) || byPod.has(pod) || addresses.length > 0,
      }
    })
  }

  #emit(
    { source, line }: ListedRow,
    facts: readonly Fact[],
    atS: number,
    text: string,
    observer = '',
  ): void {
    const ref = { source, line, text }
    for (const fact of facts) this.observe({ atS, observer, ref, ...fact })
  }
}

/** The name without the suffixes of a Deployment, DaemonSet or StatefulSet. */
function workloadOf({ name }: PodRow): string {
  return name.replace(/(?:-[a-z\d]{8,10})?-(?:[a-z\d]{5}|\d+)$/, '')
}

function podWarning(note: string, pods: readonly ListedRow<PodRow>[]): CoverageWarning {
  if (note === OUTSIDE) {
    return {
      message: `${namesOf(pods)} is not running, and no log shows that it is a member`,
      advice: 'If it should be one, add the log of its previous container.',
      isBlindSpot: false,
    }
  }
  if (note !== RESTARTED) {
    return {
      message: `the log of ${namesOf(pods)} is missing or incomplete: ${note}`,
      advice: /denied/.test(note)
        ? 'Ask for the rights to get pods and to get pods/log in this namespace.'
        : /only its last|rotated/.test(note)
          ? 'Collect a shorter period with --since, or export the log from your log store.'
          : 'Collect again, or export the log from your log store.',
      isBlindSpot: true,
    }
  }
  const restarts = pods.reduce((sum, { row }) => sum + row.restarts, 0)
  return {
    message: `${namesOf(pods)} restarted ${plural(restarts, 'time')} in all, earlier or for an unknown reason`,
    advice: "Add the pod list as JSON, and the previous containers' logs.",
    isBlindSpot: false,
  }
}

/** Warns if member lists from the same pool disagree on who is alive, which suggests a split cluster. */
function warnOfDifferences(lists: readonly (readonly ListedRow<MemberRow>[])[]): void {
  const poolOf = ([first]: readonly ListedRow<MemberRow>[]): string =>
    `${first?.row.kind} ${first?.row.address.endsWith(':8302') || first?.row.datacenter}`
  for (const poolLists of Map.groupBy(lists, poolOf).values()) {
    const aliveByName = Map.groupBy(
      poolLists.flat().filter(({ row }) => row.state === 'alive'),
      ({ row }) => row.name,
    )
    const missing = [...aliveByName.values()].flatMap((rows) =>
      rows.length < poolLists.length ? rows.slice(0, 1) : [],
    )
    missing[0]?.warn({
      message: `the member lists differ: not all have ${namesOf(missing)} as alive`,
      advice:
        'If they are from one cluster at one time, it is split. Add the logs of a member from each side.',
      isBlindSpot: true,
    })
  }
}

/** Warns of each datacenter or region that the list shows without a live server, or without exactly one leader. */
function warnOfServers(list: readonly ListedRow<MemberRow>[]): void {
  const known = list.filter(({ row }) => ROLE.test(row.role ?? '') && row.state !== 'left')
  for (const [place, rows] of Map.groupBy(known, ({ row }) => row.region || row.datacenter)) {
    const roles = rows.flatMap(
      ({ row }) => (row.state === 'alive' && row.role?.toLowerCase()) || [],
    )
    const leaders = roles.filter((role) => role === 'true').length
    if (leaders === 1 || roles.includes('server') || roles.includes('consul')) continue
    const hasServer = leaders > 0 || roles.includes('false')
    const problem = !hasServer ? 'no live server' : leaders ? `${leaders} leaders` : 'no leader'
    rows[0]?.warn({
      message: `${rows[0].source} lists ${problem}${place ? ` in ${place}` : ''}`,
      advice: `Read the servers' logs for ${hasServer ? 'Raft errors, and check bootstrap_expect and their RPC port' : 'why they stopped or did not join'}.`,
      isBlindSpot: true,
      isHeadline: true,
    })
  }
}

function namesOf(rows: readonly ListedRow[]): string {
  const names = rows.map(({ row }) => row.name)
  return firstFew(names, NAMES_SHOWN)
}
