/** Under sudo, members run as the user. If one exits, the command ends by saying how to run them as root. */
import { isStopping } from '../machine/interruption.ts'
import { rootMembersAdvice } from '../machine/rights/this-process.ts'
import { mayTryRoot } from '../machine/sudo/root-if-needed.ts'
import { sudoUser } from '../machine/sudo/sudo-user.ts'

/** The advice is the last thing that the command prints, whichever way it reports the failure. */
export function adviseRoot(): void {
  if (mayTryRoot() && !isStopping()) process.off('exit', printAdvice).once('exit', printAdvice)
}

function printAdvice(): void {
  if (!mayTryRoot()) return
  const failure = `A member failed, and the members ran as ${sudoUser()?.name}.`
  process.stderr.write(`${failure} ${rootMembersAdvice()}\n`)
}
