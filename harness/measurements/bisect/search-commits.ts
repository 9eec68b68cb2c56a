/** The binary search that all bisections share. Every verdict is saved before the next commit is built. */

import { plural } from '../../../analysis/formatting/format.ts'
import type {
  Bisection,
  BisectionCommit,
  BisectionStep,
} from '../../../analysis/records/bisection.ts'
import { stepText } from '../../../analysis/reports/bisection-document.ts'
import type { Text } from '../../../analysis/reports/document.ts'
import { conclude, standingOf } from '../../../analysis/searches/bisection/conclude.ts'
import type { Context } from '../../experiment/engine.ts'
import { writeStored } from '../../records/store/json-files.ts'
import { BISECTION_FILE } from '../../records/store/recorded-folders.ts'
import { newId } from '../../records/store/run-id.ts'
import { UnmeasurableError } from '../building/build-checkout.ts'
import { commitsBetween } from '../building/commits.ts'
import { type Revision, repositoryAt, resolveRevision } from '../building/revision.ts'

/** A verdict, the reason to stop the search, or undefined if it was interrupted. */
export type StepResult = BisectionStep | Pick<Bisection, 'outcome' | 'reason'> | undefined

type Judge = {
  /** Throws `UnmeasurableError` to skip the commit. The first commit is BAD, which cannot be skipped. */
  measure(revision: Revision): Promise<StepResult>
  /** Further fields to save after each commit. */
  conditions?(): Promise<Partial<Bisection>>
}

/** Resolves GOOD and BAD, and returns the fields that every new bisection starts with. */
export async function openRange(
  folder: string,
  ends: { readonly good: string; readonly bad: string },
) {
  const repository = await repositoryAt(folder)
  const good = await resolveRevision(repository, ends.good)
  const bad = await resolveRevision(repository, ends.bad)
  const commits = await commitsBetween(repository, good, bad)
  const range = {
    schemaVersion: 1 as const,
    id: newId('bisect'),
    startedAt: new Date().toISOString(),
    good: { name: good.name, sha: good.checkout, subject: good.subject },
    bad: { name: bad.name, sha: bad.checkout, subject: bad.subject },
    commits,
    steps: [],
    ...conclude({ commits, steps: [] }),
  }
  return { good, range }
}

/** Adds steps to `bisection` until it has an outcome or is interrupted. */
export async function searchCommits(
  bisection: Bisection,
  folder: string,
  judge: Judge,
  { signal, observer }: Context,
): Promise<void> {
  const { commits, steps, looks, seed, id } = bisection
  for (const step of steps) observer.note(stepLine(step, bisection))
  const expectedSteps = 1 + Math.ceil(Math.log2(commits.length))
  observer.note(
    `Bisecting ${plural(commits.length, 'commit')} in about ${plural(expectedSteps, 'step')} of ${looks[0]} to ${looks.at(-1)} ${bisection.case ? 'runs' : 'blocks'}; seed ${seed}; ${id}`,
  )
  while (
    steps.length === 0 ||
    (steps[0]?.verdict === 'bad' && bisection.outcome === 'interrupted')
  ) {
    const next = steps.length === 0 ? commits.length : standingOf(bisection).next
    const commit = commits[(next ?? 0) - 1]
    if (commit === undefined || signal.aborted) break
    const { sha } = commit
    const step = await judge.measure(revisionOf(commit)).catch((error: unknown) => {
      if (signal.aborted) return undefined
      if (!(error instanceof UnmeasurableError) || steps.length === 0) throw error
      const unknown = { change: null, interval: null, confidence: null }
      const [reason = ''] = error.message.split('\n')
      return { sha, verdict: 'skipped' as const, blocks: 0, ...unknown, reason }
    })
    if (step === undefined) break
    if ('verdict' in step) steps.push(step)
    Object.assign(
      bisection,
      'verdict' in step ? conclude(bisection) : step,
      await judge.conditions?.(),
    )
    await writeStored(folder, BISECTION_FILE, bisection)
    if (!('verdict' in step)) break
    observer.note(stepLine(step, bisection))
  }
  if (bisection.outcome === 'interrupted') {
    observer.note(`Interrupted. To continue, run swimbench bisect --resume ${id}`)
  }
}

export function revisionOf({ sha, subject }: BisectionCommit): Revision {
  return { name: sha.slice(0, 8), commit: { sha, dirty: false, ref: null }, checkout: sha, subject }
}

function stepLine(step: BisectionStep, bisection: Bisection): Text {
  const subject = bisection.commits.find(({ sha }) => sha === step.sha)?.subject ?? ''
  const isOpen = bisection.outcome === 'interrupted' && step === bisection.steps.at(-1)
  const remainingText = isOpen ? `; ${plural(standingOf(bisection).stepsLeft, 'commit')} to go` : ''
  const name = { text: `${step.sha.slice(0, 8)} ${subject}`, look: 'strong' } as const
  return [name, ': ', ...[stepText(step)].flat(), remainingText]
}
