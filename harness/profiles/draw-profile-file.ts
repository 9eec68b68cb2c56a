/** `swimbench flamegraph FILE`: draws a saved profile and converts it for other viewers. */

import { join } from 'node:path'
import type { Document } from '../../analysis/documents/document.ts'
import { viewOf } from '../../analysis/profiles/metrics/report-profiles.ts'
import { profileDiffDocument } from '../../analysis/profiles/report/profile-diff-document.ts'
import { profileBlocks } from '../../analysis/profiles/report/profile-document.ts'
import type { ProfileView } from '../../analysis/records/profile-report.ts'
import { diffProfiles, type ProfileDiff } from '../../analysis/stacks/diff-profiles.ts'
import { mergeThreadPools } from '../../analysis/stacks/merge-profiles.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import { inputName } from '../capture/input-file.ts'
import { refuse } from '../machine/option.ts'
import { writeBesideRecord } from '../pages/export-file.ts'
import { markdownOf, writePage } from '../pages/write-report.ts'
import { comparisonFolder } from '../store/comparison-folder.ts'
import { readProfileOrDiff } from './profile-file.ts'
import { writeProfile } from './write-profile.ts'

type DrawnProfile = {
  readonly document: Document
  readonly views: readonly ProfileView[]
  /** Only for differential folded stacks. `views` then describes the profile after the change. */
  readonly diff: ProfileDiff | undefined
  readonly folder: string
}

export async function drawProfileFile(path: string, resultsDir: string): Promise<DrawnProfile> {
  const name = inputName(path)
  const { profiles, baseline } = await readProfileOrDiff(path)
  const merged = profiles.map(mergeThreadPools)
  const views = merged.map(viewOf)
  const diff = baseline && profiles[0] && diffOf(name, baseline, profiles[0])
  const document: Document = diff
    ? profileDiffDocument(diff, views[0]?.problems)
    : {
        command: 'flamegraph',
        title: `Profile in ${name}`,
        about: [],
        blocks: profileBlocks({ views }, merged),
      }
  const folder = await comparisonFolder(resultsDir, [name], [path])
  await writePage(join(folder, 'flamegraph.html'), document)
  await writeBesideRecord(folder, 'flamegraph.md', markdownOf(document))
  await writeProfile(folder, name, { profiles, raw: [] })
  return { document, views, diff, folder }
}

function diffOf(name: string, before: Profile, after: Profile): ProfileDiff {
  const result = diffProfiles(
    { ...before, title: 'first count' },
    { ...after, title: 'second count' },
    { title: `Changes in ${name}` },
  )
  return result.ok ? result.diff : refuse(`cannot compare the counts in ${name}: ${result.problem}`)
}
