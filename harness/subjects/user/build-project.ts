/** Runs an adapter's `build` in the user's own folder. Commits are built and cached by `measurements/building/`. */
import { maskCommand, maskOutput } from '../../machine/credentials.ts'
import { UserError } from '../../machine/errors.ts'
import { runStep } from '../building/build-step.ts'
import { buildScript } from '../checked-build.ts'

const LAST_LINES = 12

/** Only the project's build tool knows what is out of date, so the command runs every time. */
export async function buildProject(
  name: string,
  command: string,
  cwd: string,
  note: (text: string) => void,
  checked?: boolean,
): Promise<void> {
  note(`Building ${name}: ${maskCommand(command)}`)
  const { failure } = await runStep(
    `the build of ${name}`,
    'sh',
    ['-c', buildScript(command, checked)],
    { cwd },
  )
  if (failure === undefined) return
  const lastLines = maskOutput(failure).trim().split('\n').slice(-LAST_LINES).join('\n')
  throw new UserError(`${name} does not build\n${lastLines}`.trim(), {
    suggestion: `Fix the source, or the adapter's build command: ${maskCommand(command)}`,
  })
}
