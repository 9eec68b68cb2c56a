/**
 * RTTs as HDR histograms of whole nanoseconds with three significant digits, in the standard V2
 * base64 encoding that every HdrHistogram tool reads.
 */
import {
  build,
  decodeFromCompressedBase64,
  encodeIntoCompressedBase64,
  type Histogram,
} from 'hdr-histogram-js'

const NANOSECONDS = 1e9

/** Builds an HDR histogram from samples in seconds. Values below 1 ns count as 1 ns. */
export function histogramOf(sequences: readonly Float64Array[]): Histogram {
  const histogram = emptyHistogram()
  for (const sequence of sequences) {
    for (const sampleS of sequence) {
      histogram.recordValue(Math.max(1, Math.round(sampleS * NANOSECONDS)))
    }
  }
  return histogram
}

export type MergedHistograms = {
  readonly histogram: Histogram
  /** The index of each encoding that could not be decoded, with the reason. */
  readonly problems: readonly { readonly index: number; readonly reason: string }[]
}

/** Merges encoded histograms. Invalid input is reported in the result, not thrown. */
export function mergeHistograms(encodings: readonly string[]): MergedHistograms {
  const histogram = emptyHistogram()
  const problems: { index: number; reason: string }[] = []
  encodings.forEach((encoding, index) => {
    try {
      histogram.add(decodeFromCompressedBase64(encoding, 64))
    } catch (error) {
      problems.push({ index, reason: error instanceof Error ? error.message : String(error) })
    }
  })
  return { histogram, problems }
}

/** V2-compressed, base64. */
export function encodeHistogram(histogram: Histogram): string {
  return encodeIntoCompressedBase64(histogram)
}

/** Uses 64-bit counts, so that no run is long enough to overflow them. */
function emptyHistogram(): Histogram {
  return build({ bitBucketSize: 64, autoResize: true, numberOfSignificantValueDigits: 3 })
}
