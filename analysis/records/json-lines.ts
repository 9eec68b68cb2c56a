/** JSON Lines: one row per line. */
import type { z } from 'zod'
import { parseStored } from './parse-stored.ts'
import { linesOf } from './text-lines.ts'

export type ParsedRows<T> = {
  readonly rows: readonly T[]
  /** Lines that cannot be read. */
  readonly problemCount: number
}

export function formatJsonLines(rows: readonly unknown[]): string {
  return rows.map((row) => `${JSON.stringify(row)}\n`).join('')
}

export function parseJsonLines<T>(text: string, schema: z.ZodType<T>): ParsedRows<T> {
  const lines = linesOf(text).filter((line) => line !== '')
  const rows = lines.flatMap((line) => {
    const read = parseStored(line, schema)
    return read.ok ? [read.value] : []
  })
  return { rows, problemCount: lines.length - rows.length }
}
