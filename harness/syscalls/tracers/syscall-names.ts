/** The system call table that the kernel's tracepoints need on this machine. */
import { callTable } from '../../../analysis/syscalls/readers/syscall-names.ts'
import { UserError } from '../../machine/errors.ts'

/** Names by number, for this machine or for the architecture that Node calls `architecture`. */
export function namesOfCalls(architecture: string = process.arch): ReadonlyMap<number, string> {
  const table = callTable(architecture)
  if (table !== undefined) return table
  throw new UserError(`no system call table for ${architecture}`, {
    suggestion: 'Use --tool strace.',
  })
}
