/** A count of what was observed, against the count that a question needs for a ✓. */
import { z } from 'zod'
import { readonlyObject } from './schemas.ts'

export const evidence = readonlyObject({
  /** A noun phrase: `a usable run of the base`, `allocations in the join phase`. */
  name: z.string(),
  /** `seen` and `needed` are absent before version 0.9.0. */
  seen: z.number().optional(),
  needed: z.number().optional(),
  /** Whether `seen` reaches `needed`. */
  isPresent: z.boolean(),
  /** Nothing at all can be judged without it, so its absence fails every gate. */
  isEssential: z.literal(true).optional(),
  /** Why the evidence is missing, if that is known. */
  reason: z.string().optional(),
})

export type Evidence = z.infer<typeof evidence>

/** A condition counts as one if it holds. */
export function evidenceFor(
  name: string,
  count: number | boolean,
  { needed = 1, ...more }: Pick<Evidence, 'needed' | 'isEssential' | 'reason'> = {},
): Evidence {
  const seen = Number(count)
  return { name, seen, needed, isPresent: seen >= needed, ...more }
}

/** Without such a run there is nothing to judge, so every gate fails. */
export function usableRun(count: number | boolean, owner?: string): Evidence {
  const name = owner === undefined ? 'a usable run' : `a usable run of ${owner}`
  return evidenceFor(name, count, { isEssential: true })
}
