/** The calls with which an adapter reaches a running member. Disposal ends whatever they started. */
import { get, type IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import { basename, extname } from 'node:path'
import { buffer, text as readText } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { systemCode } from '../../machine/errors.ts'
import { onAbort } from '../../machine/wait.ts'
import type { Member, RunningMember } from '../../subjects/adapter.ts'
import type { MemberProcess } from '../members/member-process.ts'

const RELAY = fileURLToPath(new URL(`./port-relay${extname(import.meta.url)}`, import.meta.url))
let relaysStarted = 0

/** Starts a process on the member's host. */
type Start = (command: readonly string[]) => Promise<MemberProcess>

type Headers = Readonly<Record<string, string>>

export class MemberAccess implements AsyncDisposable {
  readonly member: RunningMember
  readonly #start: Start
  readonly #closed = new AbortController()
  readonly #processes = new Set<MemberProcess>()
  /** Socket paths by TCP port. */
  readonly #relays = new Map<number, Promise<string>>()

  constructor(member: Member, start: Start) {
    const { signal } = this.#closed
    this.#start = start
    this.member = {
      ...member,
      exec: (command) => this.#exec(command),
      get: (target, path) =>
        this.download(target, path, signal).then((body) => new TextDecoder().decode(body)),
      request: (target, text) =>
        this.#requestVia(target, (socket) => exchange(socket, text, signal)),
    }
  }

  /** Like the member's `get`, for binary data. */
  download(
    target: number | string,
    path: string,
    signal: AbortSignal,
    headers: Headers = {},
  ): Promise<Buffer> {
    return this.#requestVia(target, (socket) => httpGet(socket, path, signal, headers))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed.abort()
    for (const one of this.#processes) one.signal('SIGKILL')
    await Promise.all([...this.#processes].map(({ exited }) => exited))
  }

  async #exec(command: readonly string[]): Promise<string> {
    if (!Array.isArray(command)) throw new Error('exec takes an array: [executable, ...arguments]')
    const child = await this.#spawn(command)
    child.endInput()
    const lines: string[] = []
    for await (const { text } of child.lines()) lines.push(text)
    const { code, signal } = await child.exited
    if (code === 0) return lines.join('\n')
    const output = child.stderrTail.trim() || (lines.at(-1) ?? '')
    throw new Error(`${basename(command[0] ?? '')} exited with ${code ?? signal}: ${output}`)
  }

  async #requestVia<Answer>(
    target: number | string,
    send: (socket: string) => Promise<Answer>,
  ): Promise<Answer> {
    if (typeof target === 'string') return send(target)
    const relay = this.#relays.get(target) ?? this.#openRelay(target)
    this.#relays.set(target, relay)
    return send(await relay).catch((error: unknown) => {
      const isClosed = ['ECONNRESET', 'EPIPE'].includes(systemCode(error) ?? '')
      throw isClosed ? new Error(`port ${target} refused or closed the connection`) : error
    })
  }

  async #openRelay(port: number): Promise<string> {
    const { dataDir, host } = this.member
    const path = `${dataDir}-${relaysStarted++}.sock`
    const relay = await this.#spawn([process.execPath, RELAY, path, String(port), host])
    for await (const _listening of relay.lines()) return path
    throw new Error(`cannot reach port ${port}: ${relay.stderrTail}`)
  }

  async #spawn(command: readonly string[]): Promise<MemberProcess> {
    this.#closed.signal.throwIfAborted()
    const child = await this.#start(command)
    if (this.#closed.signal.aborted) child.signal('SIGKILL')
    this.#processes.add(child)
    void child.exited.then(() => this.#processes.delete(child))
    return child
  }
}

async function httpGet(
  socketPath: string,
  path: string,
  signal: AbortSignal,
  headers: Headers,
): Promise<Buffer> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get({ socketPath, path, signal, headers }, resolve).on('error', reject)
  })
  const body = await buffer(response)
  const { statusCode = 0 } = response
  if (statusCode >= 200 && statusCode < 300) return body
  // A query string may hold a token.
  throw new Error(`GET ${path.split('?')[0]} returned status ${statusCode}`)
}

async function exchange(path: string, text: string, signal: AbortSignal): Promise<string> {
  signal.throwIfAborted()
  const socket = connect({ path })
  using _abort = onAbort(signal, () => socket.destroy())
  socket.write(text)
  const answer = await readText(socket)
  // An empty response is an error, so that it is not mistaken for an empty member list.
  if (answer === '') throw new Error('the connection was refused, or closed without an answer')
  return answer
}
