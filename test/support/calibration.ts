/**
 * An error rate needs hundreds of trials, which only `npm run bench -- calibrations` makes. The suite makes the first tenth of the
 * same seeded trials, and compares all of their results with a pin. While the pin holds, the code computes what was calibrated.
 */
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'

export const IS_FULL = process.env['FULL_CALIBRATION'] !== undefined
const PINNED_SHARE = 0.1
/** The last digits of a number may depend on the version of V8. */
const DIGITS = 5

type Calibration<Result> = {
  readonly trials: number
  /** Returns the figures that the verdict rests on, such as intervals and p-values, so that the pin notices a small change. */
  trial(index: number): Result | Promise<Result>
  /** Asserts the rates. It gets the results of all trials. */
  judge(results: readonly Result[]): void
  readonly pin: string
}

export async function calibrate<Result>({
  trials,
  trial,
  judge,
  pin,
}: Calibration<Result>): Promise<void> {
  const pinnedCount = Math.ceil(trials * PINNED_SHARE)
  const results: Result[] = []
  while (results.length < (IS_FULL ? trials : pinnedCount))
    results.push(await trial(results.length))
  if (IS_FULL) judge(results)
  assertPinned(results.slice(0, pinnedCount), pin)
}

/** In a full calibration, call it after the rates have been asserted. */
export function assertPinned(results: unknown, pin: string): void {
  const digest = digestOf(results)
  const remedy = IS_FULL
    ? `The rates hold, so change the pin to '${digest}'.`
    : 'To check the rates and get the new pin, run this file with FULL_CALIBRATION=1.'
  assert.ok(digest === pin, `The results do not have the pin '${pin}'. ${remedy}`)
}

function digestOf(results: unknown): string {
  const text = JSON.stringify(results, (_, value) =>
    typeof value === 'number' ? value.toPrecision(DIGITS) : value,
  )
  return hash('sha256', text).slice(0, 8)
}

/** Prints and returns the share of the results for which `applies` is true. */
export function shareOf<Result>(
  label: string,
  results: readonly Result[],
  applies: (one: Result) => unknown,
): number {
  const count = results.filter(applies).length
  console.log(`${count} of ${results.length} ${label}`)
  return count / results.length
}
