/** Reads any number of captures as one stream of observations. */

import { UnansweredLog, unansweredPing } from '../../packets/ping.ts'
import type { UnansweredPing } from '../../records/unanswered-ping.ts'
import type { SourceCoverage } from '../model/coverage.ts'
import type { Capture } from './capture-reader.ts'
import { clockWarning } from './capture-warnings.ts'
import { mergeCaptures } from './merge-captures.ts'
import { PacketPipeline, type PipelineOptions } from './packet-pipeline.ts'

export type CaptureOptions = Pick<PipelineOptions, 'decoders' | 'hasKeys' | 'observe'> & {
  readonly onUnanswered?: ((ping: UnansweredPing) => void) | undefined
}

const NOTABLE_OFFSET_S = 0.1

export async function observeCaptures(
  captures: readonly Capture[],
  options: CaptureOptions,
): Promise<SourceCoverage> {
  const names = captures.map(({ name }) => name)
  const unanswered = new UnansweredLog()
  const pipeline = new PacketPipeline(names, {
    ...options,
    listener: { onCycle: (ping) => unanswered.add(ping) },
  })
  const { summaries, sections } = await mergeCaptures(captures, pipeline)
  pipeline.flush()
  for (const ping of unanswered.pings)
    options.onUnanswered?.(unansweredPing(ping, (atNs) => pipeline.secondsAt(atNs)))
  const coverage = pipeline.coverage(
    summaries.map((summary, index) => ({ ...summary, name: names[index] ?? '' })),
  )
  const clocks = sections
    .filter(({ offsetS }) => Math.abs(offsetS) >= NOTABLE_OFFSET_S)
    .map(({ capture, offsetS }) => clockWarning(names[capture] ?? '', offsetS))
  return { ...coverage, warnings: [...coverage.warnings, ...clocks] }
}
