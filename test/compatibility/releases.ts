/** The snapshots and stored data of each release, in test/fixtures/released/. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { keyPaths } from './surface.ts'

export const RELEASES = [
  'd7fabc1',
  'adf5e96',
  '37d17c4',
  'a3ca451',
  'bbf65de',
  'ad1203b',
  '9025641',
  '8107793',
  '5a17844',
  'd8434e6',
  'cbf066c',
  'aca6c27',
  '15df49d',
  'fee1bf9',
] as const
export type Release = (typeof RELEASES)[number]

export function releasedFile(release: Release, name: string): string {
  return fileURLToPath(new URL(`../fixtures/released/${release}/${name}`, import.meta.url))
}

export function readSnapshot<T>(release: Release, name: string): T {
  return JSON.parse(readFileSync(releasedFile(release, `${name}.json`), 'utf8')) as T
}

/** Command lines that only read stored data. */
const READS =
  /^(?:runs|history|report|visualize|explain|compare|field --from|analyze-trace|\S+ diff)\b/

/** The command lines of `json-keys.json` with their keys, divided into those that read the release's stored data and the others. */
export function releasedKeys(release: Release): Record<'reading' | 'others', [string, string[]][]> {
  const lines = Object.entries(readSnapshot<Record<string, string[]>>(release, 'json-keys'))
  return {
    reading: lines.filter(([line]) => READS.test(line)),
    others: lines.filter(([line]) => !READS.test(line)),
  }
}

/** Unpacks the results/ and traces/ that the release wrote. */
export function unpackStored(release: Release, folder: string): void {
  execFileSync('tar', ['-xzf', releasedFile(release, 'stored.tar.gz'), '-C', folder])
}

export function missingFrom(current: readonly string[], released: readonly string[]): string[] {
  return released.filter((entry) => !current.includes(entry))
}

/**
 * For commands that must measure to print anything. The end-to-end tests that run them call this. `absent` lists the
 * keys that the releases did not print in this case either.
 */
export function assertReleasedKeys(
  command: string,
  printed: unknown,
  absent: readonly string[] = [],
): void {
  const released = RELEASES.filter((release) =>
    existsSync(releasedFile(release, 'measured-keys.json')),
  ).flatMap(
    (release) =>
      readSnapshot<Record<string, string[]>>(release, 'measured-keys')[command] ??
      assert.fail(`${release} has no snapshot of ${command}`),
  )
  assert.deepEqual(missingFrom(absent, missingKeys(printed, released)), [])
}

/** Keys below a null or an empty list are not required, because those depend on the measurement. */
export function missingKeys(printed: unknown, released: readonly string[]): string[] {
  const current = keyPaths(printed)
  const parentOf = (path: string) => path.slice(0, path.lastIndexOf('.'))
  const objects = new Set(['', ...current.map(parentOf)])
  const required = released.filter((path) => objects.has(parentOf(path)))
  return missingFrom(current, required)
}
