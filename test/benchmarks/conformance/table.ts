/**
 * Prints the table of docs/evidence/bugs.md from the output of `swimbench check --json`. Files for one version are
 * merged: the newest conclusive result of each case counts.
 *
 *     node test/benchmarks/conformance/table.ts FILE...
 */

import { appearanceOf, resultText } from '../../../analysis/check/report/case-text.ts'
import type { CheckResult } from '../../../analysis/check/result.ts'
import { CASE_NAMES } from '../../../analysis/conformance/guarantees.ts'
import { readCheck } from '../../../harness/check/check.ts'

const checks = await Promise.all(process.argv.slice(2).map(readCheck))
const columns = Map.groupBy(checks, ({ implementation: { name, version } }) =>
  `${name} ${version ?? ''}`.trim(),
)
const header = ['Case', ...columns.keys()]
const rows = CASE_NAMES.map((name) => [
  `\`${name}\``,
  ...[...columns.values()].map((column) => cell(column, name)),
])
for (const row of [header, header.map(() => '---'), ...rows]) console.log(`| ${row.join(' | ')} |`)

function cell(column: readonly CheckResult[], name: string): string {
  const results = column
    .toSorted((one, other) => other.startedAt.localeCompare(one.startedAt))
    .flatMap(({ cases }) => cases.filter((one) => one.name === name))
  const shown = results.find(({ result }) => result !== 'inconclusive') ?? results[0]
  if (shown === undefined) return 'not run'
  return shown.result === 'failed'
    ? `**${resultText(shown.result, shown.runs)}**`
    : appearanceOf(shown.result).mark
}
