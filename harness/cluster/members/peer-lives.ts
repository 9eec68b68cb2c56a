/** Reduces one member's reports about identities to a state per address, which is what metrics are computed from. */
import type { MemberLine } from '../../../agent/contract.ts'
import type { MemberState } from '../../../agent/protocol/event.ts'

type Lives = {
  readonly states: Map<string, MemberState>
  lastState?: MemberState
  /** For this observer, `id` has succeeded these identities, among them the one that the peer announced last. */
  renewal?: { readonly succeeded: readonly string[]; readonly id: string } | undefined
  /** `id` appeared while the life `after` was current, and is not announced yet. It becomes current if `after` ends. */
  unannounced?: { readonly after: string; readonly id: string }
}

/** Per address. The life that was mentioned longest ago is forgotten first. */
const LIVES_MAX = 64
const LIVING = ['alive', 'suspect'] as const

export function isLiving(state: MemberState): boolean {
  return LIVING.some((living) => living === state)
}

type WasAnnounced = (peer: string, id: string) => boolean

export class PeerLives {
  readonly #byPeer = new Map<string, Lives>()
  readonly #wasAnnounced: WasAnnounced

  /** `wasAnnounced` distinguishes a peer's earlier identities from one whose announcement is still to be read. */
  constructor(wasAnnounced: WasAnnounced = () => true) {
    this.#wasAnnounced = wasAnnounced
  }

  /**
   * Returns the change in the address's state, if any. Once the observer has mentioned `announcedId`, the identity that
   * the peer itself announced last, only that life counts. Otherwise the address is as healthy as its healthiest life.
   */
  take(line: MemberLine, announcedId?: string): MemberLine | undefined {
    if (line.id === undefined) {
      if (this.#byPeer.size > 0) this.#byPeer.delete(keyOf(line.agent, line.peer))
      return line
    }
    const key = keyOf(line.agent, line.peer)
    const lives: Lives = this.#byPeer.get(key) ?? { states: new Map() }
    this.#byPeer.set(key, lives)
    const { states, lastState } = lives
    const currentId = currentIdOf(lives, line, announcedId, this.#wasAnnounced)
    if (line.replaces !== undefined) states.set(line.replaces, 'reaped')
    // Programs written before identities existed may number their events with `id`. Their deaths must still count.
    const isUnrelated = currentId !== undefined && !states.has(currentId) && !states.has(line.id)
    if (isUnrelated && !isLiving(line.state)) states.clear()
    states.delete(line.id)
    states.set(line.id, line.state)
    for (const oldest of [...states.keys()].slice(0, -LIVES_MAX)) states.delete(oldest)
    const current = currentId === undefined ? undefined : states.get(currentId)
    const allStates = [...states.values()]
    const state = current ?? LIVING.find((living) => allStates.includes(living)) ?? line.state
    lives.lastState = state
    const determinesState = current === undefined ? state === line.state : line.id === currentId
    if (determinesState) return line
    const { event, agent, timeNs, peer } = line
    return state === lastState ? undefined : { event, agent, timeNs, peer, state }
  }

  /** Whether the agent lists more than one living identity at this address. */
  hasSeveral(agent: string, peer: string): boolean {
    const states = this.#byPeer.get(keyOf(agent, peer))?.states.values() ?? []
    return [...states].filter(isLiving).length > 1
  }
}

/** Each process has its own pipe, so an observer's report of a renewal can be read before the peer's announcement. */
function currentIdOf(
  lives: Lives,
  { peer, id, state, replaces }: MemberLine,
  announced: string | undefined,
  wasAnnounced: WasAnnounced,
): string | undefined {
  if (announced === undefined) return undefined
  // The announced identity has refuted its death, so its apparent successor was stale gossip.
  const hasRefuted = id === announced && isLiving(state) && lives.states.get(id) === 'dead'
  if (hasRefuted || !lives.renewal?.succeeded.includes(announced)) lives.renewal = undefined
  const current = lives.renewal?.id ?? announced
  const { states, unannounced } = lives
  if (id === current && !isLiving(state) && unannounced?.after === current) {
    const isAlive = isLiving(states.get(unannounced.id) ?? 'reaped')
    return isAlive ? renew(lives, current, unannounced.id) : current
  }
  if (id === undefined || !isLiving(state) || states.has(id)) return current
  const hasEnded = replaces === current || !isLiving(states.get(current) ?? 'alive')
  if (hasEnded) return renew(lives, current, id)
  if (states.has(current) && !wasAnnounced(peer, id)) lives.unannounced = { after: current, id }
  return current
}

function renew(lives: Lives, current: string, id: string): string {
  const succeeded = [...(lives.renewal?.succeeded ?? []), current].slice(-LIVES_MAX)
  lives.renewal = { succeeded, id }
  return id
}

function keyOf(agent: string, peer: string): string {
  return `${agent} ${peer}`
}
