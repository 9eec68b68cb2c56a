/** Finds ports that neither the kernel nor another test's cluster will choose while a test uses them. */
import { BLOCK_PORTS, claimBlock } from '../../harness/machine/port-claims.ts'
import { takePorts } from '../../harness/machine/ports.ts'

/** Above the kernel's ephemeral ports, and above those of `--base-port 0`. */
const FIRST = 61_000
const BLOCKS = 220
const ATTEMPTS = 20

/** The unused rest of this process's latest block. Claims last, so a block for each port would use them up. */
let unused = { first: 0, end: 0 }

/** Returns the first of up to 20 consecutive ports that are free for UDP and TCP on loopback, and stay claimed. */
export async function quietPorts(count = 1): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    try {
      if (unused.first + count > unused.end) unused = await claimAnyBlock()
      const { first } = unused
      unused.first += count
      await takePorts('127.0.0.1', first, count)
      return first
    } catch (error) {
      if (attempt === ATTEMPTS) throw error
    }
  }
}

async function claimAnyBlock(): Promise<typeof unused> {
  // Not seeded, because tests that run at the same time must choose differently.
  const first = FIRST + BLOCK_PORTS * Math.floor(Math.random() * BLOCKS)
  if ((await claimBlock(first)) === undefined) throw new Error(`port ${first} is claimed`)
  return { first, end: first + BLOCK_PORTS }
}
