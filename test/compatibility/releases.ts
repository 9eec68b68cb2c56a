/** The snapshots and stored data of each release, in test/fixtures/released/. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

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
  '175406f',
  '38c2279',
] as const
export type Release = (typeof RELEASES)[number]

export function releasedFile(release: Release, name: string): string {
  return fileURLToPath(new URL(`../fixtures/released/${release}/${name}`, import.meta.url))
}

export function readSnapshot<T>(release: Release, name: string): T {
  return JSON.parse(readFileSync(releasedFile(release, `${name}.json`), 'utf8')) as T
}

/** Unpacks the results/ and traces/ that the release wrote. */
export function unpackStored(release: Release, folder: string): void {
  execFileSync('tar', ['-xzf', releasedFile(release, 'stored.tar.gz'), '-C', folder])
}
