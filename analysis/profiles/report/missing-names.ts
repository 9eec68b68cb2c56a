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

/** Undefined if a function of the program has more time than the interpreter. */
export function missingNames(
  views: readonly ProfileView[],
  findings: readonly Finding[],
): MissingNames | undefined {
  const python = findings.find(({ code }) => code === 'python-unnamed')
  if (python !== undefined) return { sentences: [PYTHON_REMEDY], finding: python }
  const costs = views.flatMap((view) => view.costs ?? [])
  const [largest] = costs.flatMap(({ name, share }) => {
    const remedy = INTERPRETERS.find((one) => one.name === name)?.remedy
    return remedy === undefined ? [] : { remedy, share }
  })
  const ownShare = Math.max(0, ...views.map((view) => view.ownFunctions?.[0]?.share ?? 0))
  if (ownShare > (largest?.share ?? 0)) return undefined
  const finding = findings.find(
    ({ code }) => code.endsWith('-unnamed') || code === 'symbols-missing',
  )
  if (finding !== undefined) {
    const advice = finding.advice?.replace(/\.$/, '') ?? ''
    return { sentences: [finding.message, advice], finding }
  }
  // A saved profile has no findings.
  const isHiding = largest !== undefined && largest.share >= INTERPRETER_SHARE_MIN
  return isHiding ? { sentences: [largest.remedy] } : undefined
}
