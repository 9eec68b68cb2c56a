/** The part of a stored `check.json` that lists and tables need. */
import { z } from 'zod'
import { RESULTS, type Result } from './result.ts'

const result = z.enum(RESULTS)

export const checkSummary = z.object({
  id: z.string(),
  startedAt: z.iso.datetime(),
  implementation: z.object({ name: z.string(), version: z.string().nullable() }),
  command: z.string(),
  cases: z.array(z.object({ name: z.string(), result, runs: z.array(z.object({ result })) })),
})

export type CheckSummary = z.infer<typeof checkSummary>

/** `12 passed, 2 not-guaranteed` */
export function countsText(cases: readonly { readonly result: Result }[]): string {
  return RESULTS.flatMap((kind) => {
    const count = cases.filter((one) => one.result === kind).length
    return count === 0 ? [] : `${count} ${kind}`
  }).join(', ')
}
