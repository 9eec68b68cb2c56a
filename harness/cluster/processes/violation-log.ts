/** Groups the members' violations and data races by signature, in bounded memory. */
import { type ErrorEvent, VIOLATION_CODE } from '../../../agent/contract.ts'
import { crashSignature, lineSignature } from '../../../analysis/judgement/signatures/signature.ts'
import { reportIn } from '../../../analysis/readers/crash-report.ts'
import { quotable } from '../../../analysis/readers/logs/redact.ts'
import type { MemberViolation } from '../../../analysis/records/member-violation.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { RACE_CODE } from './race-reader.ts'

const SIGNATURES_MAX = 50
/** Of each stack in a race report. */
const STACK_LINES_MAX = 11

export class ViolationLog {
  readonly #found = new Map<string, Omit<MemberViolation, 'atS'> & { readonly timeNs: number }>()

  /** Returns false for an ordinary error. */
  take({ agent: member, timeNs, code, message }: ErrorEvent): boolean {
    if (code !== VIOLATION_CODE && code !== RACE_CODE) return false
    const kind = code === RACE_CODE ? 'race' : 'violation'
    // Text after an empty line is evidence, such as the calls that led to the violation.
    const [statement = ''] = message.split('\n\n', 1)
    const race = kind === 'race' ? reportIn(message) : undefined
    const signature = race ? crashSignature(race) : lineSignature(quotable(statement)) || kind
    const known = this.#found.get(signature)
    if (known !== undefined) known.count += 1
    else if (this.#found.size < SIGNATURES_MAX) {
      const stacks = message.split('\n\n', 2).map((stack) => stack.split('\n', STACK_LINES_MAX))
      const lines = stacks.flat().map(quotable)
      this.#found.set(signature, {
        kind,
        signature,
        member,
        timeNs,
        count: 1,
        lines,
        ...(race && { frames: race.frames }),
      })
    }
    return true
  }

  recorded(secondsAt: (atNs: number) => number): Pick<RunRecord, 'violations'> {
    const violations = [...this.#found.values()].map(({ timeNs, ...one }) => ({
      ...one,
      atS: secondsAt(timeNs),
    }))
    return violations.length > 0 ? { violations } : {}
  }
}
