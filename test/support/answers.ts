/** A decision in the form that tests compare. */
import { decide, exitCodeUnder } from '../../analysis/judgement/decide.ts'

/** The mark, the exit code without `--fail-on`, and that with each of `gates`. */
export function answerTo(question, ...gates: string[]) {
  const decision = decide(question)
  return [
    decision.mark,
    decision.exitCodes.none,
    ...gates.map((gate) => exitCodeUnder(decision, [gate])),
  ]
}
