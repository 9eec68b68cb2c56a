/** Diagnoses collected runs as `swimbench explain --json` does, and prints the mistakes, the confusion table and the totals. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { explainInputs } from '../../../harness/explain/explain-inputs.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { printTable } from '../rtt/targets.ts'
import { FILES, logPaths, type Truth } from './collect.ts'
import { scoreExcerpts } from './excerpts.ts'
import { FAULTS } from './faults.ts'
import { type Answer, HEALTHY_OUTCOMES, type Judgement, judge, OUTCOMES } from './judge.ts'
import { nameOf } from './plan.ts'

const VIEWS = ['all logs', 'three logs', 'one log', 'one capture'] as const
type View = (typeof VIEWS)[number]

export async function score(folders: readonly string[]): Promise<void> {
  const results: (Judgement & { view: View })[] = []
  const runs = await Promise.all(
    folders.map(async (folder) => {
      const truth = JSON.parse(await readFile(join(folder, FILES.truth), 'utf8')) as Truth
      return { folder, truth }
    }),
  )
  for (const { folder, truth } of runs) {
    const keys = truth.isEncrypted
      ? [Buffer.from(await readFile(join(folder, FILES.key), 'utf8'), 'base64')]
      : []
    for (const view of VIEWS) {
      const answer = await explain(inputsOf(view, truth, folder), keys)
      const judgement = judge(truth.faults, answer, view.startsWith('one'), truth.zones)
      results.push({ ...judgement, view })
      if (['right cause', 'healthy'].includes(judgement.outcome)) continue
      console.error(`${judgement.outcome}, ${view}: ${describe(truth, answer)}`)
    }
  }
  const byView = VIEWS.map((view) => results.filter((result) => result.view === view))
  const print = (
    title: string,
    rows: readonly string[],
    cell: (row: string, judged: Judgement[]) => string,
  ): void =>
    printTable(
      [title, ...VIEWS].map((header) => ({ header, align: 'left' })),
      rows.map((row) => [row, ...byView.map((judged) => cell(row, judged))]),
    )
  print(
    'planted fault',
    [...Object.keys(FAULTS), 'none'].filter((fault) => diagnosesOf(fault, results) !== ''),
    diagnosesOf,
  )
  for (const hasFault of [true, false]) {
    const count = results.filter((one) => one.hasFault === hasFault).length / VIEWS.length
    print(
      `${count} runs ${hasFault ? 'with' : 'without'} a fault`,
      hasFault ? OUTCOMES : HEALTHY_OUTCOMES,
      (row, judged) =>
        String(judged.filter((one) => one.hasFault === hasFault && one.outcome === row).length),
    )
  }
  await scoreExcerpts(runs, (path) => explain([path], []))
}

function inputsOf(view: View, truth: Truth, folder: string): string[] {
  if (view === 'all logs') return logPaths(folder, truth.size)
  if (view === 'three logs') {
    const involved = truth.faults.flatMap(({ victim, group = [] }) => [victim, ...group])
    const others = logPaths(folder, truth.size).filter(
      (_, index) => ![truth.observer, ...involved].includes(index + 1),
    )
    return [...inputsOf('one log', truth, folder), ...others.slice(0, 2)]
  }
  if (view === 'one log') return [join(folder, `${nameOf(truth.observer)}.log`)]
  return [join(folder, FILES.capture)]
}

function explain(inputs: readonly string[], keys: readonly Buffer[]): Promise<Answer> {
  return explainInputs(inputs, { keys }).catch((error: unknown) => {
    if (error instanceof UserError) return { status: 'refused', findings: [] }
    throw error
  })
}

/** For example `down 3, unreachable 1`. */
function diagnosesOf(fault: string, judged: readonly Judgement[]): string {
  const entries = judged.flatMap((one) => one.entries).filter(({ planted }) => planted === fault)
  return [...Map.groupBy(entries, ({ diagnosed }) => diagnosed)]
    .sort(([a, ofA], [b, ofB]) => ofB.length - ofA.length || a.localeCompare(b))
    .map(([diagnosed, { length }]) => `${diagnosed} ${length}`)
    .join(', ')
}

function describe({ id, product, size, observer, faults }: Truth, answer: Answer): string {
  const planted = faults.map(({ name, victim }) => `${name} ${nameOf(victim)}`).join(' + ')
  const found = answer.findings
    .map(({ cause, member, isCertain }) => `${cause}${isCertain ? '' : '?'} ${member ?? 'cluster'}`)
    .join(', ')
  const run = `${id} (${size} × ${product}, observer ${nameOf(observer)})`
  return `${run} ${planted || 'no fault'} → ${found || answer.status}`
}
