/**
 * Stands in for incarnations where an implementation does not tell them: a member has a new life whenever somebody who
 * had accused it sees it alive again.
 */
import type { ViewChange } from '../../records/view-change.ts'

export class ToldLives {
  readonly #lives = new Map<string, number>()
  /** By member, then by agent: the life in which it was accused. */
  readonly #accused = new Map<string, Map<string, number>>()

  /** The incarnation that a change is about, in the order of times. */
  of({ agent, member, status, incarnation }: ViewChange): number {
    if (incarnation !== null) return incarnation
    const life = this.#lives.get(member) ?? 0
    const accused = this.#accused.get(member) ?? new Map<string, number>()
    this.#accused.set(member, accused)
    if (status !== 'alive') accused.set(agent, life)
    if (status !== 'alive' || accused.get(agent) !== life) return life
    this.#lives.set(member, life + 1)
    return life + 1
  }
}
