/** Builds a base and its candidate, so that they differ only by their commits. */
import { UserError } from '../../machine/errors.ts'
import type { SettingsRequest } from '../../subjects/settings.ts'
import type { SideName } from '../side-names.ts'
import type { Revision } from './revision.ts'
import { type Build, buildSide, refuseOverwritten, type SideOptions } from './side.ts'
import { changedInputOf } from './surroundings.ts'

type PairOptions = SideOptions & {
  /** The runs start their first member as it is started after a build: on this machine, and without peers. */
  readonly startsAlone: boolean
}

/** Once the base has let the whole deadline pass, nothing can be timed. The candidate only has to show whether it fixes that. */
const SECOND_DEADLINE_MS = 10_000

export async function buildPair(
  folder: string,
  revisions: Readonly<Record<SideName, Revision>>,
  options: PairOptions,
  settings: SettingsRequest | undefined,
  mayRepeat = true,
): Promise<Record<SideName, Build>> {
  const isCommit = revisions.candidate.commit !== null
  const ofBase = isCommit ? { ...options, candidate: revisions.candidate } : options
  const base = await buildSide(folder, revisions.base, ofBase, settings)
  const isBaseMute = options.startsAlone && base.neverReady !== undefined
  const ofCandidate = isBaseMute ? { ...options, readyDeadlineMs: SECOND_DEADLINE_MS } : options
  const candidate = await buildSide(folder, revisions.candidate, ofCandidate, settings)
  // A cluster starts its other members when the first is ready, so every run would wait in vain as well.
  if (isBaseMute && candidate.neverReady !== undefined) {
    const { message, suggestion } = base.neverReady
    throw new UserError(`no member of either side became ready: ${message}`, { suggestion })
  }
  // The candidate's build may have updated something that the base was built from, such as a snapshot in Maven's repository.
  if (mayRepeat && (await changedInputOf(base.executed)) !== undefined)
    return await buildPair(folder, revisions, options, settings, false)
  await refuseOverwritten([base, candidate])
  return { base, candidate }
}
