/**
 * Starts a build's first member. The first build of a quoted command, which is the base, searches for that member's seed as `run`
 * does. The others take its answer, so that the sides start alike, and a commit that begins to refuse its seed fails.
 */
import { awaitRefusal } from '../../cluster/first-seed.ts'
import {
  type ClusterObserver,
  type ClusterSpec,
  type StartedCluster,
  startCluster,
} from '../../cluster/start-cluster.ts'
import { repeatIfMisjudged } from '../../subjects/observed-command.ts'
import type { SeedSearch } from '../../subjects/seed-search.ts'
import { mapPerCommand } from './command-scope.ts'

/** By the command as it was typed. */
const searches = mapPerCommand<SeedSearch>()

export async function startFirstMember(
  spec: ClusterSpec,
  observer: ClusterObserver,
): Promise<StartedCluster> {
  const { observed, typedCommand } = spec.program
  if (observed === undefined || typedCommand === undefined)
    return await startCluster(spec, observer)
  const ofBase = searches.get(typedCommand)
  if (ofBase !== undefined) {
    observed.seeds.settleLike(ofBase)
    return await startCluster(spec, observer)
  }
  const started = await repeatIfMisjudged(spec.program, async (misjudged) => {
    const signal = AbortSignal.any([spec.signal, misjudged])
    const attempt = await startCluster({ ...spec, signal }, observer)
    await awaitRefusal(attempt.cluster, spec.program, signal)
    if (!misjudged.aborted) return attempt
    await attempt[Symbol.asyncDispose]()
    throw misjudged.reason
  })
  observed.seeds.isSettled = true
  searches.set(typedCommand, observed.seeds)
  return started
}
