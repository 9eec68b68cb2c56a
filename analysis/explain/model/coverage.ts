/** How much of the input was understood. */

import type { Product, Reference } from '../../records/observation.ts'

/** A group of similar gossip-layer warnings or errors that match no known log message. */
export type UnrecognizedMessage = { readonly count: number; readonly example: Reference }

/** One writer's repetitions, in one source, of a warning or error that no message table understood. */
export type UnreadLines = {
  /** Identifies the message. It is not redacted, and never shown. */
  readonly shape: string
  readonly writer: string
  readonly count: number
  readonly example: Reference & { readonly text: string }
  /** Whether the message comes from a gossip, ring or membership component. */
  readonly isGossip: boolean
  /** Set for a fatal error: the time of the last one, or NaN if the log has no timestamps. */
  readonly fatalAtS?: number | undefined
}

export type CoverageWarning = {
  readonly message: string
  /** What to collect or change. */
  readonly advice: string | null
  /** The missing data could hide a problem, so the status cannot be "healthy". */
  readonly isBlindSpot: boolean
  /** The input shows a fault beside gossip, which belongs in the headline. */
  readonly isHeadline?: boolean
}

/** Coverage statistics for one input, or for several inputs that were read as one stream. */
export type SourceCoverage = {
  readonly source: string
  readonly unit: 'lines' | 'packets' | 'rows'
  readonly read: number
  /** Recognized as part of the gossip layer. */
  readonly understood: number
  /** Counts by reason, such as `unrelated`, `duplicate`, `encrypted` or `truncated`. */
  readonly skipped: Readonly<Record<string, number>>
  readonly products: readonly Product[]
  readonly unrecognized: readonly UnrecognizedMessage[]
  readonly unread?: readonly UnreadLines[]
  /** The number of unread warnings and errors, including those that are too rare to be kept in `unread`. */
  readonly unreadCount?: number
  readonly warnings: readonly CoverageWarning[]
  /** Explains the errors that are known to be harmless. */
  readonly notes?: readonly string[]
  /** The member name assumed for log lines without a host or pod label. It is derived from the file's path. */
  readonly assumedWriter?: string | undefined
  /** Set if the input came from Kubernetes. */
  readonly kubernetes?:
    | {
        readonly namespace: string | undefined
        readonly pods: readonly string[]
        /** Set if swimbench collected the pods: the kubectl context, or empty for the current one. */
        readonly context?: string
      }
    | undefined
  /** The first and last timestamp, including unrelated lines, in seconds since 1970. */
  readonly fromS?: number | undefined
  readonly toS?: number | undefined
}
