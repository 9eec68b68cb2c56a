/** Formats the checks of `doctor` for the terminal. */
import type { DoctorCheck } from '../../machine/doctor/doctor-check.ts'
import type { Paint, PaintFormat } from './paint.ts'
import { paintLines, paintText } from './paint-text.ts'
import { widthOf, wrapAdvice } from './text.ts'

const MARKS: Record<
  DoctorCheck['status'],
  { readonly text: string; readonly format: PaintFormat }
> = {
  ok: { text: 'ok     ', format: 'green' },
  warn: { text: 'warn   ', format: 'yellow' },
  missing: { text: 'missing', format: 'red' },
}

const GAP = '  '

type Layout = { readonly columns: number; readonly paint: Paint }

/** Shows only the problems of each host. Hosts with the same problems are listed together. */
export function hostsReport(
  hosts: ReadonlyMap<string, readonly DoctorCheck[]>,
  layout: Layout,
): string {
  const problemsOf = (checks: readonly DoctorCheck[]) =>
    checks.filter(({ status }) => status !== 'ok')
  const groups = Map.groupBy(hosts, ([, checks]) => JSON.stringify(problemsOf(checks)))
  return [...groups.values()]
    .map((group) => {
      const names = paintText(group.map(([name]) => name).join(', '), layout.paint)
      const problems = problemsOf(group[0]?.[1] ?? [])
      const head = layout.paint('bold', names)
      return problems.length === 0
        ? `${head}  all checks passed`
        : `${head}\n${doctorReport(problems, layout)}`
    })
    .join('\n\n')
}

/** One line per check, its advice below it. Checks that share the last one's advice leave it to that one. */
export function doctorReport(checks: readonly DoctorCheck[], layout: Layout): string {
  const { columns, paint } = layout
  const nameWidth = Math.max(...checks.map((one) => widthOf(one.name)))
  const indent = ' '.repeat(MARKS.ok.text.length + GAP.length)
  const last = checks.at(-1)
  return checks
    .flatMap(({ status, name, detail, advice }, at) => {
      const mark = MARKS[status]
      const head = `${paint(mark.format, mark.text)}${GAP}${name.padEnd(nameWidth)}${GAP}`
      const lines = wrapAdvice(paintLines(detail, paint), columns, head, ' '.repeat(widthOf(head)))
      if (advice === null || (advice === last?.advice && at < checks.length - 1)) return lines
      const adviceLines = wrapAdvice(
        paintLines(`→ ${advice}`, paint),
        columns,
        indent,
        `${indent}  `,
      )
      return [...lines, ...adviceLines.map((text) => paint('dim', text))]
    })
    .join('\n')
}
