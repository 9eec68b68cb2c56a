/** The refusal of a tracer that reads the kernel's tracepoints, which no setting opens to other users. */
import type { Machine } from '../../machine/doctor/doctor-check.ts'
import { rootAdvice } from '../../machine/rights/this-process.ts'
import { type Unavailable, unavailable } from '../../machine/tools/tool.ts'

export function needsPrivileges(tool: string, machine: Machine): Unavailable {
  const need = machine.isRoot ? 'a privileged container' : 'root'
  return unavailable(`${tool} needs ${need}`, rootAdvice(machine))
}
