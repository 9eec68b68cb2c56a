/** Runs captures through the packet pipeline, with every registered decoder. */

import type { Capture } from '../../analysis/explain/captures/capture-reader.ts'
import {
  type CaptureOptions,
  observeCaptures,
} from '../../analysis/explain/captures/observe-captures.ts'
import type { SourceCoverage } from '../../analysis/explain/model/coverage.ts'
import { createDecoders } from '../cluster/packets/decoders.ts'

type Options = Pick<CaptureOptions, 'observe' | 'onUnanswered'> & {
  readonly keys: readonly Uint8Array[]
}

export async function readCaptures(
  captures: readonly Capture[],
  { keys, observe, onUnanswered }: Options,
): Promise<SourceCoverage[]> {
  if (captures.length === 0) return []
  const decoders = createDecoders(keys)
  return [
    await observeCaptures(captures, { decoders, hasKeys: keys.length > 0, observe, onUnanswered }),
  ]
}
