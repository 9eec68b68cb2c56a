/** The warm-up of a few slowly probing built-in agents. They warm up their own code before they join, and are then idle. */
import type { RunOptions } from './run-options.ts'

/** So few probes do not disturb a baseline. */
const PROBES_PER_SECOND_MAX = 10
/** The shortest baseline takes 300 ms, and begins when the harness has collected its garbage. */
const WARM_UP_MS_MIN = 400
/** The longest baseline takes half of this. */
const OTHERS_WARM_UP_MS_MIN = 2000
/** More than the share of the baseline RTT, which is measured meanwhile. */
const SHARE_OF_RUN = 1 / 15

/** Whether the members leave this machine idle during their warm-up, so that the baseline RTT can be measured meanwhile. */
export function hasQuietWarmUp(options: RunOptions): boolean {
  const { program, nodes, protocol, warmupMs, hosts, updates, partner, weather, peers } = options
  return (
    program.isOurs &&
    options.isSimulated !== true &&
    [hosts, updates, partner, weather, peers].every((option) => option === undefined) &&
    warmupMs >= WARM_UP_MS_MIN &&
    (nodes * 1000) / protocol.probeIntervalMs <= PROBES_PER_SECOND_MAX
  )
}

/** Whether the baseline RTT is measured during the warm-up. Other programs may turn out to be too busy for that. */
export function hasBaselineInWarmUp(options: RunOptions): boolean {
  const { program, isSingleRun, warmupMs, hosts } = options
  if (program.isOurs) return hasQuietWarmUp(options)
  return isSingleRun === true && hosts === undefined && warmupMs >= OTHERS_WARM_UP_MS_MIN
}

/** The default warm-up, shortened for a short and quiet run. That only has to outlast the gossip about the joins. */
export function neededWarmUpMs(options: RunOptions): number {
  const { scenario, warmupMs, durationMs, protocol } = options
  // Older builds load their telemetry after they have joined. Without gossip rounds, updates spread with the probes.
  const settlesQuickly = options.program.isSoleAgent === true && protocol.gossipIntervalMs > 0
  if (scenario !== 'steady' || !settlesQuickly || !hasQuietWarmUp(options)) return warmupMs
  const neededMs = Math.max(WARM_UP_MS_MIN, gossipMs(options), SHARE_OF_RUN * durationMs)
  return Math.min(warmupMs, Math.round(neededMs))
}

/** How long an update is gossiped. Half a round more allows for a first round that reaches fewer members. */
function gossipMs({ nodes, protocol }: RunOptions): number {
  const transmits = protocol.retransmitFactor * Math.ceil(Math.log10(nodes + 1))
  const fanout = Math.max(1, Math.min(protocol.gossipFanout, nodes - 1))
  return (Math.ceil(transmits / fanout) + 0.5) * protocol.gossipIntervalMs
}
