/**
 * A port is found free some time before a member binds it, and is free again while that member restarts. So that
 * simultaneous commands do not choose the same port, each takes its ports from blocks that it has claimed.
 */
import { once } from 'node:events'
import { createServer } from 'node:net'
import { systemCode } from './errors.ts'

export const BLOCK_PORTS = 20
/** Older claims are released, because a long measurement would otherwise use up all blocks. */
const CLAIMS_KEPT = 16

/** Hands out each port of its claimed blocks once. */
export class PortClaims {
  readonly #first: number
  readonly #blocks: number
  readonly #claims: Disposable[] = []
  readonly #unused: number[] = []
  #claiming: Promise<void> | undefined

  /** The range excludes `end`. */
  constructor(first: number, end: number) {
    this.#first = first
    this.#blocks = Math.floor((end - first) / BLOCK_PORTS)
  }

  /** Undefined if the block that it tried is claimed already, or other calls have used it up. Another program may be using the port. */
  async next(): Promise<number | undefined> {
    if (this.#unused.length === 0) {
      // Simultaneous calls share one block, because each new claim releases an older one.
      this.#claiming ??= this.#claim().finally(() => {
        this.#claiming = undefined
      })
      await this.#claiming
    }
    return this.#unused.shift()
  }

  async #claim(): Promise<void> {
    const first = this.#first + BLOCK_PORTS * Math.floor(Math.random() * this.#blocks)
    const claim = await claimBlock(first)
    if (claim === undefined) return
    this.#claims.push(claim)
    if (this.#claims.length > CLAIMS_KEPT) this.#claims.shift()?.[Symbol.dispose]()
    for (let offset = 0; offset < BLOCK_PORTS; offset++) this.#unused.push(first + offset)
  }
}

/**
 * A claim is a name in Linux's abstract socket namespace. Like a port, it belongs to a network namespace and ends with
 * its process. Where such a name cannot be had, the block is used without a claim. Undefined if it is claimed already.
 */
export function claimBlock(first: number): Promise<Disposable | undefined> {
  return claimName(`swimbench-ports-${first}`)
}

/** Claims a port that was not chosen from a block, in the same way. */
export function claimPort(port: number): Promise<Disposable | undefined> {
  return claimName(`swimbench-port-${port}`)
}

async function claimName(name: string): Promise<Disposable | undefined> {
  const server = createServer((connection) => connection.destroy()).unref()
  try {
    if (process.platform === 'linux')
      await once(server.listen({ path: `\0${name}`, exclusive: true }), 'listening')
  } catch (error) {
    if (systemCode(error) === 'EADDRINUSE') return undefined
  }
  return { [Symbol.dispose]: () => void server.close() }
}
