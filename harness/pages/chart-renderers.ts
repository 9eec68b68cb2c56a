/** The processes that draw charts. Their crash or hang is an exception here. */
import { availableParallelism } from 'node:os'
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Chart } from '../../analysis/charts/chart.ts'
import { type RunningCommand, startCommand } from '../machine/command.ts'
import { RENDER_MS_MAX } from './rendering.ts'

const PROCESSES_MAX = 2

type ChartProcess = { child: RunningCommand; lines: AsyncGenerator<string, void> }

export class ChartRenderers implements AsyncDisposable {
  readonly all: readonly ChartRenderer[]

  /** `timeoutMs` is the time for one file. */
  constructor(timeoutMs = RENDER_MS_MAX) {
    const length = Math.min(PROCESSES_MAX, availableParallelism())
    this.all = Array.from({ length }, () => new ChartRenderer(timeoutMs))
  }

  /** Starts the processes before there is a chart to draw. */
  prepare(): void {
    for (const renderer of this.all) renderer.prepare()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.all.map((renderer) => renderer[Symbol.asyncDispose]()))
  }
}

/** A process of `chart-process.ts`. It is started on first use, and again after it has been disposed of. */
export class ChartRenderer implements AsyncDisposable {
  readonly #timeoutMs: number
  #running: Promise<ChartProcess> | undefined
  /** The format that has hung. Waiting for it again with every chart would take minutes. */
  #hung: 'svg' | 'png' | undefined

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs
  }

  prepare(): void {
    // `draw` reports a failure.
    this.#start().catch(() => {})
  }

  /** Yields the SVG, and then the PNG if this machine can produce it. */
  async *draw({ table: _, ...chart }: Chart): AsyncGenerator<string | Uint8Array> {
    if (this.#hung === 'svg') throw this.#timeoutError()
    let isComplete = false
    try {
      const running = await this.#start()
      running.child.write(`${JSON.stringify(chart)}\n`)
      yield JSON.parse(await this.#read(running, 'svg'))
      const png = await this.#read(running, 'png')
      if (png !== '') yield Buffer.from(png, 'base64')
      isComplete = true
    } finally {
      // The next chart must not get the rest of this one's output.
      if (!isComplete) await this[Symbol.asyncDispose]()
    }
  }

  #start(): Promise<ChartProcess> {
    this.#running ??= startChartProcess()
    return this.#running
  }

  #timeoutError(): Error {
    return new Error(`the renderer did not finish within ${this.#timeoutMs / 1000} s`)
  }

  async #read({ child, lines }: ChartProcess, format: 'svg' | 'png'): Promise<string> {
    if (this.#hung === format) throw this.#timeoutError()
    using _deadline = setTimeout(() => {
      this.#hung = format
      child.signal('SIGKILL')
    }, this.#timeoutMs)
    const { value } = await lines.next()
    if (this.#hung === format) throw this.#timeoutError()
    if (value !== undefined) return value
    const { signal } = await child.exited
    const lastLine = (await child.lastWords()).trim().split('\n').at(-1)
    throw new Error(signal ? `the renderer crashed (${signal})` : lastLine || 'the renderer exited')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const starting = this.#running
    this.#running = undefined
    const child = (await starting?.catch(() => undefined))?.child
    await child?.stop(0)
    child?.stdout.destroy()
  }
}

async function startChartProcess(): Promise<ChartProcess> {
  const entry = new URL(`./chart-process${extname(import.meta.url)}`, import.meta.url)
  // Bound, because the charts are still drawn after Ctrl-C.
  const options = { stdin: 'pipe', bound: true } as const
  const child = await startCommand(process.execPath, [fileURLToPath(entry)], options)
  return { child, lines: child.lines() }
}
