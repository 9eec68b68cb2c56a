/**
 * Adds the simulated version to a subject's name, for a command that repeats the run on real processes. There, a name
 * without a version may select an installed copy.
 */
import type { MemberProgram } from './implementation.ts'

export function pinnedSpec(spec: string, program: MemberProgram): string {
  const lacksVersion = program.name === spec && !program.isOurs && program.checkout === undefined
  return lacksVersion && program.version ? `${spec}@${program.version}` : spec
}
