/** The fields that every observation has. */

/** The placeholder observer for log lines from several members that do not identify their writer. */
export const UNKNOWN_WRITER = '(unlabelled)'

/** Where an observation came from. */
export type Reference = {
  /** A file, an archive entry, an interface or a run id. */
  readonly source: string
  /** Counted from 1. */
  readonly line?: number | undefined
  readonly packet?: number | undefined
  /** The log message, or a summary of the packet. */
  readonly text?: string | undefined
}

/**
 * Members appear as the input spells them: a name, an id, `host` or `host:port` (`[host]:port` for IPv6).
 * An ephemeral port is left out. Readers do not resolve identities.
 */
export type ObservationBase = {
  /** Seconds since 1970; NaN if the input has no timestamp. */
  readonly atS: number
  /** The member that logged the line or sent the packet. A log's writer may be a label: its pod, host or file. */
  readonly observer: string
  /** The member that the observation is about; empty if the input does not say. */
  readonly subject: string
  /** Set for a gossip pool with WAN timing: Consul's WAN pool and Nomad's servers. */
  readonly isWan?: boolean | undefined
  readonly ref: Reference
}
