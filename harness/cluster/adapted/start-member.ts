/** Starts a member as its adapter describes: data folder, files, environment and command. */

import { rememberEnvironment, rememberSettings } from '../../machine/credentials.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { speaksContract } from '../../subjects/from-adapter.ts'
import type { MemberOptions, MemberProgram } from '../../subjects/implementation.ts'
import type { MemberDirectory } from '../members/member-directory.ts'
import type { MemberProcess, Program, StartProgram } from '../members/member-process.ts'
import { type AdaptedListener, AdaptedMember } from './adapted-member.ts'
import { untilListening } from './listening-ports.ts'
import { MemberAccess } from './member-access.ts'

/** In the environment of members whose memory will be profiled. */
export const PROFILED_VARIABLE = 'SWIMBENCH_MEMORY_PROFILE'

export type Launch = MemberOptions & {
  readonly program: MemberProgram
  readonly directory: MemberDirectory
  readonly run: StartProgram
  readonly isRemote?: boolean | undefined
  readonly environment: Readonly<Record<string, string>>
}

export type StartedMember = {
  readonly command: MemberProcess
  /** This and the following are omitted for our own agent. */
  readonly access?: MemberAccess
  untilListening?(signal: AbortSignal): Promise<void>
  drive?(listener: AdaptedListener): AdaptedMember
}

export async function startMember(launch: Launch): Promise<StartedMember> {
  const { program, directory, run } = launch
  rememberEnvironment()
  if (program.adapted === undefined) {
    return { command: await run(program.start(launch), launch.environment) }
  }
  const { adapter } = program.adapted
  const isProfiled = PROFILED_VARIABLE in launch.environment
  const options = { ...launch, isProfiled, home: await directory.enter(launch) }
  const member = program.adapted.member(options)
  const files = adapter.files?.(member) ?? {}
  for (const [name, text] of Object.entries(files)) await writeWhole(member.dataDir, name, text)
  const environment = adapter.environment?.(member) ?? {}
  const start = (one: Program) => run(one, { ...launch.environment, ...environment })
  const command = program.start(options)
  rememberSettings({
    args: command.args,
    environment,
    files: Object.values(files),
    ownNames: [member.name, launch.clusterName ?? ''],
  })
  const access = new MemberAccess(member, ([file = '', ...args]) =>
    start({ ...command, file, args }),
  )
  const started = await start(speaksContract(adapter) ? command : withStderr(command))
  const listens = (signal: AbortSignal): Promise<void> =>
    untilListening(
      access.member,
      launch.isRemote ? undefined : started.pid,
      launch.toldPorts !== undefined,
      signal,
    )
  const drive = (listener: AdaptedListener): AdaptedMember => {
    const adapted = new AdaptedMember(adapter, access, directory, listener)
    if (!speaksContract(adapter) && adapter.ready === undefined && adapter.poll === undefined)
      void adapted.becomeReadyWhen(listens)
    return adapted
  }
  return { command: started, access, drive, untilListening: listens }
}

/** Joins stderr to stdout, on any host. The shell replaces itself and does not interpret the arguments. */
function withStderr({ file, args, ...place }: Program): Program {
  return { ...place, file: '/bin/sh', args: ['-c', 'exec "$@" 2>&1', 'sh', file, ...args] }
}
