/** Some programs refuse to join through themselves, and others need a seed. A single run or capture finds out which. */
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { EVENT_WAIT_MS } from '../subjects/observed-command.ts'
import type { ClusterOptions } from './processes/cluster-options.ts'
import type { ProcessCluster } from './processes/process-cluster.ts'

/** A comparison makes no such guess, because there a commit is the likelier cause. Nor is a signal a refusal. */
export function retryWithOtherSeed(
  { processes }: ProcessCluster,
  { program, eventWaitMs }: Pick<ClusterOptions, 'program' | 'eventWaitMs'>,
): void {
  const { typedCommand = '', observed } = program
  const [first, ...others] = processes
  if (others.length > 0 || eventWaitMs !== EVENT_WAIT_MS.short || observed?.hasEvents) return
  if (first?.condition !== 'died' || first.exit?.hasForked) return
  if (first.exit?.signal && observed?.firstSeed === undefined) return
  const exit = first.describeEnd()
  if (/\{seed(?:Port)?s\}/.test(typedCommand)) observed?.noteFirstExit(exit, 'itself')
  else if (/\{seed(?:Host|Port)?\}/.test(typedCommand)) observed?.noteFirstExit(exit, 'none')
}

/** The exit stays on record, because it may have had another cause. */
export function firstSeedFindings({ observed }: MemberProgram): Finding[] {
  if (observed?.firstSeed === undefined) return []
  const [typed, used, placeholder] =
    observed.firstSeed === 'none'
      ? ['as its own seed', 'without one', '{seeds}']
      : ['without a seed', 'as its own', '{seed}']
  const message = `the first member exited ${typed} (${observed.firstExit}), so it ran ${used}`
  return [
    {
      code: 'seed-changed',
      message,
      advice: `To start it that way at once, write ${placeholder}.`,
    },
  ]
}
