/** The option `--peers`, and the subjects and places for which it is refused. */

import { needs } from '../../analysis/metrics/catalogue.ts'
import { integer, refuse } from '../machine/option.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import type { FormatName } from './formats/registry.ts'

const PEERS_MAX = 20_000

export const peers = integer(
  `Add up to ${PEERS_MAX} scripted peers, to measure what a member costs in a large cluster.`,
  {
    description:
      'One process plays them all, in the virtual network. Faults hit the peers, --nodes defaults to 1, and RTT and detection time are not measured.',
    min: 1,
    max: PEERS_MAX,
  },
)

type Sizes = { readonly nodes?: number | undefined; readonly peers?: number | undefined }

/** The number of real members. `given` has the options without their defaults. */
export function nodesFrom(given: Sizes, defaultNodes: number): number {
  if (given.peers !== undefined) return given.nodes ?? 1
  if (given.nodes === 1)
    refuse(
      '--nodes: Expected an integer greater than or equal to 2 but received: 1',
      'A single member needs --peers.',
    )
  return given.nodes ?? defaultNodes
}

/** A scenario's cost is what exceeds the rate in the warm-up, so that rate needs this long to measure. */
const REST_MS = 10_000

type Timing = {
  readonly peers?: number | undefined
  readonly duration?: number | undefined
  readonly warmup?: number | undefined
  readonly scenario?: unknown
  readonly updates?: unknown
}

/** How a run among peers replaces the default warm-up and duration. `given` has the options without their defaults. */
export function restToRest(
  given: Timing,
  warmupMs: number,
): { warmupMs: number; untilRest?: true } {
  if (given.peers === undefined) return { warmupMs }
  const isQuiet = (given.scenario ?? 'steady') === 'steady' && given.updates === undefined
  return {
    warmupMs: given.warmup ?? Math.max(warmupMs, isQuiet ? 0 : REST_MS),
    ...(given.duration === undefined && !isQuiet && { untilRest: true }),
  }
}

/** Throws if scripted peers cannot talk to this program. */
export function peerFormatOf(program: MemberProgram): FormatName {
  const { name, isOurs, isBuiltIn, adapted, facts } = program
  if (isOurs) return 'swimbench'
  if (facts?.peerFormat) return facts.peerFormat(program)
  // An adapter around our agent chooses a cluster name that the peers cannot know.
  const decoder = adapted?.adapter.decoder
  if (decoder === 'memberlist') return decoder
  const ownAdapter = isBuiltIn
    ? ''
    : " If it is built on memberlist, give it an adapter with decoder: 'memberlist'."
  return refuse(
    `--peers cannot be used with ${name}: scripted peers do not speak its wire format`,
    `Use --nodes for a cluster of real members.${ownAdapter}`,
  )
}

/** Refuses a flag that would take the peers out of the virtual network of this machine. */
export function refusePeersWith(flag: string): never {
  return refuse(
    `--peers cannot be combined with ${flag}: scripted peers exist only in the virtual network of this machine, so that they never reach a real cluster`,
    'Remove one of the two.',
  )
}

export function refuseScriptedMetrics(metrics: readonly string[]): void {
  const metric = metrics.find((id) => needs(id, 'real-peers'))
  if (metric === undefined) return
  refuse(
    `${metric} is not measured with --peers, because it would measure their script`,
    'Use a metric of CPU, memory or traffic, or --nodes instead of --peers.',
  )
}
