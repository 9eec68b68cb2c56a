/** One of the networks that a network process serves. `main.ts` calls its methods only from inside its namespace. */
import type { Replies, Request } from '../messages.ts'

export type RequestOf<Ask extends Request['ask']> = Extract<Request, { ask: Ask }>
export type Handlers<Ask extends Request['ask']> = {
  readonly [One in Ask]: (request: never) => Replies[One]
}

export interface ServedNetwork {
  /** A descriptor of its network namespace. Undefined for the machine's own loopback. */
  readonly namespace: number | undefined
  readonly handlers: Partial<Handlers<Request['ask']>>
  /** The descriptors at which a packet must wake the process. There are none while it reads on a timer. */
  wakingDescriptors(): readonly number[]
  /** Handles the pending packets. Returns when to call it again. */
  serve(): number
  /** Called before each request, because a reply must include every packet so far. */
  catchUp(): void
  /** Writes the end of the capture. */
  close(): void
}
