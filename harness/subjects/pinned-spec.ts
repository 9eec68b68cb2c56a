/** Names the version that was simulated in a command for real processes, where a bare name may mean an installed copy. */
import type { MemberProgram } from './implementation.ts'

export function pinnedSpec(spec: string, program: MemberProgram): string {
  const isBare = program.name === spec && !program.isOurs && program.checkout === undefined
  return isBare && program.version ? `${spec}@${program.version}` : spec
}
