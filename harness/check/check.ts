/** One check, from its plan to `results/<id>/`: a run per case, timeline pages, `check.json` and the report. */
import { join, relative } from 'node:path'
import type { CaseResult, CheckResult } from '../../analysis/conformance/result.ts'
import { checkDocument } from '../../analysis/reports/check/check-document.ts'
import { timelineDocument } from '../../analysis/reports/check/timeline-document.ts'
import { withFiles } from '../../analysis/reports/document.ts'
import { writeWhole } from '../machine/files/write.ts'
import { CHECK_FILE } from '../records/store/recorded-folders.ts'
import { newId } from '../records/store/run-id.ts'
import { abandonRun, createRun, type RunFolders } from '../records/store/store.ts'
import { writePage } from '../records/write-page.ts'
import { CASES } from './cases/registry.ts'
import { type CaseRuns, type CheckObserver, type CheckPlan, runCases } from './run-cases.ts'

export type WrittenCheck = { readonly result: CheckResult; readonly page: string }

/** `command` is the shell command for this plan, without its cases and seed. */
export async function performCheck(
  plan: CheckPlan,
  command: string,
  observer: CheckObserver,
): Promise<WrittenCheck> {
  const { seed, signal, program, resultsDir, tracesDir } = plan.run
  const startedAt = new Date()
  const folders = await createRun(newId('check', startedAt, Math.random), resultsDir, tracesDir)
  const run = { ...plan.run, resultsDir: folders.results, tracesDir: folders.traces }
  const judged = await runCases({ ...plan, run }, observer).catch(async (error: unknown) => {
    await abandonRun(folders)
    throw error
  })
  // Rendering blocks the event loop, so it waits until no cluster is running.
  const cases: CaseResult[] = []
  for (const one of judged) {
    cases.push(await writeCase(one, folders, `${command} --case ${one.name} --seed ${seed}`))
  }
  const [reported] = judged.flatMap(({ runs }) => runs[0].record?.implementation ?? [])
  const result: CheckResult = {
    id: folders.id,
    startedAt: startedAt.toISOString(),
    durationS: (Date.now() - startedAt.getTime()) / 1000,
    interrupted: signal.aborted,
    implementation: {
      name: reported?.name ?? program?.name ?? 'swimbench',
      version: reported?.version ?? null,
    },
    command,
    seed,
    limits: plan.limits,
    cases,
  }
  await writeWhole(folders.results, CHECK_FILE, `${JSON.stringify(result, null, 2)}\n`)
  const page = join(folders.results, 'report.html')
  await writePage(
    page,
    checkDocument(result, (path) => relative(folders.results, path)),
  )
  return { result, page }
}

async function writeCase(
  { name, runs }: CaseRuns,
  folders: RunFolders,
  repeat: string,
): Promise<CaseResult> {
  const [{ record, ...judgement }] = runs
  const result: CaseResult = {
    name,
    summary: CASES[name].summary,
    ...judgement,
    runs: runs.map((run) => ({
      result: run.result,
      reason: run.reason,
      folder: run.record === undefined ? null : join(folders.results, run.record.id),
    })),
    durationS: record?.durationS ?? 0,
    timeline: null,
    repeat,
  }
  if (record === undefined || result.reason === null || result.reason === 'interrupted')
    return result
  const folder = join(folders.results, record.id)
  const timeline = join(folder, 'timeline.html')
  const files = [
    {
      label: "Members' output",
      path: relative(folder, join(folders.traces, record.id, 'events.jsonl')),
    },
    { label: 'Run record', path: 'record.json' },
  ]
  await writePage(timeline, withFiles(timelineDocument(result, record), files))
  return { ...result, timeline }
}
