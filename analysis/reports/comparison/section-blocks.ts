/** The sections of `compare --all` in a report: one row each, and the commands that find a regression's commit. */

import { changeClause } from '../../formatting/metric-text.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import { METRIC_CHECKS } from '../../judgement/sections/checks.ts'
import { isOnlyNotWorse } from '../../metrics/comparison/leaning.ts'
import type {
  Comparison,
  MetricComparison,
  Section,
  SectionName,
} from '../../records/comparison.ts'
import { type Block, type Cell, presentOf, tableOf } from '../document.ts'
import { VERDICT_TONES } from './verdict-tones.ts'

const TITLES: Readonly<Record<SectionName, string>> = {
  'round-trips': 'Round trips',
  detection: 'Detection',
  updates: 'Updates',
  resources: 'Resources',
  errors: 'Errors',
  cost: 'Cost',
}

export function sectionTable(
  sections: readonly Section[],
  metrics: readonly MetricComparison[],
): Block | undefined {
  const notWorse = metrics.filter(isOnlyNotWorse).map(({ metric }) => metric)
  const seemsBetter = (name: SectionName): boolean =>
    METRIC_CHECKS.some(
      (one) => one.section === name && one.isRequired && notWorse.includes(one.metric),
    )
  const rows = sections.map(({ name, verdict, summary }): Cell[] => [
    TITLES[name],
    verdict === 'unmeasured'
      ? { text: 'not measured', look: 'quiet' }
      : {
          text: verdict === 'equivalent' && seemsBetter(name) ? 'not worse' : verdict,
          tone: VERDICT_TONES[verdict],
        },
    summary,
  ])
  return tableOf(
    'Sections',
    { columns: ['section', 'verdict', 'result'], rows },
    { texts: [0, 1, 2], ranks: [0, 0, 0] },
  )
}

/** What regressed, or else what improved and what is open, as sentences for the headline. */
export function sectionSentences(
  sections: readonly Section[],
  metrics: readonly MetricComparison[],
): string[] {
  const having = (verdict: Section['verdict']): string =>
    new Intl.ListFormat('en').format(
      sections
        .filter((one) => one.verdict === verdict)
        .map(({ name }) => TITLES[name].toLowerCase()),
    )
  const regressions = sections.flatMap(({ regressions: found = [] }) =>
    found.map(({ headline }) => headline),
  )
  if (regressions.length > 0)
    return [regressions.length > 2 ? regressions.join('; ') : regressions.join(', and ')]
  const improvements = metrics
    .filter(({ role, verdict }) => role === 'primary' && verdict === 'improvement')
    .map((metric) => changeClause(metric, false))
  const betterSections = having('improvement') ? `better in ${having('improvement')}` : undefined
  return presentOf([
    improvements.length > 0 ? improvements.join('; ') : betterSections,
    having('inconclusive')
      ? `a regression is not ruled out in ${having('inconclusive')}`
      : undefined,
    having('equivalent') ? `no regression in ${having('equivalent')}` : undefined,
    having('unmeasured') ? `not measured: ${having('unmeasured')}` : undefined,
  ])
}

export function bisectCommands({ sections = [], commits }: Comparison): Block[] {
  const targets = sections.flatMap(({ regressions = [] }) =>
    regressions.map(({ bisect }) => bisect),
  )
  if (commits === undefined || targets.length === 0) return []
  const lines = targets.map((flags) =>
    ['swimbench', 'bisect', ...commits, ...flags].map(shellWord).join(' '),
  )
  return [
    { kind: 'text', text: 'To find the commit:' },
    { kind: 'code', lines: [...new Set(lines)] },
  ]
}
