/**
 * A client for the inspector of a Node process. Messages for a worker thread are relayed by the main thread.
 */

import { UserError } from '../../machine/errors.ts'
import { unhinderedTimeout } from '../../machine/unhindered-time.ts'
import { onAbort } from '../../machine/wait.ts'
import type { Connection } from './connection.ts'
import type { InspectorPort } from './inspector-port.ts'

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
const BUSY_ADVICE = 'The process may be busy or stopped. Try --backend perf.'
const MAIN_THREAD = 'main'
/** Matches the prefix of a worker's title, as in `[worker 1] protocol`. */
const WORKER_TITLE = /^\[worker \d+\] (?=.)/

export class InspectorClient {
  readonly main: InspectedThread
  readonly closed: Promise<void>
  readonly #pid: number
  readonly #connection: Connection
  readonly #events: InspectorEvents | undefined
  readonly #workers = new Map<string, InspectedThread>()
  readonly #pendingReplies = new Map<string, PendingReply>()
  #lastId = 0
  #isClosed = false

  /** Resolves when `events.thread` has been called for every worker that runs. */
  static async open(
    port: InspectorPort,
    signal: AbortSignal,
    events?: InspectorEvents,
  ): Promise<InspectorClient> {
    signal.throwIfAborted()
    // An inspector sends nothing before the first command, by which time the client exists.
    const connection = await port.connect((text) => client.#receive(JSON.parse(text)), signal)
    const client: InspectorClient = new InspectorClient(port.pid, connection, events)
    try {
      await client.main.call('NodeRuntime.notifyWhenWaitingForDisconnect', { enabled: true })
      await client.main.call('NodeWorker.enable', { waitForDebuggerOnStart: false })
    } catch (error) {
      connection.close()
      throw error
    }
    return client
  }

  private constructor(pid: number, connection: Connection, events: InspectorEvents | undefined) {
    this.#pid = pid
    this.#connection = connection
    this.#events = events
    this.main = { name: MAIN_THREAD, call: (method, params) => this.#call(method, params) }
    this.closed = connection.closed.then(() => this.#onClosed())
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Disconnects, and changes nothing in the process. */
  async close(): Promise<void> {
    this.#connection.close()
    await this.closed
  }

  #onClosed(): void {
    this.#isClosed = true
    for (const reply of this.#pendingReplies.values()) reply.reject(goneError())
    this.#pendingReplies.clear()
  }

  async #call(method: string, params: object = {}, sessionId = ''): Promise<unknown> {
    if (this.#isClosed) throw goneError()
    const id = ++this.#lastId
    const reply: PendingReply = Promise.withResolvers()
    const key = `${sessionId} ${id}`
    using timeout = unhinderedTimeout(this.#pid, ANSWER_MS_MAX)
    using _abort = onAbort(timeout.signal, () => {
      reply.reject(
        new UserError(`the process did not answer ${method}`, { suggestion: BUSY_ADVICE }),
      )
    })
    this.#pendingReplies.set(key, reply)
    const message = JSON.stringify({ id, method, params })
    if (sessionId === '') this.#connection.send(message)
    else this.#sendToWorker(message, sessionId)
    try {
      return await reply.promise
    } finally {
      this.#pendingReplies.delete(key)
    }
  }

  /** The main thread's confirmation that it has relayed the message is ignored. */
  #sendToWorker(message: string, sessionId: string): void {
    const params = { sessionId, message }
    const method = 'NodeWorker.sendMessageToWorker'
    this.#connection.send(JSON.stringify({ id: ++this.#lastId, method, params }))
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

function goneError(): UserError {
  return new UserError('the process exited or closed its inspector')
}
