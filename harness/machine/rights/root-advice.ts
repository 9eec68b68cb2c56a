/** Under sudo, builds and members run as the user. If one may have failed for that reason, the command ends by saying how to ask for root. */
import { isStopping } from '../interruption.ts'
import { isRootRequested, type Workload } from '../sudo/runs-as.ts'
import { sudoUser } from '../sudo/sudo-user.ts'
import { asRootAdvice } from './this-process.ts'

/** The word `root` does not count in a path, or as the name of Python's logger in `INFO:root:`. */
const REFUSAL = /permi(?:ssion|tted)|denied|EACCES|EPERM|(?<!:)\broot\b(?![/-])|privileg/i

let isAdvised = false

/** The advice is the last thing that the command prints, whichever way it reports the failure. */
export function adviseRoot(failed: Workload): void {
  const user = sudoUser()
  if (user === undefined || isRootRequested() || isStopping() || isAdvised) return
  isAdvised = true
  process.once('exit', () =>
    process.stderr.write(`A ${failed} failed, and it ran as ${user.name}. ${asRootAdvice()}\n`),
  )
}

/** Most builds fail for an error in the source, so only a refusal in the `output` of a failed one leads to the advice. */
export function adviseRootIfRefused(output: string): void {
  if (REFUSAL.test(output)) adviseRoot('build')
}
