/** The main loop of a network's process: it handles packets, and answers the harness's requests in between. */
import { readSync, writeSync } from 'node:fs'
import type { Replies, Reply, Request } from '../messages.ts'

export const REQUESTS_FD = 0
const REPLIES_FD = 1
export const PACKETS_FD = 3

export type RequestOf<Ask extends Request['ask']> = Extract<Request, { ask: Ask }>
export type Handlers<Ask extends Request['ask']> = {
  readonly [One in Ask]: (request: never) => Replies[One]
}

/** `servePackets` returns whether a request has arrived. This returns when the harness has closed stdin, or has exited. */
export function serveRequests(
  handlers: Partial<Handlers<Request['ask']>>,
  servePackets: () => boolean,
): void {
  const chunk = Buffer.alloc(64 * 1024)
  for (let partialLine = ''; ; ) {
    if (!servePackets()) continue
    const sizeBytes = readSync(REQUESTS_FD, chunk)
    if (sizeBytes === 0) return
    const lines = (partialLine + chunk.toString('latin1', 0, sizeBytes)).split('\n')
    partialLine = lines.pop() ?? ''
    for (const line of lines) writeSync(REPLIES_FD, `${JSON.stringify(answer(handlers, line))}\n`)
  }
}

function answer(handlers: Partial<Handlers<Request['ask']>>, line: string): Reply<unknown> {
  const request = JSON.parse(line) as Request
  const handler = handlers[request.ask]
  if (handler === undefined) return { ok: false, problem: `unknown request ${request.ask}` }
  try {
    return { ok: true, value: handler(request as never) }
  } catch (error) {
    return { ok: false, problem: (error as Error).message }
  }
}
