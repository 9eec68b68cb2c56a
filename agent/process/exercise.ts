/** The calls that the `exercise` command makes. Metadata is the only state that an application can give the agent. */
import { METADATA_BYTES_MAX } from '../protocol/message.ts'
import { metadataBytes } from '../protocol/metadata.ts'

/** Each takes a size from 0 to the limit. */
const CALLS: readonly ((sizeBytes: number) => string)[] = [
  (sizeBytes) => 'm'.repeat(sizeBytes),
  (sizeBytes) => String(sizeBytes).padEnd(METADATA_BYTES_MAX, 'm'),
  (sizeBytes) => filled('ä€😀', sizeBytes),
  (sizeBytes) => filled('"\\\n\0', sizeBytes),
  () => '',
]

/** The metadata to set. The seed's lowest byte chooses its kind, and the other bytes its size. */
export function exerciseMetadata(seed: number): string {
  const call = CALLS[(seed % 256) % CALLS.length] as (typeof CALLS)[number]
  return call((seed >>> 8) % (METADATA_BYTES_MAX + 1))
}

function filled(text: string, sizeBytes: number): string {
  return text.repeat(Math.floor(sizeBytes / metadataBytes(text)))
}
