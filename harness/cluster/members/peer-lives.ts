/**
 * Reduces one member's per-identity reports to one state per address, from which metrics are computed. An address can
 * have several identities ("lives"), for example after a restart.
 */
import type { MemberLine } from '../../../agent/contract.ts'
import type { MemberState } from '../../../agent/protocol/event.ts'

type Lives = {
  readonly states: Map<string, MemberState>
  lastState?: MemberState
  /**
   * An identity change seen by this observer: `id` has replaced the identities in `succeeded`, which include the one
   * that the peer announced last.
   */
  renewal?: { readonly succeeded: readonly string[]; readonly id: string } | undefined
  /**
   * An identity (`id`) that the observer reported while identity `after` was current, and that the peer has not
   * announced yet. It becomes the current identity if `after` ends.
   */
  unannounced?: { readonly after: string; readonly id: string }
}

/** The most identities kept per address. The least recently reported is evicted first. */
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
   * Returns the change in the address's state, if any. `announcedId` is the identity that the peer itself announced
   * last. Once the observer has reported that identity, it alone determines the state. Until then, the address takes
   * the healthiest state of any of its identities.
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

/**
 * Returns the peer's current identity from this observer's point of view. It can be newer than `announced`: each
 * process has its own pipe, so an observer's report of a new identity can be read before the peer's announcement.
 */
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
