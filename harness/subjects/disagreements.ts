/** Turns the cells of the validation table in docs/evidence/models.md that miss their margin into warnings. */
import type { Fault } from '../../analysis/records/fault.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'

/**
 * A known difference between simulation and real processes. It applies to runs with a fault of `kind` and at least
 * `amountMin`.
 */
export type Disagreement = {
  readonly kind: Fault['kind']
  readonly amountMin?: number
  readonly message: string
}

/**
 * Real processes are compared at 0 %, 30 % and 40 % loss. A result at 30 % is assumed to hold from this loss rate
 * upwards.
 */
export const HEAVY_LOSS = 0.25

export function disagreementWarnings(
  disagreements: readonly Disagreement[],
  faults: readonly Pick<Fault, 'kind' | 'amount'>[],
): Finding[] {
  return disagreements
    .filter(({ kind, amountMin = 0 }) =>
      faults.some((fault) => fault.kind === kind && (fault.amount ?? 0) >= amountMin),
    )
    .map(({ kind, message }) => ({
      code: `simulated-${kind}-disagrees`,
      message,
      advice: 'Confirm the result with swimbench run. docs/evidence/models.md has the comparison.',
    }))
}
