/** The smallest changes that matter in a comparison. A share is relative to the base, and `--margin` raises any that it exceeds. */

export const MARGINS = {
  /** Timings, counts and other tools' samples, unless `--margin` sets another. */
  usual: 0.05,
  /** What a ✓ rules out in RTT p50, whichever is more. With `--margin` or a gate, it rules out the margin. */
  rttBound: { share: 0.1, amountS: 20e-6 },
  /** Beside instructions, CPU time and resident memory only guard against what Valgrind does not see. */
  rough: 0.25,
  /** A change in a timing that noise seldom explains. */
  timingBound: 0.15,
  /** One more slow probe in 400. Where they are common, a small shift of all RTTs adds more, so a share applies too. `--margin` does not. */
  slowProbes: { amount: 0.0025, share: 0.2 },
  /** The other kinds of request beside an inferred RTT, which have few samples in a run. */
  otherRequests: 0.15,
  /** The difference in the share of requests that get their reply. `--margin` does not apply. */
  replies: 0.01,
  /** The difference in the share of missed deliveries. `--margin` does not apply. */
  missedUpdates: 0.001,
} as const

/** Margins that are multiples of the comparison's own. */
export const MARGIN_FACTORS = {
  /** A member's counts, such as allocations, barely depend on the machine, so they show much smaller changes than timings do. */
  counter: 0.2,
  gauge: 2,
  /** The machine's speed drifts between runs that were not interleaved. That can move any time, and a counter may be one. */
  drift: 4,
} as const

/** The margins of the sections of `--all`, by metric or by counted measure. A smaller regression is still a row, and fails the gate. */
export const SECTION_MARGINS: Readonly<Record<string, number>> = {
  'rtt.p99': 0.25,
  'detection.all': 0.2,
  // It includes the start of the processes, so only a doubling is a regression.
  convergence: 1,
  'updates.latency.p50': 0.2,
  'updates.cpuPerUpdate': 0.15,
  'cpu.perAgent': 0.15,
  'traffic.bytesPerMember': 0.1,
  'messages.bytesPerAgent': 0.1,
  'memory.perAgent': 0.25,
  instructions: 0.15,
  cpuS: 0.15,
  allocations: 0.15,
  allocatedBytes: 0.25,
  liveBytes: 0.25,
  residentBytes: 0.25,
  syscalls: 0.15,
  sentBytes: 0.1,
}

/** In untimed trials, a change must reach both a share of the lower side and an amount. `--margin` does not apply. */
const TRACED_MARGINS = {
  instructions: { share: 0.05, amount: 0 },
  syscalls: { share: 0.1, amount: 0.25 },
  waits: { share: 0.5, amount: 0.5 },
  messages: { share: 0.1, amount: 0.25 },
  messageBytes: { share: 0.05, amount: 2 },
  bytesPerMinute: { share: 0.5, amount: 64 * 1024 },
} as const

/** `work` multiplies the amount, for rates that cover more than one unit of work. */
export function tracedMargin(kind: keyof typeof TRACED_MARGINS, lower: number, work = 1): number {
  const { share, amount } = TRACED_MARGINS[kind]
  return Math.max(work * amount, share * lower)
}
