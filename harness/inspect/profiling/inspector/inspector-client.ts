/**
 * A client for the inspector of a Node process, over its WebSocket. Messages for a worker thread are relayed by the
 * main thread.
 */

import { UserError } from '../../../machine/errors.ts'
import { onAbort } from '../../../machine/wait.ts'

/** A thread of the process, which can be sent commands. */
export interface InspectedThread {
  readonly name: string
  call(method: string, params?: Readonly<Record<string, unknown>>): Promise<unknown>
}

export type InspectorEvents = {
  /** Called for each running worker, and for each one that starts later. */
  readonly thread: (thread: InspectedThread) => void
  readonly threadEnded: (thread: InspectedThread) => void
  /** Called when the main thread has finished and is waiting for this client to disconnect. */
  readonly ending: () => void
}

type Message = {
  readonly id?: number
  readonly method?: string
  readonly params?: {
    readonly sessionId: string
    readonly message?: string
    readonly workerInfo?: { readonly title?: string }
  }
  readonly result?: unknown
  readonly error?: { readonly message?: string }
}
type PendingReply = ReturnType<typeof Promise.withResolvers<unknown>>

const ANSWER_MS_MAX = 15_000
const MAIN_THREAD = 'main'
/** Matches the prefix of a worker's title, as in `[worker 1] protocol`. */
const WORKER_TITLE = /^\[worker \d+\] (?=.)/

export class InspectorClient {
  readonly main: InspectedThread
  readonly closed: Promise<void>
  isClosed = false
  readonly #socket: WebSocket
  readonly #events: InspectorEvents | undefined
  readonly #workers = new Map<string, InspectedThread>()
  readonly #pendingReplies = new Map<string, PendingReply>()
  #lastId = 0

  /** Resolves when `events.thread` has been called for every worker that runs. */
  static async open(
    url: string,
    signal: AbortSignal,
    events?: InspectorEvents,
  ): Promise<InspectorClient> {
    signal.throwIfAborted()
    const socket = new WebSocket(url)
    const opened = Promise.withResolvers<void>()
    socket.onopen = () => opened.resolve()
    socket.onerror = () =>
      opened.reject(new UserError(`could not connect to the inspector at ${url}`))
    const abort = onAbort(signal, () => {
      opened.reject(signal.reason)
      socket.close()
    })
    await opened.promise.finally(() => abort[Symbol.dispose]())
    const client = new InspectorClient(socket, events)
    await client.main.call('NodeRuntime.notifyWhenWaitingForDisconnect', { enabled: true })
    await client.main.call('NodeWorker.enable', { waitForDebuggerOnStart: false })
    return client
  }

  private constructor(socket: WebSocket, events: InspectorEvents | undefined) {
    this.#socket = socket
    this.#events = events
    this.main = { name: MAIN_THREAD, call: (method, params) => this.#call(method, params) }
    const closed = Promise.withResolvers<void>()
    this.closed = closed.promise
    socket.onmessage = ({ data }) => this.#receive(JSON.parse(String(data)))
    socket.onerror = () => socket.close()
    socket.onclose = () => {
      this.isClosed = true
      closed.resolve()
      for (const reply of this.#pendingReplies.values()) reply.reject(goneError())
      this.#pendingReplies.clear()
    }
  }

  /** Disconnects, and changes nothing in the process. */
  async close(): Promise<void> {
    this.#socket.close()
    await this.closed
  }

  async #call(method: string, params: object = {}, sessionId = ''): Promise<unknown> {
    if (this.isClosed) throw goneError()
    const id = ++this.#lastId
    const reply: PendingReply = Promise.withResolvers()
    const key = `${sessionId} ${id}`
    using _timer = setTimeout(() => {
      reply.reject(
        new UserError(`the process did not answer ${method}`, { suggestion: BUSY_ADVICE }),
      )
    }, ANSWER_MS_MAX)
    this.#pendingReplies.set(key, reply)
    const message = JSON.stringify({ id, method, params })
    if (sessionId === '') this.#socket.send(message)
    else this.#sendToWorker(message, sessionId)
    return await reply.promise.finally(() => this.#pendingReplies.delete(key))
  }

  /** The main thread's confirmation that it has relayed the message is ignored. */
  #sendToWorker(message: string, sessionId: string): void {
    const params = { sessionId, message }
    const method = 'NodeWorker.sendMessageToWorker'
    this.#socket.send(JSON.stringify({ id: ++this.#lastId, method, params }))
  }

  #receive(message: Message, sessionId = ''): void {
    if (message.id !== undefined) {
      const reply = this.#pendingReplies.get(`${sessionId} ${message.id}`)
      if (message.error === undefined) reply?.resolve(message.result)
      else reply?.reject(new UserError(`the inspector returned an error: ${message.error.message}`))
      return
    }
    const { params } = message
    if (sessionId !== '') return
    if (message.method === 'NodeRuntime.waitingForDisconnect') this.#events?.ending()
    if (params === undefined) return
    switch (message.method) {
      case 'NodeWorker.attachedToWorker':
        this.#onWorkerAttached(params.sessionId, params.workerInfo?.title ?? '')
        return
      case 'NodeWorker.detachedFromWorker': {
        const worker = this.#workers.get(params.sessionId)
        this.#workers.delete(params.sessionId)
        for (const [key, reply] of this.#pendingReplies) {
          if (key.startsWith(`${params.sessionId} `)) reply.reject(goneError())
        }
        if (worker !== undefined) this.#events?.threadEnded(worker)
        return
      }
      case 'NodeWorker.receivedMessageFromWorker':
        this.#receive(JSON.parse(params.message ?? '{}'), params.sessionId)
        return
    }
  }

  #onWorkerAttached(sessionId: string, title: string): void {
    const worker: InspectedThread = {
      name: title.replace(WORKER_TITLE, ''),
      call: (method, params) => this.#call(method, params, sessionId),
    }
    this.#workers.set(sessionId, worker)
    this.#events?.thread(worker)
  }
}

const BUSY_ADVICE = 'The process may be busy or stopped. Try --backend perf.'

function goneError(): UserError {
  return new UserError('the process exited or closed its inspector')
}
