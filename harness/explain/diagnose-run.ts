/** Diagnoses a stored run from its tables and its members' logs. */
import { join } from 'node:path'
import type { Diagnosis } from '../../analysis/explain/diagnose.ts'
import { diagnoseStory } from '../../analysis/explain/stored-runs/diagnose-story.ts'
import { MemberOutput } from '../../analysis/explain/stored-runs/member-output.ts'
import { type Story, storyOfRun } from '../../analysis/explain/stored-runs/story.ts'
import type { Fault } from '../../analysis/records/fault.ts'
import { UserError } from '../machine/errors.ts'
import { isRegular, linesIn } from '../machine/files/read.ts'
import { readAccusers, readEvidence, readRunData, readUnanswered } from '../store/read-run.ts'
import { resolveRun } from '../store/store.ts'

type DiagnosedRun = {
  readonly diagnosis: Diagnosis
  readonly label: string
  readonly details: Story
  readonly faults: readonly Fault[]
}

export async function diagnoseRun(name: string, resultsDir: string): Promise<DiagnosedRun> {
  const { id, folder, record } = await resolveRun(name, resultsDir)
  const { probes, views, problems } = await readRunData(folder)
  if (views.length === 0 && record.falsePositives.suspicions !== 0) {
    const { commandOfRun } = await import('../sweep/survey-store.ts')
    throw new UserError(`the run ${id} has no stored membership changes`, {
      suggestion:
        record.world === 'simulated'
          ? `Repeat it to store them: ${await commandOfRun(folder, record)}`
          : problems.join('; '),
    })
  }
  const [unanswered, accusers, evidence] = await Promise.all([
    readUnanswered(folder),
    readAccusers(folder),
    readEvidence(folder),
  ])
  const tables = {
    probes,
    changes: views,
    unanswered: unanswered.rows,
    accusers: accusers.rows,
    evidence: evidence.rows,
  }
  const failure = record.outcome === 'failed' ? ['the run failed, so its data is incomplete'] : []
  const recordedStory = storyOfRun(record, tables)
  const tableProblems = [unanswered, accusers, evidence].flatMap((table) => table.problems)
  const doubts = [...recordedStory.doubts, ...failure, ...problems, ...tableProblems]
  const story = { ...recordedStory, doubts }
  const output = new MemberOutput(record)
  const events = join(folder, '..', '..', 'traces', id, 'events.jsonl')
  if (isRegular(events)) for await (const line of linesIn(events)) output.push(line)
  return {
    diagnosis: diagnoseStory(story, output.end(views)),
    label: id,
    details: story,
    faults: record.faults,
  }
}
