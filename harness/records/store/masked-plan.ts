/** Stored commands have their credentials masked, and so cannot always be run again. */
import { MASK } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'

/** `commands`: the parts of a stored plan that resuming would run. */
export function refuseMasked(id: string, commands: unknown): void {
  if (!JSON.stringify(commands).includes(MASK)) return
  throw new UserError(
    `${id} cannot be resumed from its id: its commands had credentials, which are not stored`,
    {
      suggestion:
        'For two sides, repeat the full command with --resume. For a sweep, start again and pass credentials in the environment.',
      exitCode: 2,
    },
  )
}
