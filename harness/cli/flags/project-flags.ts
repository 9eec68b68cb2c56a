/** How commits become members in a project that swimbench does not know. */
import { Flags, type Interfaces } from '@oclif/core'
import { commandLine } from '../../cluster/implementations/command-line.ts'
import type { ProjectCommands } from '../../compare/building/build-project.ts'
import { UserError } from '../../machine/errors.ts'

const GROUP = 'project'

export const projectFlags = {
  build: Flags.string({
    summary: "Command that builds a commit of your project: 'cargo build --release'.",
    description:
      'It runs in a checkout of each commit, in the folder that corresponds to the current one.',
    helpValue: '<command>',
    helpGroup: GROUP,
  }),
  start: Flags.string({
    summary:
      "Command that starts one member: './target/release/mine --bind {address} --join {seeds}'.",
    description:
      'It runs in the built checkout and takes the same placeholders as in `swimbench run`.',
    helpValue: '<command>',
    helpGroup: GROUP,
  }),
}

export function projectFrom({
  build,
  start,
}: Interfaces.InferredFlags<typeof projectFlags>): ProjectCommands | undefined {
  if (start === undefined) {
    if (build === undefined) return undefined
    throw new UserError('--build requires --start', {
      suggestion: "Add --start './target/release/mine --bind {address} --join {seeds}'.",
      exitCode: 2,
    })
  }
  // Refuses what cannot start a member, before anything is built for it.
  commandLine(start)
  return { build, start }
}
