/** Scores `explain` on ten lines of a log, as people paste them into a bug report. */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { printTable } from '../rtt/targets.ts'
import type { Truth } from './collect.ts'
import { FAULTS } from './faults.ts'
import { type Answer, EXCERPT_OUTCOMES, judgeExcerpt } from './judge.ts'
import { nameOf } from './plan.ts'

const LINES = 10
const LINES_BEFORE = 4
const COMPLAINT = /\[(?:WARN|ERR|ERROR)\]|level=(?:warn|error)|\bfailed\b|MemberFailed/i
const TIMESTAMP = /(\d{4})[/-](\d\d)[/-](\d\d)[ T](\d\d:\d\d:\d\d)/
const WRITERS = ['a healthy member', 'the faulty member'] as const

/**
 * Ten consecutive lines around one complaint that was logged after the fault began. `key` selects the complaint, with
 * the same chance for each. Undefined if the log has none.
 */
export function excerptOf(log: string, plantedAt: string, key: string): string | undefined {
  const lines = log.split('\n').filter((line) => line.trim() !== '')
  const complaints = lines.flatMap((line, index) => {
    const [, year, month, day, time] = TIMESTAMP.exec(line) ?? []
    const isAfter =
      time !== undefined && `${year}-${month}-${day}T${time}` >= plantedAt.slice(0, 19)
    return isAfter && COMPLAINT.test(line) ? [index] : []
  })
  const chosen = complaints[crc32(key) % complaints.length]
  if (chosen === undefined) return undefined
  const first = Math.max(0, Math.min(chosen - LINES_BEFORE, lines.length - LINES))
  return `${lines.slice(first, first + LINES).join('\n')}\n`
}

/** Each run with one fault and true clocks gives an excerpt of the observer's log, and one of the faulty member's. */
export async function scoreExcerpts(
  runs: readonly { readonly folder: string; readonly truth: Truth }[],
  explain: (path: string) => Promise<Answer>,
): Promise<void> {
  await using scratch = await temporaryFolder()
  const path = join(scratch.path, 'excerpt.log')
  const results: (ReturnType<typeof judgeExcerpt> & { writer: string })[] = []
  for (const { folder, truth } of runs) {
    const [fault, second] = truth.faults.filter(({ name }) => FAULTS[name].causes.length > 0)
    if (fault === undefined || second !== undefined || truth.clocksS !== undefined) continue
    for (const [index, member] of [truth.observer, fault.group?.[0] ?? fault.victim].entries()) {
      const log = await readFile(join(folder, `${nameOf(member)}.log`), 'utf8')
      const excerpt = excerptOf(log, fault.plantedAt, `${truth.id} ${member}`)
      if (excerpt === undefined) continue
      await writeFile(path, excerpt)
      const answer = await explain(path)
      const result = judgeExcerpt(fault, answer, truth.zones)
      results.push({ ...result, writer: WRITERS[index] as string })
      if (result.outcome === 'the finding' || result.outcome === 'a candidate') continue
      const [first] = answer.findings
      const found = first ? `${first.cause} ${first.candidates ?? ''}` : answer.status
      console.error(
        `${result.outcome}, excerpt: ${truth.id} ${nameOf(member)} ${fault.name} → ${found}`,
      )
    }
  }
  const counts = (isCounted: (result: (typeof results)[number]) => boolean): string[] =>
    WRITERS.map(
      (writer) => `${results.filter((one) => one.writer === writer && isCounted(one)).length}`,
    )
  printTable(
    [`${results.length} excerpts, written by`, ...WRITERS].map((header) => ({
      header,
      align: 'left',
    })),
    [
      ...EXCERPT_OUTCOMES.map((row) => [row, ...counts(({ outcome }) => outcome === row)]),
      ['(confirmed finding about a healthy member)', ...counts((one) => one.blamesInnocent)],
    ],
  )
}
