/**
 * Infers incarnations for implementations that do not report them. A member gets a new incarnation whenever an agent that
 * suspected it, or declared it dead, sees it alive again.
 */
import type { ViewChange } from '../../records/view-change.ts'

export class InferredIncarnations {
  readonly #incarnations = new Map<string, number>()
  /** By member and then by agent, the incarnation at which the agent last reported the member as not alive. */
  readonly #accused = new Map<string, Map<string, number>>()

  /** The reported or inferred incarnation that a change refers to. Changes must arrive in time order. */
  of({ agent, member, status, incarnation }: ViewChange): number {
    if (incarnation !== null) return incarnation
    const current = this.#incarnations.get(member) ?? 0
    const accused = this.#accused.get(member) ?? new Map<string, number>()
    this.#accused.set(member, accused)
    if (status !== 'alive') accused.set(agent, current)
    if (status !== 'alive' || accused.get(agent) !== current) return current
    this.#incarnations.set(member, current + 1)
    return current + 1
  }
}
