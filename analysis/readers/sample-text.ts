/** The public entry to the readers in `samples/`. */
import { parseSamples } from './samples/parse-samples.ts'
import type { ParsedSamples } from './samples/series.ts'

export type { ParsedSamples }

/** `command` selects one of several commands, benchmarks or columns. A number, as `Array.map` passes, is ignored. */
export function parseSampleText(text: string, command?: string | number): ParsedSamples {
  return parseSamples(text, { label: typeof command === 'string' ? command : undefined })
}
