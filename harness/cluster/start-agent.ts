/** Starts one of our agents on its own, at a given address. It is not a cluster: it has no network, key or peers of ours. */
import { onAbort } from '../machine/wait.ts'
import type { MemberOptions, MemberProgram } from '../subjects/implementation.ts'
import { LaunchedProcess, type ProcessObserver } from './processes/launched-process.ts'

export type AgentSpec = Pick<MemberOptions, 'protocol' | 'seed'> &
  Partial<Omit<MemberOptions, 'addresses'>> & {
    readonly program: MemberProgram
    readonly address: string
    readonly environment?: Readonly<Record<string, string>> | undefined
    /** Allows the agent to listen without a key on an address that other machines can reach. */
    readonly isWithoutKey?: boolean
    /** Stops the agent if it is aborted before the agent listens. */
    readonly signal: AbortSignal
  }

/** Resolves when the agent listens. If it throws, no process is left. */
export async function startAgent(
  { address, signal, environment = {}, ...spec }: AgentSpec,
  observer: ProcessObserver,
): Promise<LaunchedProcess> {
  signal.throwIfAborted()
  const agent = await LaunchedProcess.start(
    {
      join: [],
      clusterName: 'swimbench',
      spans: false,
      transport: 'auto',
      ...spec,
      number: 0,
      addresses: [address],
      environment,
    },
    observer,
  )
  using _abort = onAbort(signal, () => agent.stop())
  try {
    await agent.ready()
    return agent
  } catch (error) {
    await agent.stop()
    throw error
  }
}
