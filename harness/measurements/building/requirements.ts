/** Reads what manifests require, and frees a lock file of the versions that were chosen for other requirements. */
import { basename } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { jsonObject } from '../../machine/json-object.ts'
import { isTable, parseToml, tableOf } from '../../subjects/building/cargo-manifest.ts'

/** For each package, the distinct constraints on its version, sorted. */
export type Requirements = Readonly<Record<string, readonly string[]>>

type Locked = { readonly name: string; readonly needs: readonly string[] }

const REQUIREMENT_TABLE =
  /[dD]ependenc|^(?:patch|replace|overrides|resolutions|sources|requires-python)$/
/** The keys of a dependency that leave its version open. */
const USAGE = /^(?:features|default[-_]features|optional|workspace)$/

/** `manifests` has their texts by their paths. A manifest that is a program counts as one requirement. */
export function requirementsIn(manifests: Readonly<Record<string, string>>): Requirements {
  const found = Object.entries(manifests).flatMap(([path, text]): [string, unknown][] => {
    if (path.endsWith('.json')) return entriesIn(jsonObject(text))
    return path.endsWith('.toml') ? entriesIn(parseToml(text)) : [[path, text.trim()]]
  })
  const constraints = new Map<string, Set<string>>()
  for (const [name, constraint] of found)
    constraints.set(
      name,
      (constraints.get(name) ?? new Set<string>()).add(JSON.stringify(constraint)),
    )
  return Object.fromEntries([...constraints].map(([name, all]) => [name, [...all].sort()]).sort())
}

function entriesIn(value: unknown): [string, unknown][] {
  return Object.entries(tableOf(value)).flatMap(([key, child]): [string, unknown][] => {
    if (!REQUIREMENT_TABLE.test(key)) return entriesIn(child)
    if (!isTable(child)) return [[key, child]]
    // Cargo's patches are grouped by their registry.
    const tables = key === 'patch' ? Object.values(child).map(tableOf) : [child]
    const read = key === 'overrides' ? overridesOf : constraintsOf
    return tables.flatMap((table) => Object.entries(table).flatMap(read))
  })
}

/** npm nests the overrides that apply only below a package, and a name may end with a version. */
function overridesOf([key, value]: [string, unknown]): [string, unknown][] {
  const nested = Object.entries(tableOf(value)).flatMap(overridesOf)
  return [[key.replace(/(?<=.)@.*/, ''), [key, value]], ...nested]
}

function constraintsOf([name, value]: [string, unknown]): [string, unknown][] {
  if (!isTable(value)) return [[name, value]]
  const fields = Object.entries(value).filter(([key]) => !USAGE.test(key))
  const real = typeof value['package'] === 'string' ? value['package'] : name
  return fields.flatMap(([key, field]): [string, unknown][] =>
    key === 'version' ? [[real, field]] : [[real, [key, field]]],
  )
}

/**
 * The lock file at `path` for a commit that requires `wanted`, without the packages that any of `others` requires differently.
 * The package manager then resolves those as in a fresh clone. Undefined if nothing of the file can be kept.
 */
export function fitLock(
  path: string,
  text: string,
  wanted: Requirements,
  others: readonly Requirements[],
): string | undefined {
  const changed = others.flatMap((other) =>
    Object.keys({ ...wanted, ...other }).filter(
      (name) => !isDeepStrictEqual(wanted[name], other[name]),
    ),
  )
  const name = basename(path)
  // Go's file has only checksums, and Yarn's has an entry for each requirement.
  if (changed.length === 0 || name === 'go.sum' || name === 'yarn.lock') return text
  const common = Object.keys(wanted).filter((one) => !changed.includes(one))
  if (name === 'Cargo.lock') return fitCargoLock(text, changed, common)
  return name.endsWith('.json') ? fitNpmLock(text, changed, common) : undefined
}

/** Whether a side that requires `other` gets a newly resolved version of a package that `wanted` has too. */
export function wouldResolveAgain(
  manifest: string,
  wanted: Requirements,
  other: Requirements,
): boolean {
  // Go's versions follow from its manifest alone.
  if (manifest === 'go.mod') return false
  // The other lock files are dropped as a whole.
  if (manifest !== 'Cargo.toml' && manifest !== 'package.json')
    return !isDeepStrictEqual(wanted, other)
  return Object.keys(wanted).some(
    (name) => name in other && !isDeepStrictEqual(wanted[name], other[name]),
  )
}

function fitCargoLock(text: string, changed: string[], common: string[]): string {
  const entries = text.split(/^(?=\[)/m).map((entry) => ({
    entry,
    name: /^name = "(.+)"/m.exec(entry)?.[1] ?? '',
    needs: entry.match(/(?<=^ +")[\w-]+/gm) ?? [],
  }))
  // The project's own crates stay, but lead to nothing: their manifests say what they need now.
  const fetched = entries.filter(({ entry }) => /^source = /m.test(entry))
  const freed = freedPackages(fetched, changed, common)
  return entries
    .filter((one) => !fetched.includes(one) || !freed.has(one.name))
    .map(({ entry }) => entry)
    .join('')
}

function fitNpmLock(text: string, changed: string[], common: string[]): string | undefined {
  const { packages, dependencies: _forOldNpm, ...header } = jsonObject(text) ?? {}
  if (!isTable(packages)) return undefined
  const namesAlong = (place: string): string[] => place.split(/(?:^|\/)node_modules\//).slice(1)
  const locked = Object.entries(packages).map(([place, entry]) => ({
    name: namesAlong(place).at(-1) ?? '',
    needs: entriesIn(entry).map(([name]) => name),
  }))
  const freed = freedPackages(locked, changed, common)
  const kept = Object.entries(packages).filter(
    ([place]) => !namesAlong(place).some((name) => freed.has(name)),
  )
  return JSON.stringify({ ...header, packages: Object.fromEntries(kept) }, undefined, 2)
}

/** The changed packages, and those that are only needed through them. */
function freedPackages(
  locked: readonly Locked[],
  changed: readonly string[],
  common: readonly string[],
): Set<string> {
  const kept = new Set(common)
  // The loop also visits the names that it adds.
  for (const name of kept) {
    const needs = locked.flatMap((one) => (one.name === name ? one.needs : []))
    for (const need of needs) if (!changed.includes(need)) kept.add(need)
  }
  return new Set(locked.map(({ name }) => name).filter((name) => !kept.has(name)))
}
