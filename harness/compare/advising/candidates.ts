/**
 * The settings that can be advised, in the order in which they are tried: first the profiles that memberlist and Serf
 * come with, because nobody has to set anything; then from few messages to many, and for each probe interval from the
 * longest suspicion to the shortest. Each is one that memberlist can have as well.
 */
import { isDeepStrictEqual } from 'node:util'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { configProblems } from '../../../agent/protocol/validate-config.ts'
import type { Candidate } from '../../../analysis/figures/advising/search.ts'
import { configure } from '../../cluster/implementations/memberlist/settings.ts'
import { writeDuration } from '../../machine/duration.ts'

export type AdvisableSettings = Candidate & {
  readonly preset: (typeof PROFILES)[number]
  readonly protocol: ProtocolConfig
  /** As one types them, by flags without dashes. How many confirmations it takes follows, as in memberlist. */
  readonly settings: Readonly<Record<string, string>>
}

/** For wide networks first. `local` sends less than `lan`, but is made for a single machine. */
const PROFILES = ['wan', 'lan', 'local'] as const
const PROBE_INTERVALS_MS = [5000, 2000, 1000, 500, 200, 100]
/** Of the probe interval. */
const SUSPICIONS = [12, 8, 6, 5, 4, 3, 2]

/** Without those that could not be in time if all went as well as it can. */
export function candidatesFor(members: number, withinMs: number): AdvisableSettings[] {
  const profiles = PROFILES.map(profile)
  const others = PROBE_INTERVALS_MS.flatMap(suspicionsAt).filter(
    ({ protocol }) => !profiles.some((one) => isDeepStrictEqual(one.protocol, protocol)),
  )
  return [...profiles, ...others].filter(
    ({ protocol }) =>
      configProblems(protocol).length === 0 && soonestMs(protocol, members) < withinMs,
  )
}

function profile(preset: (typeof PROFILES)[number]): AdvisableSettings {
  return { family: preset, preset, protocol: configFrom(preset), settings: { preset } }
}

function suspicionsAt(probeIntervalMs: number): AdvisableSettings[] {
  const interval = writeDuration(probeIntervalMs)
  return SUSPICIONS.map((multiple) => {
    const suspicionMs = multiple * probeIntervalMs
    const protocol = configure('lan', { probeIntervalMs, suspicionMs })
    const turned = { 'probe-interval': interval, suspicion: writeDuration(suspicionMs) }
    return { family: interval, preset: 'lan', protocol, settings: { ...turned, preset: 'lan' } }
  })
}

/** A probe has to fail first, and then the suspicion lasts as long as it does when all confirm it. */
function soonestMs(protocol: ProtocolConfig, members: number): number {
  return protocol.probeIntervalMs + suspicionTimeoutMs(protocol, members, members)
}
