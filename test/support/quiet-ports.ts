/** Finds ports that neither the kernel nor another test's cluster will choose while a test uses them. */
import { takePorts } from '../../harness/machine/ports.ts'

/** Above the kernel's ephemeral ports, and above those of `--base-port 0`. */
const FIRST = 61_000
const SPAN = 4400
const ATTEMPTS = 20

/** Returns the first of `count` consecutive ports that are free for UDP and TCP on loopback. */
export async function quietPorts(count = 1): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    // Not seeded, because tests that run at the same time must choose differently.
    const first = FIRST + Math.floor(Math.random() * SPAN)
    try {
      await takePorts('127.0.0.1', first, count)
      return first
    } catch (error) {
      if (attempt === ATTEMPTS) throw error
    }
  }
}
