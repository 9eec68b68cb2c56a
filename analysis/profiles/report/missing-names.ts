/** Says what to install or change if a profile does not name the program's functions. No other answer is of use then. */
import type { Finding } from '../../records/findings/finding.ts'
import type { ProfileView } from '../../records/profile-report.ts'
import { INTERPRETERS, PYTHON_REMEDY } from '../metrics/interpreters.ts'

export type MissingNames = {
  readonly sentences: readonly string[]
  /** The finding that the sentences replace. */
  readonly finding?: Finding
}

/** An interpreter with less of the time hides little. */
const INTERPRETER_SHARE_MIN = 0.2

export function missingNames(
  views: readonly ProfileView[],
  findings: readonly Finding[],
): MissingNames | undefined {
  const hasOwnFunctions = views.some(({ ownFunctions }) => ownFunctions !== undefined)
  const finding = findings.find(
    ({ code }) => code.endsWith('-unnamed') || (code === 'symbols-missing' && !hasOwnFunctions),
  )
  if (finding?.code === 'python-unnamed') return { sentences: [PYTHON_REMEDY], finding }
  if (finding !== undefined)
    return { sentences: [finding.message, finding.advice?.replace(/\.$/, '') ?? ''], finding }
  // A saved profile has no findings.
  const costs = views.flatMap((view) => view.costs ?? [])
  const { remedy } =
    INTERPRETERS.find(({ name }) =>
      costs.some((cost) => cost.name === name && cost.share >= INTERPRETER_SHARE_MIN),
    ) ?? {}
  return remedy === undefined ? undefined : { sentences: [remedy] }
}
