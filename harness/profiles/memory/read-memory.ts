/** Reads the memory profiles of a Go or Node.js member that was started with `samplingEnvironment`. */
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { PROFILED_VARIABLE } from '../../cluster/adapted/start-member.ts'
import { memberPid } from '../../cluster/processes/member-pid.ts'
import type { Slot } from '../../cluster/processes/slot.ts'
import { readVariable } from '../../machine/process-info.ts'
import { InspectorSession } from '../inspector/inspector-session.ts'
import { isNode } from '../process-runtime.ts'
import { withSubjectAsOwn } from '../symbols/own-code.ts'
import { readNodeSamples } from './node-heap.ts'
import { readPprofEndpoint } from './pprof-endpoint.ts'

/**
 * The profiles of this moment: live memory, all allocations since the start, and goroutines. Node.js gives only the
 * `nodeView` that it was started with. Empty for a member of any other kind. Throws a `UserError` if it does not answer.
 */
export async function readMemoryProfiles(slot: Slot, signal: AbortSignal): Promise<Profile[]> {
  const { program } = slot.process
  const pid = (await memberPid(slot)) ?? slot.process.pid
  if (program.adapted?.adapter.pprof !== undefined)
    return [...(await readPprofEndpoint(slot.process, signal)).profiles]
  if (!isNode(pid)) return []
  await using session = await InspectorSession.open({ pid, isOurs: true }, signal)
  const view = readVariable(pid, PROFILED_VARIABLE) === 'heap' ? 'heap' : 'allocations'
  const { profiles } = await readNodeSamples(session, view)
  return profiles.map((profile) => withSubjectAsOwn(profile, program.name))
}
