/** A connection to all threads of a Node process. Ending it closes the inspector, unless that was open before. */
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { messageOf } from '../../machine/errors.ts'
import { isRunning, readProcess } from '../../machine/process-info.ts'
import { unhinderedTimeout } from '../../machine/unhindered-time.ts'
import { onlyOnce } from '../../machine/wait.ts'
import { CLOSE_COMMAND } from './connection.ts'
import { type InspectedThread, InspectorClient } from './inspector-client.ts'
import { type InspectedProcess, type InspectorPort, openInspector } from './inspector-port.ts'

export class InspectorSession implements AsyncDisposable {
  /** The main thread, and the workers that are running. */
  readonly threads = new Set<InspectedThread>()
  /** Called for a worker that starts or ends from now on. */
  onThread: { started?(thread: InspectedThread): void; ended?(): void } = {}
  /** Only the first call has an effect. */
  readonly release = onlyOnce(() => this.#disconnect())
  readonly pid: number
  readonly #port: InspectorPort
  readonly #process: ReturnType<typeof readProcess>
  #client: InspectorClient | undefined
  #isEnding = false

  static async open(inspected: InspectedProcess, signal: AbortSignal): Promise<InspectorSession> {
    const session = new InspectorSession(await openInspector(inspected, signal))
    try {
      await session.#connect(signal)
      return session
    } catch (error) {
      await session.release()
      throw error
    }
  }

  private constructor(port: InspectorPort) {
    this.pid = port.pid
    this.#port = port
    this.#process = readProcess(port.pid)
  }

  get main(): InspectedThread | undefined {
    return this.#client?.main
  }

  /** Node does not exit while a client is connected to its inspector, so a finished process waits for us. */
  get hasEnded(): boolean {
    return this.#isEnding || this.#client?.isClosed === true
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release()
  }

  async #connect(signal: AbortSignal): Promise<void> {
    this.#client = await InspectorClient.open(this.#port, signal, {
      thread: (thread) => {
        this.threads.add(thread)
        this.onThread.started?.(thread)
      },
      threadEnded: (thread) => {
        if (this.threads.delete(thread)) this.onThread.ended?.()
      },
      ending: () => {
        this.#isEnding = true
      },
    })
    this.threads.add(this.#client.main)
    if (!(await this.#port.isOpen())) await this.#port.dismissCloser?.()
  }

  #isAlive(): boolean {
    return this.#process !== undefined && isRunning(this.#process)
  }

  async #disconnect(): Promise<readonly Finding[]> {
    const stillOpenWarning: Finding = {
      code: 'inspector-open',
      message: `the inspector of process ${this.pid} is still open`,
      advice: 'Every user of this machine can debug the process until it is restarted.',
    }
    try {
      const client = this.#client?.isClosed === false ? this.#client : await this.#reconnect()
      if (client === undefined) return []
      if (this.#port.wasOpen || this.#isEnding || !(await this.#port.isOpen())) {
        const disabled = [...this.threads].map((thread) => thread.call('Profiler.disable'))
        await Promise.allSettled(disabled)
        await client.close()
        const message = `the inspector of process ${this.pid} was open before the capture, without an --inspect option, and stays open`
        return this.#port.wasLeftOpen && !this.#isEnding ? [{ ...stillOpenWarning, message }] : []
      }
      const closing = client.main.call(CLOSE_COMMAND.method, CLOSE_COMMAND.params)
      // The inspector may close the connection before it has answered.
      await Promise.race([client.closed, closing.catch(() => {})])
      await client.close()
      return (await this.#port.closed()) ? [] : [stillOpenWarning]
    } catch (error) {
      return this.#isAlive()
        ? [{ ...stillOpenWarning, message: `${stillOpenWarning.message}: ${messageOf(error)}` }]
        : []
    } finally {
      await this.#port.dismissCloser?.()
    }
  }

  /** Connects again if the connection failed or broke. Undefined if the inspector does not need to be closed. */
  async #reconnect(): Promise<InspectorClient | undefined> {
    if (!this.#isAlive() || this.#port.wasOpen || !(await this.#port.isOpen())) return undefined
    using timeout = unhinderedTimeout(this.pid, 5000)
    return await InspectorClient.open(this.#port, timeout.signal)
  }
}

/** A thread can have any name, so characters that are unsafe in a file name are replaced. */
export function threadFileName({ name }: InspectedThread): string {
  return name.replace(/[^\w.-]+/g, '_').slice(0, 60) || 'thread'
}
