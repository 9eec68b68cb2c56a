/** The binary search that all bisections share. Every verdict is saved before the next commit is built. */

import { join } from 'node:path'
import { stepText } from '../../analysis/bisect/bisection-document.ts'
import { decideBisection } from '../../analysis/bisect/bisection-verdict.ts'
import { conclude, halve, locationOf } from '../../analysis/bisect/conclude.ts'
import { type Look, planLooks } from '../../analysis/bisect/decide.ts'
import type { Text } from '../../analysis/documents/document.ts'
import { plural } from '../../analysis/formatting/format.ts'
import { describeRelation, relatePrograms } from '../../analysis/metrics/program-relation.ts'
import type { Bisection, BisectionCommit, BisectionStep } from '../../analysis/records/bisection.ts'
import { parseBisection } from '../../analysis/records/bisection.ts'
import { UnmeasurableError } from '../building/checkout/build-checkout.ts'
import { type CommitRange, commitsBetween } from '../building/checkout/commits.ts'
import { type Revision, resolveRevision } from '../building/checkout/revision.ts'
import { repositoryAt } from '../machine/git.ts'
import { upgradedOptions } from '../measurements/block-run-options.ts'
import type { Context } from '../measurements/experiment/engine.ts'
import { type Conditions, pinConditions } from '../measurements/experiment/storage.ts'
import { areInterchangeable } from '../measurements/sides/identical-builds.ts'
import { type Build, refuseOverwritten } from '../measurements/sides/side.ts'
import { readJson, writeStored } from '../store/json-files.ts'
import { BISECTION_FILE } from '../store/recorded-folders.ts'
import { newId } from '../store/run-id.ts'
import { findReverts } from './find-reverts.ts'

/** A verdict, the reason to stop the search, or undefined if it was interrupted. */
export type StepResult = BisectionStep | Pick<Bisection, 'outcome' | 'reason'> | undefined

/** What git knows about the commits' files, without any build. */
type CommitContents = Pick<CommitRange, 'trees'> & {
  revertsOf(sha: string): Promise<string[]>
}

/** Judges the commits of a bisection. Its methods throw `UnmeasurableError` to skip a commit, except the first, which is BAD. */
type Judge = CommitContents & {
  readonly good: Build
  build(revision: Revision): Promise<Build>
  measure(build: Build): Promise<StepResult>
  /** Further fields to save after each commit. */
  conditions?(folder: string): Promise<Partial<Bisection>>
}

/** A longer range of suspects is no result that a revert could make wrong by much. */
const SUSPECTS_READ_MAX = 4
const UNMEASURED = { blocks: 0, change: null, interval: null, confidence: null, reason: null }

/** How one kind of bisection measures a commit against GOOD. */
export type Measurer = Omit<Judge, keyof CommitContents | 'measure'> & {
  readonly bisection: Bisection
  /** What a resumed bisection must share with its start. */
  readonly pinned: Conditions
  /** Returns a function that brings the commit's runs in `folder` up to the size of a look, and judges them. */
  prepare(
    build: Build,
    folder: string,
  ): Promise<(look: Look, isLast: boolean) => Promise<StepResult>>
}

export type OpenedRange = Awaited<ReturnType<typeof openRange>> & {
  /** Set if the bisection is resumed. */
  readonly stored: Bisection | undefined
}

/**
 * Starts or resumes the bisection of a metric or a cost. Each commit gets the runs of the first look, and those of further
 * looks while it is undecided.
 */
export async function driveBisection<M extends Measurer>(
  request: Context & {
    readonly good: string
    readonly bad: string
    readonly repositoryFolder?: string | undefined
  },
  { resultsDir, resumed }: { readonly resultsDir: string; readonly resumed: string | undefined },
  open: (range: OpenedRange) => Promise<M>,
): Promise<M & { readonly folder: string }> {
  const opened = await openRange(request.repositoryFolder ?? process.cwd(), request)
  const stored = resumed ? reopened(await readBisection(resumed)) : undefined
  const measurer = await open({ ...opened, stored })
  const { bisection, pinned } = measurer
  const folder = resumed ?? join(resultsDir, bisection.id)
  await pinConditions(folder, pinned, request)
  await storeBisection(folder, bisection)
  const measure = async (build: Build): Promise<StepResult> => {
    const lookAt = await measurer.prepare(build, join(folder, build.revision.checkout.slice(0, 12)))
    for (const look of planLooks(bisection.commits.length, bisection.looks)) {
      const isLast = look.blocks === bisection.looks.at(-1)
      const step = await lookAt(look, isLast)
      if (isLast || !(step && 'verdict' in step && step.verdict === 'undecided')) return step
    }
    return undefined
  }
  await searchCommits(bisection, folder, { ...measurer, ...opened.contents, measure }, request)
  return { ...measurer, folder }
}

/** Decides the bisection as it stands, and stores it. */
export async function storeBisection(folder: string, bisection: Bisection): Promise<void> {
  Object.assign(bisection, { decision: decideBisection(bisection) })
  await writeStored(folder, BISECTION_FILE, bisection)
}

export async function readBisection(folder: string): Promise<Bisection> {
  const { bisection } = await readJson(join(folder, BISECTION_FILE), parseBisection, 'bisection')
  return { ...bisection, options: upgradedOptions(bisection.options) }
}

/** Resolves GOOD and BAD, and returns the fields that every new bisection starts with. */
export async function openRange(
  folder: string,
  ends: { readonly good: string; readonly bad: string },
) {
  const repository = await repositoryAt(folder)
  const good = await resolveRevision(repository, ends.good)
  const bad = await resolveRevision(repository, ends.bad)
  const { trees, repository: objects, ...graph } = await commitsBetween(repository, good, bad)
  const contents: CommitContents = {
    trees,
    revertsOf: (sha) => findReverts(objects, sha, bad.checkout),
  }
  const range = {
    schemaVersion: 1 as const,
    id: newId('bisect'),
    startedAt: new Date().toISOString(),
    good: { name: good.name, sha: good.checkout, subject: good.subject },
    bad: { name: bad.name, sha: bad.checkout, subject: bad.subject },
    ...graph,
    reverts: {},
    steps: [],
    ...conclude({ ...graph, steps: [] }),
  }
  return { good, range, contents }
}

/** Prepares a stored bisection for more steps. */
export function reopened({ reason: _, oldBase: __, ...search }: Bisection): Bisection {
  return { ...search, ...conclude(search) }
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
  const measured = new Map([[bisection.good.sha, judge.good]])
  while (bisection.outcome === 'interrupted' && !signal.aborted) {
    const sha = (steps.length > 0 && locationOf(bisection).next) || bisection.bad.sha
    const step = await stepAt(commitOf(bisection, sha), bisection, judge, measured).catch(
      (error: unknown) => {
        if (signal.aborted) return undefined
        if (!(error instanceof UnmeasurableError) || steps.length === 0) throw error
        const [reason = ''] = error.message.split('\n')
        return { ...UNMEASURED, sha, verdict: 'skipped' as const, reason }
      },
    )
    if (step === undefined) break
    if ('verdict' in step) steps.push(step)
    await addReverts(bisection, judge)
    Object.assign(
      bisection,
      'verdict' in step ? conclude(bisection) : step,
      await judge.conditions?.(folder),
    )
    await storeBisection(folder, bisection)
    if (!('verdict' in step)) break
    observer.note(stepLine(step, bisection))
  }
  if (bisection.outcome === 'interrupted') {
    observer.note(`Interrupted. To continue, run swimbench bisect --resume ${id}`)
  }
}

/** Once the halving has ended, looks for commits that may have undone the change of its suspects. */
async function addReverts(bisection: Bisection, { revertsOf }: Judge): Promise<void> {
  const { reverts, steps } = bisection
  if (reverts === undefined || steps[0]?.verdict !== 'bad') return
  const { next, suspects } = halve(bisection)
  if (next !== undefined) return
  for (const sha of suspects.slice(-SUSPECTS_READ_MAX)) reverts[sha] ??= await revertsOf(sha)
}

/** `measured` has the builds that this process has measured, and gets the commit's if it is another program. */
async function stepAt(
  commit: BisectionCommit,
  bisection: Bisection,
  judge: Judge,
  measured: Map<string, Build>,
): Promise<StepResult> {
  const { sha } = commit
  const { good, steps } = bisection
  const ofGood = { ...UNMEASURED, sha: good.sha, verdict: 'good' as const }
  const judged: BisectionStep[] = [ofGood, ...steps]
  const twin = judged.find((one) => judge.trees.get(one.sha) === judge.trees.get(sha))
  if (twin) return { ...twin, sha, sameAs: twin.sameAs ?? twin.sha, blocks: 0 }
  const build = await judge.build(revisionOf(commit))
  await refuseOverwritten([judge.good, build])
  const [before, after] = [judge.good.executed, build.executed]
  if (before && after)
    bisection.programs = { ...bisection.programs, [good.sha]: before, [sha]: after }
  const { message, advice } = describeRelation(relatePrograms(before, after)) ?? {}
  if (!advice) {
    for (const same of judged) {
      const base = measured.get(same.sha)
      if (base && (await areInterchangeable({ base, candidate: build })))
        return { ...same, sha, sameAs: same.sha, blocks: 0 }
    }
    measured.set(sha, build)
    return await judge.measure(build)
  }
  // The commit's code would not run, so it would look good whatever it does.
  if (steps.length > 0) throw new UnmeasurableError(`${message}`)
  return { outcome: 'undecided', reason: `${sha.slice(0, 8)}: ${message}. ${advice.slice(0, -1)}` }
}

export function commitOf({ commits, bases = [], good }: Bisection, sha: string): BisectionCommit {
  return [...commits, ...bases].find((commit) => commit.sha === sha) ?? good
}

export function revisionOf({ sha, subject }: BisectionCommit): Revision {
  return { name: sha.slice(0, 8), commit: { sha, dirty: false, ref: null }, checkout: sha, subject }
}

function stepLine(step: BisectionStep, bisection: Bisection): Text {
  const subject = commitOf(bisection, step.sha).subject
  const isOpen = bisection.outcome === 'interrupted' && step === bisection.steps.at(-1)
  const remainingText = isOpen
    ? `; about ${plural(locationOf(bisection).stepsLeft, 'commit')} to go`
    : ''
  const name = { text: `${step.sha.slice(0, 8)} ${subject}`, look: 'strong' } as const
  return [name, ': ', ...[stepText(step, bisection.unit)].flat(), remainingText]
}
