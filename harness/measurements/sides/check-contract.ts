/** Checks that a build of our agent starts with the measurement's settings, and reports `ready` in our contract version. */

import { CONTRACT_VERSION } from '../../../agent/contract.ts'
import { interruptedBuild, UnmeasurableError } from '../../building/checkout/build-checkout.ts'
import { describeRevision } from '../../building/checkout/revision.ts'
import type { LaunchedProcess } from '../../cluster/processes/launched-process.ts'
import { startAgent } from '../../cluster/start-agent.ts'
import { messageOf } from '../../machine/errors.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { takePorts } from '../../machine/ports.ts'
import type { RunOptions } from '../../run/run-options.ts'
import type { Build } from './side.ts'
import { protocolOfBuild } from './side-settings.ts'

const HOST = '127.0.0.1'
const FLUSH_MS = 1000
/** The exit code with which the built-in agent refuses an argument or a setting. */
const USAGE_EXIT_CODE = 2

export async function checkContract(
  build: Pick<Build, 'revision' | 'program' | 'agent'>,
  { protocol: common, transport }: Pick<RunOptions, 'protocol' | 'transport'>,
  signal: AbortSignal,
): Promise<void> {
  const { revision, program } = build
  // Other programs report their own problems when they start.
  if (!program.isOurs) return
  const name = describeRevision(revision)
  const [port] = await takePorts(HOST, 0, 1)
  // An agent of another version may write lines that are not valid events, so its version is read from the text.
  const versionMismatch = new AbortController()
  const line = (_: unknown, text: string): void => {
    // The contract version in a `ready` line, even if the rest of the line is invalid.
    const { event, contract } = jsonObject(text) ?? {}
    if (event === 'ready' && typeof contract === 'number' && contract !== CONTRACT_VERSION)
      versionMismatch.abort(contract)
  }
  const stop = AbortSignal.any([signal, versionMismatch.signal])
  const protocol = protocolOfBuild(build, common)
  const spec = { program, protocol, transport, address: `${HOST}:${port}`, seed: 0, signal: stop }
  let exitCode: number | undefined
  const ended = ({ exit }: LaunchedProcess): void => {
    exitCode = exit?.code
  }
  try {
    await (await startAgent(spec, { line, ended })).stop(FLUSH_MS)
  } catch (error) {
    if (signal.aborted) throw interruptedBuild(error)
    // A crash or a hang is left for the runs, which can determine which side is at fault.
    if (!versionMismatch.signal.aborted && exitCode === USAGE_EXIT_CODE) {
      throw new UnmeasurableError(`the agent of ${name} cannot be measured: ${messageOf(error)}`, {
        suggestion: 'It may not support every setting. Use only flags that both commits support.',
        cause: error,
      })
    }
  }
  if (!versionMismatch.signal.aborted) return
  const version: number = versionMismatch.signal.reason
  const olderOrNewer = version < CONTRACT_VERSION ? 'an older' : 'a newer'
  throw new UnmeasurableError(
    `${name} uses version ${version} of the agent contract, but this swimbench uses version ${CONTRACT_VERSION}`,
    { suggestion: `Measure it with ${olderOrNewer} swimbench that uses version ${version}.` },
  )
}
