/** The page on flaws, from the table of treatments. A kind of flaw or failure without a meaning is an error. */
import {
  COMMANDS,
  FLAW_KINDS,
  type FlawKind,
  faultOf,
  treatmentOf,
} from '../../analysis/judgement/flaws/treatments.ts'
import { FAILURE_KINDS, type FailureKind } from '../../analysis/records/failures.ts'
import { MEANINGS } from './flaw-meanings.ts'
import { code, generatedPage, table } from './markdown.ts'

const INTRODUCTION = `A flaw is a reason why a run may get no [✓](../concepts/verdicts.md#marks). Each command treats it in one of these ways:

- **fail:** the run's values are not used, and it counts against the subject. In \`run\`, the mark is ✗.
- **count:** its values are used, and it counts against the subject.
- **weigh:** it is ordinary, and counts only against a side that has it more often. A plain comparison ignores it.
- **discard:** its values are not used. Its other flaws still count.
- **void:** its values are not used, and flaws that this one may have caused do not count. Crashes, races and violations still do.
- **note:** its values are used, but the result gets no ✓.

A command that is not listed judges the matter itself, or does not need the affected metrics.`

const HEADINGS = {
  subject: 'Flaws of the subject',
  machine: 'Flaws of the machine',
  swimbench: "Flaws of swimbench's instruments",
  user: 'Flaws of the request',
}

export function flawReference(): string {
  const kinds = new Set([...FLAW_KINDS, ...FAILURE_KINDS])
  const differing = [...kinds.symmetricDifference(new Set(Object.keys(MEANINGS)))]
  if (differing.length > 0) {
    throw new Error(`Add or remove ${differing} in test/docs/flaw-meanings.ts`)
  }
  const sections = [...Map.groupBy(kinds, faultOf)]
    .sort(([, a], [, b]) => b.length - a.length)
    .flatMap(([fault, own]) => [
      `## ${HEADINGS[fault]}`,
      table(
        ['Flaw', 'Meaning', 'Treatment'],
        own.map((kind) => [code(kind), MEANINGS[kind], treatmentsOf(kind)]),
      ),
    ])
  return generatedPage('Flaws', [INTRODUCTION, ...sections])
}

/** Such as `note: run; void: all others`. */
function treatmentsOf(kind: FlawKind | FailureKind): string {
  const groups = Map.groupBy(COMMANDS, (command) => treatmentOf(kind, command))
  const isEverywhere = !groups.delete('keep')
  const parts = [...groups]
    .sort(([, a], [, b]) => a.length - b.length)
    .map(([treatment, commands]) => {
      const isRest = isEverywhere && commands.length > COMMANDS.length / 2
      const rest = groups.size === 1 ? 'all' : 'others'
      return `${treatment}: ${isRest ? rest : commands.join(', ')}`
    })
  return parts.join('; ') || 'a warning'
}
