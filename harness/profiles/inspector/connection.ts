/** A connection to the inspector of a Node process in our own network namespace. */
import type { Readable } from 'node:stream'
import { unhinderedTimeout } from '../../machine/unhindered-time.ts'
import { onAbort } from '../../machine/wait.ts'

/** Carries the JSON messages of the Chrome DevTools Protocol. */
export interface Connection {
  send(message: string): void
  close(): void
  /** Resolves when either side has closed the connection, and all messages have been received. */
  readonly closed: Promise<void>
}

/** Whether messages go through the inspector's port, or that is closed in favour of `bridge.ts`. */
export type Route = 'port' | 'bridge'

export type Receive = (message: string) => void

/** The command that closes the inspector. Node before 22.3 has `require` here, and no `getBuiltinModule`. */
export const CLOSE_COMMAND = {
  method: 'Runtime.evaluate',
  params: {
    expression: `(process.getBuiltinModule?.('node:inspector') ?? require('node:inspector')).close()`,
    includeCommandLineAPI: true,
  },
} as const

export const ANSWER_MS_MAX = 10_000

/** `address` is the `host:port` on which the inspector listens. Without `id`, the inspector is asked for it. */
export type Endpoint = {
  readonly pid: number
  readonly address: string
  readonly id?: string | undefined
}

export async function connectDirectly(
  { pid, address, id }: Endpoint,
  receive: Receive,
  signal: AbortSignal,
): Promise<Connection> {
  using timeout = unhinderedTimeout(pid, ANSWER_MS_MAX)
  const deadline = AbortSignal.any([signal, timeout.signal])
  const socket = new WebSocket(id ? `ws://${address}/${id}` : await askForUrl(address, deadline))
  const opened = Promise.withResolvers<void>()
  const closed = Promise.withResolvers<void>()
  socket.onopen = () => opened.resolve()
  socket.onmessage = ({ data }) => receive(String(data))
  socket.onerror = () => opened.reject(new Error('it refused the WebSocket'))
  socket.onclose = () => closed.resolve()
  using _abort = onAbort(deadline, () => {
    opened.reject(deadline.reason)
    socket.close()
  })
  await opened.promise
  socket.onerror = () => socket.close()
  return {
    send: (message) => socket.send(message),
    close: () => socket.close(),
    closed: closed.promise,
  }
}

async function askForUrl(address: string, signal: AbortSignal): Promise<string> {
  const response = await fetch(`http://${address}/json/list`, { signal })
  const [first] = (await response.json()) as { webSocketDebuggerUrl?: string }[]
  if (first?.webSocketDebuggerUrl === undefined) throw new Error('it lists no debugging target')
  return first.webSocketDebuggerUrl
}

/** The messages in a stream that has one on each line. A whole profile is one message, so there is no length limit. */
export async function* messagesIn(stream: Readable): AsyncGenerator<string, void> {
  let partial = ''
  for await (const chunk of stream.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = chunk.split('\n')
    lines[0] = partial + lines[0]
    partial = lines.pop() ?? ''
    yield* lines
  }
}
