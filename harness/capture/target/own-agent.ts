/** Starts one standalone built-in agent, so that it can join the user's cluster (`--join`). */
import { randomInt } from 'node:crypto'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import type { LaunchedProcess } from '../../cluster/processes/launched-process.ts'
import {
  launchedFor,
  type ToolLaunch,
  traceable,
  withHiddenInspector,
} from '../../cluster/processes/tool-launch.ts'
import { startAgent } from '../../cluster/start-agent.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { onAbort } from '../../machine/wait.ts'
import { ownAgent } from '../../subjects/own-agent.ts'
import { type MemberListener, observerOf, StartedMember } from './started-member.ts'

export type StartAgent = ToolLaunch & {
  readonly join: readonly string[]
  /** The key of the cluster that it joins, if there is one. */
  readonly keyFile?: string | undefined
  /** If omitted, the default preset applies. */
  readonly protocol?: ProtocolConfig
  /** How often it reports probe cycles without being asked. */
  readonly reportMs?: number
  readonly signal: AbortSignal
}

const SEED_MAX = 2 ** 32 - 1
const EARLY_EXIT_ADVICE =
  'Check that the address is free, that the --join members are running, and that --key-file is their key.'

/** Resolves when the agent listens and, if it has seeds, has joined. */
export async function startOwnAgent(address: string, options: StartAgent): Promise<StartedMember> {
  const { protocol = PRESETS.default, signal } = options
  const joined = Promise.withResolvers<void>()
  const listeners = new Set<MemberListener>([
    { event: ({ event }) => event === 'joined' && joined.resolve() },
  ])
  const ended = (agentProcess: LaunchedProcess): void => {
    const message = `the agent on ${address} exited during start-up (${agentProcess.describeEnd()})`
    joined.reject(new UserError(message, { suggestion: EARLY_EXIT_ADVICE }))
  }
  joined.promise.catch(() => {})
  const program = traceable(launchedFor(ownAgent(), withHiddenInspector(options)))
  let agent: StartedMember | undefined
  using _abort = onAbort(signal, () => joined.reject(signal.reason))
  try {
    const spec = { ...options, address, program, protocol, seed: randomInt(SEED_MAX) }
    const started = await startAgent(spec, { ...observerOf(address, listeners), ended })
    agent = new StartedMember(started, listeners, { leftovers: options.leftovers?.(started.pid) })
    await joined.promise
    return agent
  } catch (error) {
    await agent?.kill()
    throw signal.aborted ? interrupted(`interrupted while an agent started on ${address}`) : error
  }
}
