/** Has another seed tried for a first member that exits, and says what worked. `subjects/seed-search.ts` has the order of the attempts. */
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { EVENT_WAIT_MS } from '../subjects/observed-command.ts'
import { SEED_WORDS } from '../subjects/seed-search.ts'
import type { ClusterOptions } from './processes/cluster-options.ts'
import type { ProcessCluster } from './processes/process-cluster.ts'

/** A member may bind its port before it looks at its seed. */
const AFTER_BINDING_MS = 500

/** The runs of a comparison make no such guess, because there a commit is the likelier cause. Nor is a signal a refusal. */
export function retryWithOtherSeed(
  { processes }: ProcessCluster,
  { program: { observed }, eventWaitMs }: Pick<ClusterOptions, 'program' | 'eventWaitMs'>,
): void {
  const [first, ...others] = processes
  if (others.length > 0 || eventWaitMs !== EVENT_WAIT_MS.short || observed?.hasEvents) return
  if (first?.condition !== 'died' || first.exit?.hasForked) return
  if (first.exit?.signal && observed?.seeds.changed === undefined) return
  // Of its output, only the last line is kept, which usually has the reason.
  const exit = first.describeEnd().replace(/: .*\n/s, ': ')
  observed?.noteRefusal({ kind: 'exited', exit })
}

/** The same for a lone member that has just started, whose own wait for an event may have been too short to see its exit. */
export async function awaitRefusal(
  cluster: ProcessCluster,
  program: MemberProgram,
  signal: AbortSignal,
): Promise<void> {
  const { observed } = program
  if (observed?.seeds.typed === undefined || observed.hasEvents) return
  // A run has shown that the seed works, so only an exit during the start is worth a search.
  const waitMs = observed.wasSilentInLastRun ? 0 : AFTER_BINDING_MS
  await cluster.until(() => cluster.brokenBy !== undefined, waitMs, signal)
  if (!signal.aborted) retryWithOtherSeed(cluster, { program, eventWaitMs: EVENT_WAIT_MS.short })
}

/** The exit stays on record, because it may have had another cause. */
export function firstSeedFindings({ observed, typedCommand = '' }: MemberProgram): Finding[] {
  const { typed, changed, refusal, isRecalled } = observed?.seeds ?? {}
  if (typed === undefined || changed === undefined || refusal === undefined) return []
  const verb = refusal.kind === 'exited' ? 'exited' : 'did not bind its port'
  const detail = refusal.exit === undefined ? '' : ` (${refusal.exit})`
  const cause = `the first member ${verb} ${SEED_WORDS[typed]}${detail}${isRecalled ? ' in an earlier command' : ''}`
  // No placeholder gives the first member a peer, or leaves out a seed's host and port.
  const hasPlaceholder = changed !== 'peer' && !typedCommand.includes('{seedHost}')
  const placeholder = changed === 'none' ? '{seeds}' : '{seed}'
  return [
    {
      code: 'seed-changed',
      message: `${cause}, so it ran ${SEED_WORDS[changed]}`,
      advice: hasPlaceholder ? `To start it that way in any folder, write ${placeholder}.` : null,
    },
  ]
}
