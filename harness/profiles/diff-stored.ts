/** Compares two stored profiles, with one page for each kind of profile that both have. */

import { join } from 'node:path'
import type { Document } from '../../analysis/documents/document.ts'
import { profileDiffDocument } from '../../analysis/profiles/report/profile-diff-document.ts'
import { diffProfiles, type ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { showsAllThreads } from '../../analysis/stacks/hottest.ts'
import { mergeThreads } from '../../analysis/stacks/merge-profiles.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import { refuse } from '../machine/option.ts'
import { exportFile } from '../pages/export-file.ts'
import { refuseInputAsOutput } from '../pages/refuse-outputs.ts'
import { markdownOf, pageOf } from '../pages/write-report.ts'
import { comparisonFolder } from '../store/comparison-folder.ts'
import { readProfiles, type StoredProfiles } from './stored-profile.ts'

export type DiffedProfiles = {
  readonly diffs: readonly ProfileDiff[]
  /** For each diff of memory by shares, the same diff in bytes. Reports show this one; scripts rely on the shares. */
  readonly inBytes: readonly (ProfileDiff | undefined)[]
  /** The report of each diff. */
  readonly documents: readonly Document[]
  /** The written files: one HTML page for each diff, followed by the same diffs as Markdown. */
  readonly files: readonly string[]
}

export async function diffStored(
  before: string,
  after: string,
  options: {
    readonly resultsDir: string
    readonly tracesDir: string
    /** The output folder. Default: a new folder among the comparisons. */
    readonly to?: string | undefined
    /** Compare time per second of capture, instead of shares of the total. */
    readonly isPerSecond: boolean
  },
): Promise<DiffedProfiles> {
  const [a, b] = await Promise.all([readProfiles(before, options), readProfiles(after, options)])
  if (options.isPerSecond && a.members && b.members && a.members !== b.members) {
    refuse(
      `cannot compare time per second between ${a.members} and ${b.members} members`,
      'Record both profiles with the same --nodes, or omit --per-second.',
    )
  }
  const title = `${a.name} → ${b.name}`
  const hasMemoryCapture = a.isMemoryCapture || b.isMemoryCapture
  const compared = a.profiles.flatMap((profileBefore) => {
    const profileAfter = b.profiles.find(({ kind }) => kind === profileBefore.kind)
    if (profileAfter === undefined) return []
    // Views of one moment are compared by size, because a leak makes every other share shrink. In the JSON, two
    // heap files keep their released measure.
    const isMoment =
      profileBefore.kind === 'goroutines' || (profileBefore.kind === 'heap' && hasMemoryCapture)
    const lacksSizes = [profileBefore, profileAfter].some(({ unit }) => unit === 'unknown')
    const ofMoment = lacksSizes ? 'share' : 'work'
    const measure = isMoment ? ofMoment : options.isPerSecond ? 'second' : 'share'
    const pair = withMatchingThreads(profileBefore, profileAfter)
    const diffBy = (by: ProfileDiff['measure']): ProfileDiff => {
      const result = diffProfiles(...pair, { title, measure: by })
      return result.ok ? result.diff : refuse(`cannot compare the profiles: ${result.problem}`)
    }
    const needsBytes = measure === 'share' && pair.every(({ unit }) => unit === 'bytes')
    return { diff: diffBy(measure), inBytes: needsBytes ? diffBy(byteMeasure(...pair)) : undefined }
  })
  const diffs = compared.map(({ diff }) => diff)
  if (diffs.length === 0) {
    refuse(
      `cannot compare ${a.name} (${kindsOf(a)}) with ${b.name} (${kindsOf(b)})`,
      'Record both profiles with the same backend, or pass pprof files of the same type.',
    )
  }
  const inputs = [before, after]
  const to = options.to ?? (await comparisonFolder(options.resultsDir, [a.name, b.name], inputs))
  const pages: string[] = []
  const markdownFiles: string[] = []
  const documents = compared.map(({ diff, inBytes }) =>
    profileDiffDocument(inBytes ?? diff, [], a.record && b.record && [a.record, b.record]),
  )
  for (const [index, document] of documents.entries()) {
    const name = index === 0 ? 'flamegraph-diff' : `flamegraph-diff-${diffs[index]?.kind}`
    for (const file of [`${name}.html`, `${name}.md`])
      await refuseInputAsOutput('--to', join(to, file), inputs)
    await exportFile(to, `${name}.html`, pageOf(document))
    await exportFile(to, `${name}.md`, markdownOf(document))
    pages.push(join(to, `${name}.html`))
    markdownFiles.push(join(to, `${name}.md`))
  }
  const inBytes = compared.map((one) => one.inBytes)
  return { diffs, inBytes, documents, files: [...pages, ...markdownFiles] }
}

/** Allocations add up over time, so those of known periods are compared as rates. */
function byteMeasure(before: Profile, after: Profile): ProfileDiff['measure'] {
  return before.kind === 'allocations' && before.durationS && after.durationS ? 'second' : 'work'
}

/** Threads are matched by name, but the only thread of a .cpuprofile is named after its file. */
function withMatchingThreads(before: Profile, after: Profile): [Profile, Profile] {
  if (showsAllThreads(before) || showsAllThreads(after))
    return [mergeThreads(before), mergeThreads(after)]
  const [firstThread, ...otherThreads] = after.threads
  if (firstThread === undefined || otherThreads.length > 0 || before.threads.length !== 1)
    return [before, after]
  return [
    { ...before, threads: before.threads.map((thread) => ({ ...thread, name: firstThread.name })) },
    after,
  ]
}

function kindsOf({ profiles }: StoredProfiles): string {
  return profiles
    .map(({ kind }) => (kind === 'wall' || kind.endsWith('cpu') ? `${kind} time` : kind))
    .join(' and ')
}
