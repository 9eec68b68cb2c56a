/**
 * At Yama's `ptrace_scope=1`, a tracer may attach only to its own descendants, and to a process that has named the tracer
 * or one of its ancestors with prctl(PR_SET_PTRACER). Members are our children, as strace and py-spy are, so a member that
 * will be traced names this process. No other process gains anything.
 */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { findProgram } from '../command.ts'
import { SYS_PRCTL } from '../confinement/landlock.ts'
import type { Machine } from '../doctor/doctor-check.ts'
import { thisMachine } from '../doctor/examine.ts'
import type { CommandLine } from '../namespaces.ts'
import { hasCapability, ptraceScope } from './restrictions.ts'

const PR_SET_PTRACER = 0x5961_6d61

/**
 * The same command, with this process named as its tracer if that is needed. The name lasts through exec, but a child of
 * the member does not inherit it.
 *
 * Perl makes the call, because Debian and Ubuntu always have it, and it execs the member with the signals and descriptors
 * that it got. Node.js changes both when it starts, and `setpriv --ptracer` needs util-linux 2.41.
 */
export function admittingTracers<Command extends CommandLine & { readonly cwd?: string }>(
  command: Command,
  machine: Pick<Machine, 'read'> = thisMachine(),
): Command {
  if (ptraceScope(machine) !== 1 || hasCapability(machine, 'SYS_PTRACE')) return command
  const { file, args, cwd = '.' } = command
  const [perl, call] = [findProgram('perl'), SYS_PRCTL[process.arch]]
  // A missing program is left as it is, so that it gets the usual error.
  const exists = file.includes('/') ? existsSync(resolve(cwd, file)) : findProgram(file)
  if (perl === undefined || call === undefined || !exists) return command
  const script = `syscall(${call}, ${PR_SET_PTRACER}, ${process.pid}, 0, 0, 0); exec { $ARGV[0] } @ARGV; die "$ARGV[0]: $!\\n"`
  return { ...command, file: perl, args: ['-e', script, '--', file, ...args] }
}
