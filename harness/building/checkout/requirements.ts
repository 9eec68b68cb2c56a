/** Reads what manifests require. */
import { isDeepStrictEqual } from 'node:util'
import { isObject } from '../../../analysis/readers/logs/fields.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { parseToml, tableOf } from '../libraries/cargo-manifest.ts'

/** For each package, the distinct constraints on its version, sorted. */
export type Requirements = Readonly<Record<string, readonly string[]>>

const REQUIREMENT_TABLE = /[dD]ependenc|^(?:sources|requires-python)$/
/** These can replace any package, also one that the manifest does not name. They count as one requirement. */
const OVERRIDE_TABLE = /^(?:patch|replace|overrides|resolutions)$/
const OVERRIDES = 'all overrides'
/** The keys of a dependency that leave its version open. */
const USAGE = /^(?:features|default[-_]features|optional|workspace)$/

/** The project's own versions, by the files that have them. The first group is the text before one. */
const OWN_VERSIONS: readonly (readonly [RegExp, RegExp])[] = [
  [
    /package(?:-lock)?\.json$|shrinkwrap\.json$/,
    /((?:^\{|"": \{)\s*"name": "[^"]*",)\s*"version": "[^"]*"/g,
  ],
  [/uv\.lock$/, /^()version = .*(?=\s+source = \{ (?:virtual|editable|directory))/gm],
  [/Cargo\.lock$/, /^()version = ".*"$(?!\s+source)/gm],
  [/Gemfile\.lock$/, /(remote: \.\s+specs:\s+\S+) \(.*\)/g],
  [
    /(?:pyproject|Cargo)\.toml$/,
    /^(\[(?:project|(?:workspace\.)?package|tool\.poetry)\]\s(?:(?!\[).*\s)*?)version *=.*/gm,
  ],
]

/** A manifest or lock file as it is after any release of the project. Any other text stays as it is. */
export function withoutOwnVersion(path: string, text: string): string {
  const [, version] = OWN_VERSIONS.find(([name]) => name.test(path)) ?? []
  return version ? text.replace(version, '$1') : text
}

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

/** What a manifest of Python, Ruby or PHP requires, as text without its order, its comments and the project's own version. */
export function packagesIn(path: string, text: string): string {
  if (/\.(?:toml|json)$/.test(path))
    return JSON.stringify(text ? requirementsIn({ [path]: text }) : {})
  const lines = withoutOwnVersion(path, text)
    .split('\n')
    .map((line) => line.replace(/(?:^|\s)#.*/, '').trim())
  const isCode = /setup\.\w+$|\.gemspec$/.test(path)
  const isRequirement = (line: string): boolean =>
    /require[sm]|dependency|[<>=~]=|^['"]?[\w.-]+['"]?,?$/.test(line)
  return lines
    .filter((line) => line !== '' && (!isCode || isRequirement(line)))
    .sort()
    .join('\n')
}

/** The exact versions that a text of any format gives right after the name of a package, sorted. */
export function pinnedVersions(name: string, text: string): string {
  const spelling = name.split(/[-_.]/).map(RegExp.escape).join('[-_.]')
  const pin = `(?<![a-z\\d_-])${spelling}[\\s"',:={(@_-]*(?:version[\\s"':=]*)?v?(\\d+(?:\\.\\d+)+)`
  const versions = text.matchAll(new RegExp(pin, 'gi')).map(([, version]) => version)
  return [...new Set(versions)].sort().join()
}

function entriesIn(value: unknown): [string, unknown][] {
  return Object.entries(tableOf(value)).flatMap(([key, child]): [string, unknown][] => {
    if (OVERRIDE_TABLE.test(key)) return [[OVERRIDES, child]]
    if (!REQUIREMENT_TABLE.test(key)) return entriesIn(child)
    return isObject(child) ? Object.entries(child).flatMap(constraintsOf) : [[key, child]]
  })
}

function constraintsOf([name, value]: [string, unknown]): [string, unknown][] {
  if (!isObject(value)) return [[name, value]]
  const fields = Object.entries(value).filter(([key]) => !USAGE.test(key))
  const real = typeof value['package'] === 'string' ? value['package'] : name
  return fields.flatMap(([key, field]): [string, unknown][] =>
    key === 'version' ? [[real, field]] : [[real, [key, field]]],
  )
}

/** Whether a side that requires `other` gets a newly resolved version of a package that `wanted` has too. */
export function wouldResolveAgain(
  manifest: string,
  wanted: Requirements,
  other: Requirements,
): boolean {
  // Go's versions follow from its manifest alone.
  if (manifest === 'go.mod') return false
  // The other manifests are not read package by package.
  if (manifest !== 'Cargo.toml' && manifest !== 'package.json')
    return !isDeepStrictEqual(wanted, other)
  const common = Object.keys(wanted).filter((name) => name in other)
  return [...common, OVERRIDES].some((name) => !isDeepStrictEqual(wanted[name], other[name]))
}
