/** The sections of `compare --all` in a report: one row each, and the commands that find a regression's commit. */

import { type Block, type Cell, presentOf, tableOf } from '../../documents/document.ts'
import { VERDICT_TONES } from '../../documents/verdict-tones.ts'
import { changeClause } from '../../formatting/metric-text.ts'
import { shellWord } from '../../formatting/shell-word.ts'
import type { Comparison, Section, SectionName, Verdict } from '../../records/comparison.ts'

const TITLES: Readonly<Record<SectionName, string>> = {
  'round-trips': 'Round trips',
  detection: 'Detection',
  updates: 'Updates',
  resources: 'Resources',
  errors: 'Errors',
  cost: 'Cost',
}

export function sectionTable(sections: readonly Section[]): Block | undefined {
  const rows = sections.map(({ name, verdict, summary }): Cell[] => [
    TITLES[name],
    verdict === 'unmeasured'
      ? { text: 'not measured', look: 'quiet' }
      : {
          text: verdict === 'equivalent' ? 'no regression' : verdict,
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

/** The clause about the sections that have the comparison's verdict. The table has the others. */
export function sectionHeadline({ sections = [], metrics }: Comparison, verdict: Verdict): string {
  const regressions = sections.flatMap(({ regressions: found = [] }) =>
    found.map(({ headline }) => headline),
  )
  if (regressions.length > 0) return regressions.join(regressions.length > 2 ? '; ' : ', and ')
  const clause = (wanted: Section['verdict'], start: string): string | undefined => {
    const titles = sections.filter((one) => one.verdict === wanted).map(({ name }) => TITLES[name])
    const list = new Intl.ListFormat('en').format(titles).toLowerCase()
    return list === '' ? undefined : `${start} ${list}`
  }
  const improvements = metrics
    .filter((one) => one.role === 'primary' && one.verdict === 'improvement')
    .map((metric) => changeClause(metric, false))
  const clauses: Partial<Record<Section['verdict'], string | undefined>> = {
    improvement: improvements.join(', and ') || clause('improvement', 'the candidate is better in'),
    inconclusive: clause('inconclusive', 'a regression is not ruled out in'),
    equivalent: clause('equivalent', 'the candidate is no worse in'),
    unmeasured: clause('unmeasured', 'nothing was measured for'),
  }
  const ofGaps = verdict === 'inconclusive' ? clauses.unmeasured : undefined
  return clauses[verdict] ?? ofGaps ?? presentOf(Object.values(clauses))[0] ?? ''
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
