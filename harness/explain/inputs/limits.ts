/** The limits on input files and archives. docs/reference/inputs.md states them. */
import { refuse } from '../../machine/option.ts'

const FILES_MAX = 100_000
/** The maximum nesting of compression and archives. A `.tar.gz` counts as two layers. */
const LAYERS_MAX = 6
/** The maximum compression ratio. Repetitive logs reach a few hundred; one repeated byte reaches a thousand. */
const EXPANSION_MAX = 500
/** Output up to this size is accepted at any ratio. */
const EXPANSION_FREE_BYTES = 64 * 2 ** 20
const BUFFERED_MIB_MAX = 256

const EXTRACT = 'Extract the logs that you need and pass those.'

export function checkFileCount(name: string, count: number): void {
  if (count > FILES_MAX)
    refuse(`${name} has more than ${FILES_MAX} files`, 'Pass only the gossip logs.')
}

export function checkLayers(name: string, layers: number): void {
  if (layers > LAYERS_MAX)
    refuse(`${name} has more than ${LAYERS_MAX} nested layers of archives and compression`, EXTRACT)
}

export function checkExpansion(name: string, packedBytes: number, unpackedBytes: number): void {
  if (unpackedBytes > Math.max(EXPANSION_FREE_BYTES, EXPANSION_MAX * packedBytes)) {
    refuse(`${name} expands to more than ${EXPANSION_MAX} times its size`, EXTRACT)
  }
}

export function checkBuffered(name: string, bytes: number): void {
  if (bytes > BUFFERED_MIB_MAX * 2 ** 20) {
    refuse(
      `${name} is a zip file inside another archive and larger than ${BUFFERED_MIB_MAX} MiB`,
      EXTRACT,
    )
  }
}
