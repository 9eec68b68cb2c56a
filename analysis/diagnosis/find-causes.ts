/** Applies the rules: first those that identify a member themselves, then those that classify its failures. */
import { burstsOf, byTime, compareText, only, peersIn, spanOf, widened } from './history/events.ts'
import type { History } from './history/history.ts'
import { type Investigation, isDeath } from './locate/investigation.ts'
import { AFTERMATH_S, coincide, locate } from './locate/locate.ts'
import type { Trouble } from './locate/trouble.ts'
import type { Event } from './model/event.ts'
import type { Cause, Draft, Finding } from './model/finding.ts'
import { UNKNOWN_WRITER } from './model/observation-base.ts'
import { recoveryOf } from './recovery.ts'
import { RULES } from './rules/registry.ts'
import { withoutUnknownWriters } from './unknown-writers.ts'

export type Causes = {
  /** The finding with the most symptoms comes first. */
  readonly findings: readonly Finding[]
  /** Symptoms that are too few for a finding and too serious to ignore. */
  readonly unexplained: readonly Event[]
}

/** These describe symptoms. Any other cause for the same member and time replaces them. */
const SHALLOW: readonly Cause[] = ['unreachable', 'flapping', 'unknown']
/** Below this share of all probes, scattered failures without a suspicion are normal. */
const SCATTERED_RATE_MIN = 0.02
const SCATTERED_MIN = 10
/** A relay sees only some of the failed probes, so fewer requests are enough to doubt health. */
const PING_REQS_MIN = 5

export function findCauses(investigation: Investigation): Causes {
  const { history } = investigation
  const detected = detect(investigation)
  const disruptions = detected.map(({ symptoms }) => spanOf(symptoms))
  const { troubles, scattered } = locate(investigation, disruptions)
  const drafts = [...detected]
  const unclassified: (readonly Event[])[] = []
  const hasFault = detected.length > 0 || troubles.some((one) => !isHearsay(one) && classify(one))
  for (const trouble of troubles) {
    // Any fault sends a few outdated suspicions of healthy members through the cluster.
    const draft = hasFault && isHearsay(trouble) ? undefined : classify(trouble)
    if (draft === undefined) unclassified.push(trouble.symptoms)
    else drafts.push(draft)
  }
  const clusterWide = clusterWideCause(scattered, history)
  if (clusterWide !== undefined) {
    drafts.push(clusterWide)
    investigation.explain(scattered)
  }
  const supported = withoutUnknownWriters(drafts, history)
  const kept = new Set(supported.map(({ symptoms }) => symptoms))
  for (const { symptoms } of drafts) if (!kept.has(symptoms)) unclassified.push(symptoms)
  const findings = withoutOverconfidence(withoutShallow(supported), history)
    .map((draft) => completed(draft, history))
    .sort(
      (a, b) => b.symptoms.length - a.symptoms.length || compareText(`${a.member}`, `${b.member}`),
    )
  const frequent = new Set(
    unclassified
      .flatMap((events) => burstsOf(events, AFTERMATH_S))
      .filter(
        (burst) => burst.length >= SCATTERED_MIN || only(burst, 'ping-req').length >= PING_REQS_MIN,
      )
      .flat(),
  )
  const rest = unclassified.flat().concat(investigation.open())
  return {
    findings,
    unexplained: rest.filter((event) => isSerious(event) || frequent.has(event)).sort(byTime),
  }
}

function detect(investigation: Investigation): Draft[] {
  return RULES.flatMap(({ cause, detect }) =>
    (detect?.(investigation) ?? []).map((detection): Draft => {
      const { member, evidence } = detection
      const absorbed =
        detection.symptoms ??
        burstsOf(evidence, 10 * AFTERMATH_S).flatMap((burst) =>
          investigation.failuresOf(member, widened(spanOf(burst), AFTERMATH_S)),
        )
      const symptoms = [...new Set(evidence.concat(absorbed))].sort(byTime)
      investigation.explain(symptoms)
      return { ...detection, cause, symptoms }
    }),
  )
}

function isHearsay({ symptoms, outages, history }: Trouble): boolean {
  return (
    burstsOf(symptoms, AFTERMATH_S).length <= 2 &&
    symptoms.length <= 4 &&
    symptoms.every((one) =>
      isDeath(one) ? outages.length === 0 : one.signal === 'suspicion' && !history.isFirstHand(one),
    )
  )
}

function classify(trouble: Trouble): Draft | undefined {
  const { member, symptoms } = trouble
  for (const rule of RULES) {
    const conclusion = rule.classify?.(trouble)
    if (conclusion !== undefined) return { ...conclusion, cause: rule.cause, member, symptoms }
  }
  return undefined
}

/** Classifies failures that single out no member as if the whole network were one. */
function clusterWideCause(symptoms: readonly Event[], history: History): Draft | undefined {
  const base = { member: undefined, isCertain: false, symptoms, evidence: symptoms }
  const count = (...signals: Event['signal'][]): number => only(symptoms, ...signals).length
  const isMostly = (...signals: Event['signal'][]): boolean =>
    count(...signals) > 0.8 * (symptoms.length - count('probe:no-direct-ack'))
  if (symptoms.length === 0) return undefined
  if (isMostly('stream:connect-timeout')) return { ...base, cause: 'tcp-blocked' }
  if (isMostly('stream:stalled', 'stream:large-lost')) return { ...base, cause: 'mtu' }
  const { fromS, toS } = spanOf(symptoms)
  const probes = symptoms.filter(({ traits }) => traits.kind === 'probe').length
  const acked = only(history.events, 'probe:acked').filter(({ atS }) => fromS <= atS && atS <= toS)
  const loggedRounds = (toS - fromS) / history.probeIntervalS(symptoms[0] as Event)
  const sent = Math.max(
    probes + acked.length * history.successWeight,
    loggedRounds * history.writers.size,
  )
  if (isMostly('probe:tcp-only') && probes > sent / 2) return { ...base, cause: 'udp-blocked' }
  if (probes >= Math.max(SCATTERED_MIN, SCATTERED_RATE_MIN * sent)) {
    return { ...base, cause: 'packet-loss' }
  }
  return count('suspicion') > 0 ? { ...base, cause: 'unknown' } : undefined
}

function absorbs(root: Cause, other: Cause): boolean {
  if (root === 'send-failure' && (other === 'tcp-blocked' || other === 'udp-blocked')) return true
  return SHALLOW.includes(other) && !SHALLOW.includes(root)
}

function withoutShallow(drafts: readonly Draft[]): Draft[] {
  return [...Map.groupBy(drafts, ({ member }) => member).values()].flatMap((own) => {
    const kept: Draft[] = []
    for (const draft of own) {
      const index = kept.findIndex(
        ({ cause, symptoms }) =>
          cause === draft.cause ||
          (absorbs(cause, draft.cause) && coincide(symptoms, draft.symptoms)),
      )
      const root = kept[index]
      if (root === undefined) kept.push(draft)
      else kept[index] = { ...root, symptoms: root.symptoms.concat(draft.symptoms).sort(byTime) }
    }
    return kept
  })
}

/** If the whole network or most members look faulty, the observers may be the ones at fault. */
function withoutOverconfidence(drafts: readonly Draft[], { members }: History): readonly Draft[] {
  const silent = drafts.filter(({ cause }) => SHALLOW.includes(cause)).length
  const isWidespread =
    silent * 2 >= members.size || drafts.some(({ member }) => member === undefined)
  const isInferred = (cause: Cause): boolean =>
    SHALLOW.includes(cause) || ['packet-loss', 'partition', 'stalled'].includes(cause)
  return drafts.map((draft) =>
    isWidespread && isInferred(draft.cause) ? { ...draft, isCertain: false } : draft,
  )
}

function completed(draft: Draft, history: History): Finding {
  const { member, symptoms } = draft
  const aliases = member === undefined ? [] : history.identities.aliasesOf(member)
  return {
    ...draft,
    ...spanOf(symptoms),
    aliases,
    otherEnd: otherEndOf(draft),
    endedAtS: recoveryOf(draft, history),
  }
}

/** Failed connections on a single link do not show which end is at fault. */
function otherEndOf({ member, symptoms, isCertain }: Draft): string | undefined {
  if (isCertain || !symptoms.every(({ traits }) => traits.kind === 'stream')) return undefined
  const [peer, ...others] = peersIn(symptoms, member)
  return member !== undefined && others.length === 0 && peer !== UNKNOWN_WRITER ? peer : undefined
}

/** A healthy cluster misses a direct ack now and then, and closes connections early when it shuts down. */
function isSerious({ signal, traits }: Event): boolean {
  if (traits.kind === 'probe') return traits.isLogged && signal === 'probe:tcp-only'
  return traits.isLogged || !['stream:closed', 'port-closed', 'ping-req'].includes(signal)
}
