/**
 * Untimed clusters that start with the first timed round, and idle beside all rounds. When the timing has its answer, they have formed
 * and warmed up, and their memory has been read, so only the tools' own time is left.
 */
import type { UntimedTrial } from '../../../analysis/records/explanation.ts'
import { onAbort } from '../../machine/wait.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import type { Bystander } from '../blocks/round.ts'
import type { Question } from './read-clusters.ts'
import { type Traced, traceSides } from './trace-sides.ts'
import { BLOCKS_NEEDED } from './tracing.ts'
import type { TracedSides } from './untimed-round.ts'

type Started = {
  readonly stop: AbortController
  readonly ask: (question: Question) => void
  readonly trials: UntimedTrial[]
  readonly result: Promise<Traced | undefined>
}

export class Standby implements Bystander, AsyncDisposable {
  readonly blocks = BLOCKS_NEEDED
  readonly #context: Pick<Context, 'signal' | 'observer'>
  #started: Started | undefined

  constructor(context: Pick<Context, 'signal' | 'observer'>) {
    this.#context = context
  }

  async start(sides: TracedSides): Promise<void> {
    const { observer } = this.#context
    const stop = new AbortController()
    const signal = AbortSignal.any([this.#context.signal, stop.signal])
    const { promise: question, resolve: ask } = Promise.withResolvers<Question>()
    const { promise: listening, resolve: onListening } = Promise.withResolvers<void>()
    const trials: UntimedTrial[] = []
    const release = onAbort(signal, () => ask({}))
    const trace = { question, onListening, trials, isSerial: false }
    // Whatever has failed is tried again when nothing else runs.
    const result = traceSides(sides, trace, { signal, observer })
      .catch(() => undefined)
      .finally(() => release[Symbol.dispose]())
    this.#started = { stop, ask, trials, result }
    await Promise.race([listening, result])
  }

  /** Adds to `trials`. Returns undefined if other clusters must answer. The timed ones may then be to blame, so only an exit counts. */
  async answer(question: Question, trials: UntimedTrial[], signal: AbortSignal) {
    if (this.#started === undefined) return undefined
    const { stop, ask, result, trials: own } = this.#started
    using _abort = onAbort(signal, () => stop.abort())
    ask(question)
    const traced = await result
    const explanation = traced?.lacksClusters === false ? traced.explanation : undefined
    trials.push(...own.filter(({ exits }) => explanation || exits.length > 0))
    return explanation
  }

  async dismiss(): Promise<void> {
    this.#started?.stop.abort()
    await this.#started?.result
    this.#started = undefined
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.dismiss()
  }
}
