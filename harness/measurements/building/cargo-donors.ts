/**
 * Chooses the donor of a checkout's compiled crates. The build script or macro of a dependency can read any variable or file without
 * telling Cargo, so a copied crate may be out of date. That is harmless only if every side gets the same copy:
 *
 *     an earlier build, or the author's `target` --> the base --> the candidate
 *
 * The first arrow needs two commits that differ only in source code and prose, because Cargo then keeps the same crates on both sides.
 * The second needs the same settings files, and leaves changed requirements to Cargo.
 */
import { basename, dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { useEntry } from '../../machine/files/cache-use.ts'
import { readCargoManifest, tableOf } from '../../subjects/building/cargo-manifest.ts'
import { ADAPTER_FILE } from '../../subjects/project-folder.ts'
import { listBuilds } from './build-cache.ts'
import { type CargoLayout, copyCrates, outputFolder } from './cargo-dependencies.ts'
import { mapPerCommand } from './command-scope.ts'
import { differingPaths, type Ids, INERT, listCommit } from './commit-files.ts'

export type CargoCheckout = {
  readonly repository: string
  /** Equal for builds of one project with the same commands and variables, and part of their folders' names. */
  readonly family: string
  readonly tree: string
  readonly ids: Ids
  /** The paths that it gets from the working tree. */
  readonly supplied: readonly string[]
  /** For a base: the files of the commit that it will be compared with. */
  readonly candidateIds: Ids | undefined
  readonly cache: string
}

/** Earlier builds may be of other branches, with other settings. */
const EARLIER_BUILDS_MAX = 4
const OF_CARGO = /(?:^|\/)Cargo\.(?:toml|lock)$/

const offered = mapPerCommand<CargoCheckout[]>()

/** Undefined if there are no crates to copy. Vendored ones count as a registry's, although a commit can edit them. */
export function cargoLayout(ids: Ids, command: string): CargoLayout | undefined {
  const paths = [...ids.keys()]
  const roots = paths.filter((path) => basename(path) === 'Cargo.toml').map(dirname)
  const isVendored = paths.some((path) => basename(path) === '.cargo-checksum.json')
  return roots.length === 0 || isVendored ? undefined : { roots, output: outputFolder(command) }
}

/** Makes a checkout the donor of the later ones of this command. Call it once its dependencies are compiled. */
export function offerCrates(checkout: CargoCheckout): void {
  const key = checkout.repository + checkout.family
  offered.set(key, [checkout, ...(offered.get(key) ?? [])])
}

export async function takeCrates(checkout: CargoCheckout, layout: CargoLayout): Promise<void> {
  const { repository, family, tree, ids, supplied, candidateIds, cache } = checkout
  const ofCommand = offered.get(repository + family)
  if (ofCommand !== undefined) {
    const donor = ofCommand.find((one) => hasSameSettings(one, checkout))
    if (donor !== undefined) await copyCrates(donor.tree, tree, layout)
    return
  }
  if (candidateIds === undefined || changedSettings(ids, candidateIds, supplied).length > 0) return
  const earlier = (await listBuilds(cache)).filter(
    ({ mark, folder }) => mark.repository === repository && basename(folder).includes(family),
  )
  for (const donor of earlier.slice(0, EARLIER_BUILDS_MAX)) {
    await using _use = await useEntry(donor.folder)
    const ofDonor = await listCommit(donor.tree, donor.mark.checkout).catch(() => undefined)
    if (ofDonor === undefined || changedSettings(ofDonor.ids, ids, supplied).length > 0) continue
    if (await copyCrates(donor.tree, tree, layout)) return
  }
  await copyCrates(repository, tree, layout)
}

/** Of Cargo's own files, a dependency reads only the tables that are meant for it. */
function hasSameSettings(one: CargoCheckout, other: CargoCheckout): boolean {
  const metadataIn = (tree: string, path: string): unknown[] => {
    const manifest = readCargoManifest(join(tree, dirname(path)))
    return ['package', 'workspace'].map((table) => tableOf(manifest[table])['metadata'])
  }
  return changedSettings(one.ids, other.ids, [...one.supplied, ...other.supplied]).every(
    (path) =>
      OF_CARGO.test(path) &&
      isDeepStrictEqual(metadataIn(one.tree, path), metadataIn(other.tree, path)),
  )
}

/**
 * The differing files that can affect a dependency. One that includes Rust source or prose names that file to Cargo. A commit
 * that lacks the adapter or a supplied file uses that of the working tree.
 */
function changedSettings(one: Ids, other: Ids, supplied: readonly string[]): string[] {
  const isBorrowed = (path: string): boolean =>
    one.has(path) !== other.has(path) && [ADAPTER_FILE, ...supplied].includes(path)
  return differingPaths(one, other).filter(
    (path) =>
      !path.endsWith('.rs') && !INERT.some((inert) => inert.test(path)) && !isBorrowed(path),
  )
}
