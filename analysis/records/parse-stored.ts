/** Parses stored JSON. Invalid input and unsupported versions are reported in the result, not thrown. */
import type { z } from 'zod'

/** The parsed `Fields`, or why the input is invalid. */
export type Parsed<Fields> =
  Readonly<{ ok: true } & Fields> | { readonly ok: false; readonly problem: string }

export type Stored<T> = Parsed<{ value: T }>

/** Functions that upgrade a document to the current schema, by source version. */
export type Upgrades = Readonly<Record<number, z.ZodType>>

/** Checks `version` first, if given, because a mismatch explains any other validation error. */
export function parseStored<T>(
  text: string,
  schema: z.ZodType<T>,
  version?: number,
  upgrades: Upgrades = {},
): Stored<T> {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    return { ok: false, problem: `not JSON: ${error instanceof Error ? error.message : error}` }
  }
  if (isDeep(value)) return { ok: false, problem: `nested more than ${DEPTH_MAX} levels deep` }
  const found = (value as { schemaVersion?: unknown } | null)?.schemaVersion
  if (version === undefined || found === version) return checked(value, schema)
  const upgrade = typeof found === 'number' ? upgrades[found] : undefined
  if (upgrade !== undefined) {
    const upgraded = checked(value, upgrade)
    return upgraded.ok ? checked(upgraded.value, schema) : upgraded
  }
  const what = typeof found === 'number' ? `schemaVersion ${found}` : 'no schemaVersion'
  return { ok: false, problem: `${what}; this swimbench reads version ${version}` }
}

/** Far deeper than any valid document. Much deeper nesting could not be serialized again. */
const DEPTH_MAX = 100

function isDeep(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null) return false
  return depth > DEPTH_MAX || Object.values(value).some((inner) => isDeep(inner, depth + 1))
}

function checked<T>(value: unknown, schema: z.ZodType<T>): Stored<T> {
  const parsed = schema.safeParse(value)
  if (parsed.success) return { ok: true, value: parsed.data }
  const [issue] = parsed.error.issues
  return { ok: false, problem: `${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'invalid'}` }
}
