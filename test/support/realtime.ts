/** Detects whether real-time priority is available, and starts programs without that privilege. */
import { findProgram, runCommand } from '../../harness/machine/command.ts'

/** The reason to skip tests that need real-time priority, or false. */
export const REALTIME_MISSING: string | false = await missing()

/** The reason to skip tests that must drop the privilege, or false. */
export const PRIVILEGE_STAYS: string | false =
  process.getuid?.() === 0 && findProgram('setpriv') !== undefined
    ? false
    : 'only root can give a privilege up, with setpriv (util-linux)'

/** Runs the program that follows without CAP_SYS_NICE. */
export const WITHOUT_PRIVILEGE = [
  'setpriv',
  ...['--bounding-set=-sys_nice', '--inh-caps=-sys_nice', '--'],
]

async function missing(): Promise<string | false> {
  if (findProgram('chrt') === undefined) return 'chrt is missing: apt-get install util-linux'
  const { exit } = await runCommand('chrt', ['-f', '50', 'true'])
  return exit.code === 0 ? false : 'real-time priority needs root or ulimit -r 50'
}
