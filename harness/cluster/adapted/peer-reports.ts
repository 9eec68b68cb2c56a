/**
 * Maps the peers in one member's reports to addresses, and computes the changes between its successive member lists.
 */
import type { MemberLine } from '../../../agent/contract.ts'
import type { Peer } from '../../subjects/adapter.ts'
import type { MemberDirectory } from '../members/member-directory.ts'
import { isLiving } from '../members/peer-lives.ts'

export type Report = Pick<MemberLine, 'peer' | 'state' | 'id'>

type Directory = Pick<MemberDirectory, 'memberAt' | 'addressOf'>

export class PeerReports {
  readonly #directory: Directory
  /** By a peer's id or name: the address at which this member last saw the peer. */
  readonly #addresses = new Map<string, string>()
  /** By address: the latest report of a live peer under each of its names. */
  readonly #aliveReports = new Map<string, readonly Peer[]>()
  #lastList = new Map<string, Report>()

  constructor(directory: Directory) {
    this.#directory = directory
  }

  /** Undefined if the peer is not a member of the cluster. */
  resolve(reported: Peer): Report | undefined {
    const { state, address, name, id = name } = reported
    const statedAddress = address ? this.#directory.memberAt(address) : undefined
    if (id === undefined)
      return statedAddress === undefined ? undefined : { peer: statedAddress, state }
    const [lastSeenAddress, currentAddress] = [
      this.#addresses.get(id),
      this.#directory.addressOf(name ?? id),
    ]
    // A peer reported alive may have moved, so prefer its current address. For any other state, prefer the address at
    // which this member last saw it.
    const peer =
      statedAddress ??
      (state === 'alive'
        ? (currentAddress ?? lastSeenAddress)
        : (lastSeenAddress ?? currentAddress))
    if (peer === undefined) return undefined
    this.#addresses.set(id, peer)
    if (state !== 'alive') return { peer, state, id: this.#idWhenAlive(peer, reported) ?? id }
    if (name !== undefined) this.#addresses.set(name, peer)
    const otherNames = (this.#aliveReports.get(peer) ?? []).filter((one) => one.name !== name)
    this.#aliveReports.set(peer, [...otherNames, reported])
    return { peer, state, id }
  }

  /**
   * Returns the id to use for a peer that was reported alive earlier. A program may print an id in only some of its
   * lines, and lines with and without the id must resolve to the same identity.
   */
  #idWhenAlive(address: string, { name, id }: Peer): string | undefined {
    const aliveReport = this.#aliveReports
      .get(address)
      ?.findLast((one) => name === undefined || one.name === undefined || one.name === name)
    return aliveReport?.id === undefined ? aliveReport?.name : (id ?? aliveReport.id)
  }

  /** The differences from the previous list. */
  changes(list: readonly Report[]): Report[] {
    const before = this.#lastList
    this.#lastList = new Map(list.map((report) => [`${report.peer} ${report.id}`, report]))
    const changes: Report[] = []
    for (const [key, report] of this.#lastList) {
      if (before.get(key)?.state !== report.state) changes.push(report)
    }
    for (const [key, report] of before) {
      if (this.#lastList.has(key)) continue
      changes.push({ ...report, state: isLiving(report.state) ? 'dead' : 'reaped' })
    }
    return changes
  }
}
