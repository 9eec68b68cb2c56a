/** The size limit on the metadata that a member publishes. */
import { METADATA_BYTES_MAX } from './message.ts'

/** The length of the metadata in UTF-8. */
export function metadataBytes(metadata: string): number {
  return new TextEncoder().encode(metadata).length
}

/** Throws if the metadata is too long. Callers validate user input beforehand, so a failure here is a bug. */
export function assertMetadata(metadata: string): void {
  const sizeBytes = metadataBytes(metadata)
  if (METADATA_BYTES_MAX < sizeBytes) {
    throw new RangeError(`metadata is ${sizeBytes} bytes; at most ${METADATA_BYTES_MAX}`)
  }
}
