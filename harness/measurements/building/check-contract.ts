/** Checks that a build of our agent starts with the measurement's settings, and reports `ready` in our contract version. */
import { CONTRACT_VERSION } from '../../../agent/contract.ts'
import { LaunchedProcess } from '../../cluster/processes/launched-process.ts'
import { interrupted, messageOf } from '../../machine/errors.ts'
import { takePorts } from '../../machine/ports.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { UnmeasurableError } from './build-checkout.ts'
import { describeRevision } from './revision.ts'
import type { Build } from './side.ts'

const HOST = '127.0.0.1'
const READY_DEADLINE_MS = 30_000
const FLUSH_MS = 1000

export async function checkContract(
  { revision, program }: Pick<Build, 'revision' | 'program'>,
  { protocol, transport }: Pick<RunOptions, 'protocol' | 'transport'>,
  signal: AbortSignal,
): Promise<void> {
  // Other programs report their own problems when they start.
  if (!program.isOurs) return
  const name = describeRevision(revision)
  const [port] = await takePorts(HOST, 0, 1)
  const spoken = Promise.withResolvers<number>()
  const alone = {
    number: 0,
    addresses: [`${HOST}:${port}`],
    join: [],
    clusterName: 'swimbench',
    seed: 0,
    protocol,
    spans: false,
    transport,
    environment: {},
    program,
  }
  const agent = await LaunchedProcess.start(alone, {
    line(_, text) {
      const version = versionIn(text)
      if (version !== undefined) spoken.resolve(version)
    },
    event() {},
    ended() {},
  })
  const stop = () => void agent.stop(0)
  signal.addEventListener('abort', stop)
  try {
    // An agent of another version may write lines that are not valid events, so its version is also read from the text.
    const version = await Promise.race([
      spoken.promise,
      agent.ready(READY_DEADLINE_MS).then(() => spoken.promise),
    ])
    if (version !== CONTRACT_VERSION) {
      const which = version < CONTRACT_VERSION ? 'an older' : 'a newer'
      throw new UnmeasurableError(
        `${name} uses version ${version} of the agent contract, but this swimbench uses version ${CONTRACT_VERSION}`,
        { suggestion: `Measure it with ${which} swimbench that uses version ${version}.` },
      )
    }
    await agent.ready(READY_DEADLINE_MS)
  } catch (error) {
    if (signal.aborted)
      throw interrupted('interrupted while building, before anything was measured', error)
    if (error instanceof UnmeasurableError) throw error
    throw new UnmeasurableError(`the agent of ${name} cannot be measured: ${messageOf(error)}`, {
      suggestion: 'It may not support every setting. Use only flags that both commits support.',
      cause: error,
    })
  } finally {
    signal.removeEventListener('abort', stop)
    await agent.stop(FLUSH_MS)
  }
}

/** The version that a `ready` line names, whatever else is in it. */
function versionIn(line: string): number | undefined {
  try {
    const { event, contract } = Object(JSON.parse(line)) as Record<string, unknown>
    return event === 'ready' && typeof contract === 'number' ? contract : undefined
  } catch {
    return undefined
  }
}
