/** Starts a member as its adapter describes: data folder, files, environment and command. */

import { setTimeout as sleep } from 'node:timers/promises'
import { rememberEnvironment, rememberSettings } from '../../machine/credentials.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { boundSockets, canSeeSockets } from '../../machine/port-owner.ts'
import { speaksContract } from '../../subjects/from-adapter.ts'
import type { MemberOptions, MemberProgram } from '../../subjects/implementation.ts'
import type { MemberDirectory } from '../members/member-directory.ts'
import type { MemberProcess, Program, StartProgram } from '../members/member-process.ts'
import { type AdaptedListener, AdaptedMember } from './adapted-member.ts'
import { MemberAccess } from './member-access.ts'

/** In the environment of members whose memory will be profiled. */
export const PROFILED_VARIABLE = 'SWIMBENCH_MEMORY_PROFILE'

const UNOBSERVED_START_MS = 1000

export type Launch = MemberOptions & {
  readonly program: MemberProgram
  readonly directory: MemberDirectory
  readonly run: StartProgram
  readonly environment: Readonly<Record<string, string>>
}

export type StartedMember = {
  readonly command: MemberProcess
  /** `access` and `drive` are omitted for our own agent. */
  readonly access?: MemberAccess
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
  const drive = (listener: AdaptedListener): AdaptedMember => {
    const adapted = new AdaptedMember(adapter, access, directory, listener)
    if (!speaksContract(adapter) && adapter.ready === undefined && adapter.poll === undefined)
      void adapted.becomeReadyWhen(() => isListening(started.pid, member.port))
    return adapted
  }
  return { command: started, access, drive }
}

/** Where sockets cannot be seen, a member is given a fixed time. */
async function isListening(pid: number, port: number): Promise<boolean> {
  if (!canSeeSockets()) return sleep(UNOBSERVED_START_MS, true)
  return (await boundSockets(pid)).some((socket) => socket.isListening && socket.port === port)
}

/** Joins stderr to stdout, on any host. The shell replaces itself and does not interpret the arguments. */
function withStderr({ file, args, ...place }: Program): Program {
  return { ...place, file: '/bin/sh', args: ['-c', 'exec "$@" 2>&1', 'sh', file, ...args] }
}
