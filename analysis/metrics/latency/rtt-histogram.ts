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

/** Merges encoded histograms. */
export function mergeHistograms(encodings: readonly string[]): Histogram {
  const histogram = emptyHistogram()
  for (const encoding of encodings) {
    try {
      histogram.add(decodeFromCompressedBase64(encoding, 64))
    } catch {
      // A chart can do without a run whose histogram is damaged.
    }
  }
  return histogram
}

/** V2-compressed, base64. */
export function encodeHistogram(histogram: Histogram): string {
  return encodeIntoCompressedBase64(histogram)
}

/** Uses 64-bit counts, so that no run is long enough to overflow them. */
function emptyHistogram(): Histogram {
  return build({ bitBucketSize: 64, autoResize: true, numberOfSignificantValueDigits: 3 })
}
