/**
 * Searches for an input that makes a target throw, violate an invariant, hang, or take superlinear time. After fixing
 * such a bug, add its input to `known-inputs.ts`.
 */
import { Script } from 'node:vm'
import * as fc from 'fast-check'
import { runDetails } from '../support/run-details.ts'
import { LAST_BYTES, slowness } from './growth.ts'
import { mutated, mutatedJson, type Swelling, swelling, swollen } from './inputs.ts'
import type { Target } from './target.ts'

/** The time spent on each seed, and on shrinking a failing input. */
const ROUND_MS = 5000
const SHRINKING_MS = 30_000
/** An input counts as a hang after this time. No target normally needs a hundredth of it. */
const ENDLESS_MS = 20_000

/** A fixed number of inputs has no time limit but this one, which a busy machine does not reach. */
const ALL_INPUTS_MS = 300_000

/** When a round ends: after this many inputs, or after this time. */
type Extent = { readonly inputs: number } | { readonly ms: number }

export class Counterexample extends Error {
  override readonly name = 'Counterexample'
}

/** Returns the number of inputs that the target handled in `durationMs`. Throws the first `Counterexample`. */
export async function fuzz(target: Target, firstSeed: number, durationMs: number): Promise<number> {
  const endMs = performance.now() + durationMs
  let inputs = 0
  for (let seed = firstSeed; performance.now() < endMs; seed++) {
    const half = { ms: Math.min(ROUND_MS, durationMs) / 2 }
    inputs += await fuzzSeed(target, seed, half, half, takes)
  }
  return inputs
}

/** Like `fuzz`, for the first mutated and the first swelling inputs of one seed. */
export async function fuzzSeed(
  target: Target,
  seed: number,
  mutations: Extent,
  swellings: Extent,
  judge: typeof takes,
): Promise<number> {
  const { samples, isJson } = target
  const changed = isJson ? fc.oneof(mutatedJson(samples), mutated(samples)) : mutated(samples)
  const take = (input: Buffer | Swelling) => judge(target, input)
  const tried = await round(changed, take, seed, mutations)
  return tried + (await round(swelling(samples), take, seed, swellings))
}

/** Throws if the target handles the input incorrectly or too slowly. */
export function takes(target: Target, input: Buffer | Swelling): void {
  if (Buffer.isBuffer(input)) {
    target.check(input)
    return
  }
  const problem = slowness((sizeBytes) => swollen(input, sizeBytes), target.read)
  if (problem !== undefined) throw new Error(problem)
}

/** Like `takes`, but measures no time, so a busy machine cannot change the result. */
export function takesUntimed(target: Target, input: Buffer | Swelling): void {
  if (Buffer.isBuffer(input)) target.check(input)
  else target.read(swollen(input, LAST_BYTES))
}

async function round<Input>(
  inputs: fc.Arbitrary<Input>,
  take: (input: Input) => void,
  seed: number,
  extent: Extent,
): Promise<number> {
  let latest: Input | undefined
  const property = fc.property(inputs, (input) => {
    latest = input
    const startMs = performance.now()
    take(input)
    if (performance.now() - startMs > ENDLESS_MS) throw new Error('the target hung')
  })
  const [numRuns, roundMs] =
    'inputs' in extent ? [extent.inputs, ALL_INPUTS_MS] : [Number.POSITIVE_INFINITY, extent.ms]
  const search = (timeMs: number, options: fc.Parameters<[Input]>) => {
    const plugins = [fc.interruptAfterTimeLimit(timeMs)]
    try {
      return interruptibly(Math.ceil(timeMs) + ENDLESS_MS, () =>
        runDetails(property, { seed, numRuns, plugins, ...options }),
      )
    } catch (hang) {
      throw new Counterexample(told(seed, latest, hang))
    }
  }
  const found = await search(roundMs, { endOnFailure: true })
  if (!found.failed) return found.numRuns
  const smaller = await search(SHRINKING_MS, { path: found.counterexamplePath ?? '' })
  const { counterexample, errorInstance } = smaller.failed ? smaller : found
  throw new Counterexample(told(seed, counterexample?.[0], errorInstance))
}

const SCRIPT = new Script('fuzzing()')

/** Runs `work` with a timeout that also interrupts synchronous loops and regular expressions. Starting one costs more than most inputs do. */
function interruptibly<Result>(timeoutMs: number, work: () => Result): Result {
  Object.assign(globalThis, { fuzzing: work })
  return SCRIPT.runInThisContext({ timeout: timeoutMs })
}

function told(seed: number, input: unknown, reason: unknown): string {
  const text = Buffer.isBuffer(input) ? input.toString('latin1') : input
  const why = reason instanceof Error ? reason.stack : reason
  return `${why}\nThe input: ${JSON.stringify(text)}\nAgain: --seed ${seed}`
}
