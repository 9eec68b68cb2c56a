/**
 * The process that a capture looks at. It is found by its address or pid; where nothing is bound, an agent
 * of ours is started. What was found is never ended, what was started always is.
 */

import { UserError } from '../../machine/errors.ts'
import { commandOf } from '../../machine/port-owner.ts'
import { isRunning, readProcess, readThreads } from '../../machine/process-info.ts'
import { addressOf } from '../../machine/socket-table.ts'
import { endedMeanwhile, type FoundProcess, findByAddress, findByPid } from './find-process.ts'
import { OwnAgent, type StartAgent } from './own-agent.ts'
import { parseTargetAddress, type TargetAddress } from './target-address.ts'

export type TargetRequest = {
  /** `:9000`, `127.0.0.1:9000` or `[::1]:9000`. */
  readonly address?: string | undefined
  readonly pid?: number | undefined
}

/** Disposing of it ends the agent that we started, and never a process that was found. */
export interface Target extends AsyncDisposable {
  readonly pid: number
  /** As in `127.0.0.1:9000`, where known. */
  readonly address: string | undefined
  /**
   * Its command line, shortened. A process can write anything there: make it harmless before showing it.
   */
  readonly command: string
  /** We started it. */
  readonly isOurs: boolean
  /** The agent that we started, which reports about itself. */
  readonly agent: OwnAgent | undefined
  /** When it started, in clock ticks (/proc/<pid>/stat): tells a process from a later one of its pid. */
  readonly startTicks: number
  /** The cluster that was started for the capture, including this agent. */
  readonly cluster?: { readonly nodes: number; readonly probeIntervalMs: number }
  isAlive(): boolean
  threads(): readonly { readonly tid: number; readonly name: string }[]
}

/** Where an agent is started when only a port was named. */
export const HOST = '127.0.0.1'

export async function openTarget(request: TargetRequest, start: StartAgent): Promise<Target> {
  const wanted = request.address === undefined ? undefined : parseTargetAddress(request.address)
  const found = await findRunning(request.pid, wanted)
  if (found !== undefined) {
    if (start.join.length === 0) return targetOf(found)
    throw new UserError(
      `--join starts a new agent, but process ${found.pid} is already running there`,
      {
        suggestion: 'Omit --join, or choose a free port.',
        exitCode: 2,
      },
    )
  }
  const address = addressOf({ host: wanted?.host ?? HOST, port: wanted?.port ?? 0 })
  const agent = await OwnAgent.start(address, start)
  const info = readProcess(agent.process.pid)
  if (info !== undefined) return targetOf({ ...info, address }, agent)
  await agent[Symbol.asyncDispose]()
  throw endedMeanwhile(agent.process.pid)
}

/** Undefined when nothing is bound at the address. */
export async function findRunning(
  pid: number | undefined,
  wanted: TargetAddress | undefined,
): Promise<FoundProcess | undefined> {
  if (pid !== undefined) return findByPid(pid, wanted)
  if (wanted !== undefined) return findByAddress(wanted)
  throw new UserError('no process was specified', {
    suggestion: 'Pass an address such as :9000, or a process id with --pid.',
    exitCode: 2,
  })
}

async function targetOf(found: FoundProcess, agent?: OwnAgent): Promise<Target> {
  const { pid, address, startTicks } = found
  const command = await commandOf(pid)
  return {
    pid,
    address,
    command,
    startTicks,
    isOurs: agent !== undefined,
    agent,
    isAlive: () => isRunning(found),
    threads: () => readThreads(pid),
    async [Symbol.asyncDispose]() {
      await agent?.[Symbol.asyncDispose]()
    },
  }
}
