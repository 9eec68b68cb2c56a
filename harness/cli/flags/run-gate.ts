/** The gate of the commands that judge single runs. */

import { RUN_GATES } from '../../../analysis/run/judge-run.ts'
import { choice, repeatable } from '../../machine/option.ts'

/** The `--fail-on` flag of `run` and `simulate`. */
export const failOnExit = {
  failOn: repeatable(
    choice(RUN_GATES)(
      'Exit 99 if a member exits by itself (exit). With failure, exit 99 for a ✗ and 1 for a !.',
    ),
  ),
}
