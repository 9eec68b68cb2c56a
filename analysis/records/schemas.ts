/** Building blocks that the schemas of stored formats share. */
import { z } from 'zod'

export const count = z.number().int().nonnegative()

export function readonlyObject<Shape extends z.ZodRawShape>(shape: Shape) {
  return z.object(shape).readonly()
}
