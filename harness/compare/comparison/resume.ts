/** Completes a request to resume a comparison from its stored plan, so that `--resume` needs no other argument. */

import { DEFAULT_MARGIN } from '../../../analysis/figures/comparison/judge.ts'
import { UserError } from '../../machine/errors.ts'
import { refuseMasked } from '../../records/store/masked-plan.ts'
import { type BlockSet, settingsKey } from '../blocks/block-set.ts'
import { storedPlan } from '../blocks/measure-blocks.ts'
import type { SettingsFor } from '../building/side.ts'
import type { FindRequest } from './find-sides.ts'
import type { JudgeOptions } from './judge-sides.ts'

/** `base` may be left out when a comparison is resumed. */
export type CompareRequest = Omit<FindRequest, 'base'> & { readonly base: string | undefined }

/** Sides and measurement options that the request names are kept, and later checked against the plan. */
export async function withStoredPlan(
  request: CompareRequest,
  judging: JudgeOptions,
): Promise<{ readonly request: FindRequest; readonly judging: JudgeOptions }> {
  const { base, resumeFrom, runOptions, isParticular } = request
  if (resumeFrom === undefined) {
    if (base === undefined) throw new UserError('compare needs a base', { exitCode: 2 })
    return { request: { ...request, base }, judging }
  }
  const { set } = await storedPlan(resumeFrom, runOptions.resultsDir)
  if (base === undefined) refuseMasked(set.id, [set.base.name, set.candidate.name])
  if (isParticular !== true) refuseMasked(set.id, set.options)
  const { criteria = judging } = set
  return {
    request: {
      ...request,
      ...(base === undefined ? storedSides(set) : { base }),
      ...(isParticular !== true && {
        blocks: set.planned,
        runOptions: {
          ...runOptions,
          ...set.options,
          ...(runOptions.jobs && { jobs: runOptions.jobs }),
        },
        // A plan without stored settings is resumed by repeating its command.
        ...((set.settings !== undefined || base === undefined) && {
          settingsFor: storedSettings(set),
        }),
      }),
    },
    judging: {
      ...judging,
      margin: judging.margin === DEFAULT_MARGIN ? criteria.margin : judging.margin,
      primary: judging.primary ?? criteria.primary,
      normalizeBy: judging.normalizeBy === 'none' ? criteria.normalizeBy : judging.normalizeBy,
    },
  }
}

/** Installed implementations are looked up again, so that a changed version is noticed. */
function storedSides({
  base,
  candidate,
}: BlockSet): Pick<FindRequest, 'base' | 'candidate' | 'pinned'> {
  const pinned = { ...(base.commit && { base }), ...(candidate.commit && { candidate }) }
  return { base: base.name, candidate: candidate.name, pinned }
}

function storedSettings({ id, settings }: BlockSet): SettingsFor {
  return (implementation) => {
    const stored = settings?.[settingsKey(implementation)]
    if (stored !== undefined) return stored as ReturnType<SettingsFor>
    throw new UserError(`${id} does not record the settings of ${implementation.name}`, {
      suggestion: `Repeat the original command and add --resume ${id}.`,
      exitCode: 2,
    })
  }
}
