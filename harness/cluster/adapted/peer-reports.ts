/** Resolves the peers that one member names to addresses, and finds the changes between its member lists. */
import type { MemberLine } from '../../../agent/contract.ts'
import type { Peer } from '../implementations/adapter.ts'
import type { MemberDirectory } from '../member-directory.ts'
import { isLiving } from '../peer-lives.ts'

export type Report = Pick<MemberLine, 'peer' | 'state' | 'id'>

export class PeerReports {
  readonly #directory: MemberDirectory
  /** By id or name: where this member last saw it. */
  readonly #addresses = new Map<string, string>()
  #listed = new Map<string, Report>()

  constructor(directory: MemberDirectory) {
    this.#directory = directory
  }

  /** Undefined if the peer is not a member of the cluster. */
  resolve({ state, address, name, id = name }: Peer): Report | undefined {
    const stated = address ? this.#directory.memberAt(address) : undefined
    if (id === undefined) return stated === undefined ? undefined : { peer: stated, state }
    const [seen, latest] = [this.#addresses.get(id), this.#directory.addressOf(name ?? id)]
    // A name that comes alive may have moved. Any other report is about the address that this member knows.
    const peer = stated ?? (state === 'alive' ? (latest ?? seen) : (seen ?? latest))
    if (peer === undefined) return undefined
    this.#addresses.set(id, peer)
    return { peer, state, id }
  }

  /** The differences from the previous list. */
  changes(list: readonly Report[]): Report[] {
    const before = this.#listed
    this.#listed = new Map(list.map((report) => [`${report.peer} ${report.id}`, report]))
    const changes: Report[] = []
    for (const [key, report] of this.#listed) {
      if (before.get(key)?.state !== report.state) changes.push(report)
    }
    for (const [key, report] of before) {
      if (this.#listed.has(key)) continue
      changes.push({ ...report, state: isLiving(report.state) ? 'dead' : 'reaped' })
    }
    return changes
  }
}
