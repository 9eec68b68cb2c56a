/** Runs commands in a release's `project/`: a user's member program, with its adapters and scenarios. */
import { cpSync } from 'node:fs'
import { type CliOptions, type CliResult, cli } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { type Release, releasedFile } from './releases.ts'

/** A row of `project.json`. The command runs with `--json`. */
export type ProjectRow = {
  readonly args: readonly string[]
  readonly exit: number
  readonly keys: readonly string[]
}

export async function runInProject(
  release: Release,
  args: readonly string[],
  options: CliOptions = {},
): Promise<CliResult> {
  await using folder = await temporaryFolder()
  cpSync(releasedFile(release, 'project'), folder.path, { recursive: true })
  // A busy machine must not change an exit code.
  const environment = { SWIMBENCH_CPU_CHECK: 'off', ...options.environment }
  return await cli([...args, '--json'], { ...options, cwd: folder.path, environment })
}
