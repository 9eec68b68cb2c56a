/** Reads and writes the JSON files that describe results and their plans. */

import type { z } from 'zod'
import { parseStored } from '../../analysis/records/parse-stored.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { writeWhole } from '../machine/files/write.ts'

export type Parsed<T> =
  (T & { readonly ok: true }) | { readonly ok: false; readonly problem: string }

/** Throws the same kind of error whether the file is missing, unreadable or invalid. `noun` names its content. */
export async function readJson<T>(
  path: string,
  parse: (text: string) => Parsed<T>,
  noun: string,
  advice: ConstructorParameters<typeof UserError>[1] = {
    suggestion: 'Start again without --resume.',
  },
): Promise<T> {
  const parsed = await readText(path).then(
    parse,
    (error): Parsed<T> => ({ ok: false, problem: messageOf(error) }),
  )
  if (parsed.ok) return parsed
  throw new UserError(`${path} is not a valid ${noun}: ${parsed.problem}`, advice)
}

export async function readPlan<T>(path: string, schema: z.ZodType<T>): Promise<T> {
  return (await readJson(path, (text) => parseStored(text, schema), 'plan')).value
}

export function jsonText(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`
}

let writeQueue: Promise<unknown> = Promise.resolve()

/** Writes are serialized, so that the newest state ends up on disk even if several runs finish at the same time. */
export function writeStored(folder: string, file: string, value: unknown): Promise<void> {
  const text = typeof value === 'string' ? value : jsonText(value)
  const written = writeQueue.then(() => writeWhole(folder, file, text))
  writeQueue = written.catch(() => {})
  return written
}
