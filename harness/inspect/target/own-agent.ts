/** Starts one built-in agent outside any cluster of ours, so that it can join the user's cluster (`--join`). */
import { randomInt } from 'node:crypto'
import { agentEntry } from '../../../agent/entry.ts'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { LaunchedProcess, type ProcessObserver } from '../../cluster/processes/launched-process.ts'
import { interrupted, UserError } from '../../machine/errors.ts'
import { ownAgent } from '../../subjects/own-agent.ts'
import { type AgentLaunch, type MemberListener, StartedMember } from './started-member.ts'

export type StartAgent = AgentLaunch & {
  readonly join: readonly string[]
  /** The key of the cluster that it joins, if there is one. */
  readonly keyFile?: string | undefined
  /** The default preset when left out. */
  readonly protocol?: ProtocolConfig
  /** How often it reports probe cycles without being asked. */
  readonly reportMs?: number
  readonly signal: AbortSignal
}

const CLUSTER = 'swimbench'
const SEED_MAX = 2 ** 32 - 1
/** Alone on an idle core it is ready in half a second. */
const READY_MS_MAX = 30_000

/** Resolves when the agent listens and, if it has seeds, has joined. */
export async function startOwnAgent(address: string, options: StartAgent): Promise<StartedMember> {
  const {
    join,
    keyFile,
    nodeOptions = [],
    agentOptions = [],
    cwd,
    environment = {},
    leftovers = () => [],
    protocol = PRESETS.default,
    reportMs,
    signal,
  } = options
  if (signal.aborted) throw interrupted(`interrupted before an agent was started on ${address}`)
  const listeners = new Set<MemberListener>()
  const joined = Promise.withResolvers<void>()
  const observer: ProcessObserver = {
    line: (_, text) => {
      for (const one of listeners) one.line?.(text)
    },
    event: (_, event) => {
      if (event.event === 'joined') joined.resolve()
      for (const one of listeners) one.event?.(event)
    },
    ended: (one) => joined.reject(endedEarly(address, one)),
  }
  joined.promise.catch(() => {})
  const started = await LaunchedProcess.start(
    {
      number: 0,
      addresses: [address],
      join,
      clusterName: CLUSTER,
      keyFile,
      seed: randomInt(SEED_MAX),
      protocol,
      spans: false,
      transport: 'auto',
      environment,
      program: ownAgent({
        file: process.execPath,
        args: [...nodeOptions, agentEntry(), ...agentOptions],
        ...(cwd === undefined ? {} : { cwd }),
      }),
      ...(reportMs === undefined ? {} : { reportMs }),
    },
    observer,
  )
  const agent = new StartedMember(started, listeners, leftovers(started.pid))
  const abandon = () => void agent.kill()
  signal.addEventListener('abort', abandon)
  try {
    await started.ready(READY_MS_MAX)
    await joined.promise
  } catch (error) {
    await agent[Symbol.asyncDispose]()
    if (signal.aborted) throw interrupted(`interrupted while an agent started on ${address}`)
    throw error
  } finally {
    signal.removeEventListener('abort', abandon)
  }
  return agent
}

function endedEarly(address: string, one: LaunchedProcess): UserError {
  return new UserError(`the agent on ${address} exited during start-up (${one.describeEnd()})`, {
    suggestion:
      'Check that the address is free, that the --join members are running, and that --key-file is their key.',
  })
}
