/**
 * Remembers the spans of recently failed probe cycles by agent and cycle, so that late acks and suspicions can refer to
 * them. The oldest are evicted at a fixed limit.
 */
import type { SpanContext } from '@opentelemetry/api'
import type { Address } from '../protocol/message.ts'

const CYCLES_PER_AGENT_MAX = 256

export class FailedCycles {
  readonly #byAgent = new Map<Address, Map<number, SpanContext>>()

  remember(agent: Address, cycle: number, span: SpanContext): void {
    const cycles = this.#byAgent.get(agent) ?? new Map<number, SpanContext>()
    this.#byAgent.set(agent, cycles.set(cycle, span))
    const [oldest = cycle] = cycles.keys()
    if (cycles.size > CYCLES_PER_AGENT_MAX) cycles.delete(oldest)
  }

  recall(agent: Address, cycle: number | undefined): SpanContext | undefined {
    return cycle === undefined ? undefined : this.#byAgent.get(agent)?.get(cycle)
  }
}
