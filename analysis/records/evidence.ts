/** Something that a question must have observed before it can get a ✓. */
import { z } from 'zod'
import { readonlyObject } from './schemas.ts'

export const evidence = readonlyObject({
  /** A noun phrase: `a usable run of the base`, `allocations in the join phase`. */
  name: z.string(),
  isPresent: z.boolean(),
  /** Nothing at all can be judged without it, so its absence fails every gate. */
  isEssential: z.literal(true).optional(),
  /** Why it is missing, if that is known. */
  reason: z.string().optional(),
})

export type Evidence = z.infer<typeof evidence>
