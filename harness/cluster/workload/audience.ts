/** Follows which members of a cluster are up: running, not paused and, if they started later, known to the others. */
import type { Cluster, MemberLife } from '../members/cluster.ts'

export type AudienceCluster = Pick<Cluster, 'lives' | 'running' | 'views'>

export class Audience {
  /** The members that were up at the last `refresh`. */
  members: readonly string[] = []
  readonly #cluster: AudienceCluster
  readonly #lives = new Map<string, MemberLife>()
  readonly #up = new Map<string, MemberLife>()
  readonly #joined: WeakSet<MemberLife>
  #livesRead = 0

  /** The cluster's present members count as joined, even if it has not converged. */
  constructor(cluster: AudienceCluster) {
    this.#cluster = cluster
    this.#joined = new WeakSet(cluster.lives)
  }

  /** Reports each change. A member that has restarted since the last call goes down and then up. */
  refresh(onChange: (member: string, isUp: boolean) => void): void {
    const { lives } = this.#cluster
    for (const life of lives.slice(this.#livesRead)) this.#lives.set(life.member, life)
    this.#livesRead = lives.length
    const running = new Set(this.#cluster.running)
    for (const [member, life] of this.#lives) {
      const isUp =
        running.has(member) && life.process.condition === 'running' && this.#hasJoined(life)
      if (this.#up.get(member) === (isUp ? life : undefined)) continue
      if (this.#up.delete(member)) onChange(member, false)
      if (!isUp) continue
      this.#up.set(member, life)
      onChange(member, true)
    }
    this.members = [...this.#up.keys()]
  }

  #hasJoined(life: MemberLife): boolean {
    if (this.#joined.has(life)) return true
    const knows = (agent: string, peer: string): boolean =>
      ['alive', 'suspect'].includes(this.#cluster.views.of(agent, peer)?.state ?? '')
    const { member } = life
    const isKnown = this.members.every(
      (other) => other === member || (knows(other, member) && knows(member, other)),
    )
    if (isKnown) this.#joined.add(life)
    return isKnown
  }
}
