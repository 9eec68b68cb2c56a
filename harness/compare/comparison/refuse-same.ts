/** Refuses to compare something with itself: a page of zeros would look like an answer. */
import { UserError } from '../../machine/errors.ts'
import { type Revision, WORKING_TREE } from '../building/revision.ts'
import type { NamedSide, RecordedSide } from './named-side.ts'

/** Two names of one commit, or of the same runs. */
export function refuseSame(base: NamedSide, candidate: NamedSide): void {
  if (base.kind === 'samples' || candidate.kind === 'samples') return
  if (base.revision !== undefined && candidate.revision !== undefined) {
    refuseSameCommit(base.revision, candidate.revision)
  }
  const [one, other] = [base, candidate].map(foldersOf)
  if (one !== '' && one === other) {
    const what = base.runs.length === 1 ? `run ${base.runs[0]?.id}` : 'the same runs'
    throw nothingToCompare(`${base.label} and ${candidate.label} are both ${what}`)
  }
}

export function refuseSameCommit(base: Revision, candidate: Revision): void {
  if (base.checkout !== candidate.checkout) return
  const [one, other] = [base, candidate].map(({ name }) =>
    name === WORKING_TREE ? 'the working tree' : name,
  )
  throw nothingToCompare(
    `${one} and ${other} are both ${base.commit?.sha.slice(0, 8) ?? base.checkout}`,
  )
}

function foldersOf({ runs }: RecordedSide): string {
  return runs
    .map(({ folder }) => folder)
    .sort()
    .join('\n')
}

function nothingToCompare(message: string): UserError {
  return new UserError(`${message}: there is nothing to compare`, {
    suggestion:
      'Name an older commit, such as HEAD~1. To measure the noise floor, use `swimbench compare HEAD --aa`.',
  })
}
