/** Lets `--join` work against `swimbench cluster`, which generates a new key file each time. */
import { isAbsolute } from 'node:path'
import { UserError } from '../../machine/errors.ts'
import { readCommandLine } from '../../machine/process-info.ts'
import { findByAddress } from './find-process.ts'
import { isAgentCommand } from './probe-rate.ts'
import { isLoopback, parseTargetAddress } from './target-address.ts'

/** The key file that a seed was started with, if all seeds are on loopback and it is this user's swimbench agent. */
export async function localClusterKey(seeds: readonly string[]): Promise<string | undefined> {
  try {
    const addresses = seeds.map((seed) => parseTargetAddress(seed))
    if (!addresses.every(({ host }) => isLoopback(host))) return undefined
    for (const address of addresses) {
      const owner = await findByAddress(address)
      if (owner === undefined || owner.uid !== process.getuid?.()) continue
      const words = readCommandLine(owner.pid)
      const path = words.find((_, index) => words[index - 1] === '--key-file')
      if (path !== undefined && isAgentCommand(words))
        return isAbsolute(path) ? path : `/proc/${owner.pid}/cwd/${path}`
    }
  } catch (error) {
    // A seed that cannot be inspected may still be joined without a key.
    if (!(error instanceof UserError)) throw error
  }
  return undefined
}
