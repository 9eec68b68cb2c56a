/** The text that accompanies the numbers of a field comparison: conditions, causes of extreme values, and limits. */

import { plural } from '../formatting/format.ts'
import { EXPLAINED } from '../metrics/field-causes.ts'
import type { Design, Entry, Field, Variant } from '../records/field.ts'
import { estimateOf, groupsOf, keepsDefaults, type Metric, runsOf } from './standings.ts'

type Key = Metric['key']

export function variantTitle({ design }: Field, variant: Variant): string {
  return variant === 'defaults'
    ? 'Default settings'
    : `Tuned to detect a killed process in ${design.targetS} s`
}

export function versionOf({ machine }: Field, { version, isOurs }: Entry): string {
  // A Go pseudo-version ends in a commit hash, which is the only part shown.
  const short = version?.replace(/^v[\d.]+-\d{14}-(\w{7})\w*$/, '$1')
  return short ?? (isOurs ? machine.swimbench : '(unknown version)')
}

/** Describes the injected fault and the estimator that a metric uses. */
export function conditionsOf(design: Design, { key }: Metric): string {
  const { partitionS, healSpreadS = partitionS, slowMembers, phaseS, cpuWindowS } = design
  const percent = (share = 0): string => `${Number((100 * share).toPrecision(3))} %`
  const detection = 'Median time until no survivor lists the member.'
  const otherRemovals = `Removals of the others in ${phaseS} s.`
  const loss = `${percent(design.loss)} of UDP and TCP packets are dropped for ${phaseS} s.`
  const traffic = `No faults. Mean over ${phaseS} s, UDP and TCP with IP headers.`
  const cost = `No faults, one cluster at a time. Whole process tree, over ${cpuWindowS} s.`
  const texts: Partial<Record<Key, string>> = {
    detectionS: `SIGKILL, no packet loss. ${detection}`,
    silentDetectionS: `All its packets are dropped, and no others. ${detection}`,
    hungDetectionS: `SIGSTOP, no packet loss. ${detection}`,
    lossDetectionS: `A silent host under ${percent(design.detectionLoss)} packet loss. ${detection}`,
    slowDeaths: `${plural(slowMembers, 'member')} read packets ${design.lateS} s late, on and off. ${otherRemovals}`,
    lossDeaths: `${loss} Removals of any member.`,
    lossDeadShare: `${loss} The share of that time for which a member is missing from a peer's list.`,
    oneWayDeaths: `All packets to ${plural(slowMembers, 'member')} are dropped, on and off. ${otherRemovals}`,
    pauseDeaths: `One member at a time is stopped for ${design.pauseS} s. Removals of any member.`,
    recoveryS: `A minority is cut off for ${partitionS} to ${partitionS + healSpreadS} s. Median time from healing until all lists are complete.`,
    joinS:
      'No faults. Median time from listening until a new member and all others list each other.',
    bytesPerS: traffic,
    packetsPerS: traffic,
    cpuCores: cost,
    rssBytes: cost,
  }
  return texts[key] ?? ''
}

/** Lines such as `memberlist: leaves rejoining to the application`. */
export function causesOf(field: Field, variant: Variant, metric: Metric): string[] {
  const sizes = groupsOf(field, [variant])
  const measuredEntries = field.entries.filter((entry) =>
    sizes.some((size) => estimateOf(field, entry, size, metric)),
  )
  const builtInCauses = Object.entries(EXPLAINED).flatMap(([topic, keys]) => {
    if (!keys.some((key) => key === metric.key)) return []
    // Tuning changes the setting that such a cause names.
    const applies = (entry: Entry): boolean =>
      topic !== 'defaultDetection' || variant === 'defaults' || keepsDefaults(entry)
    const byText = Map.groupBy(measuredEntries.filter(applies), ({ causes }) => causes?.[topic])
    return [...byText].flatMap(([text, entries]) =>
      text === undefined ? [] : `${entries.map(({ name }) => name).join(', ')}: ${text}`,
    )
  })
  const declaredCauses = measuredEntries.flatMap(({ name, fingerprint, notGuaranteed }) => {
    const reason = notGuaranteed['long-partition']
    return metric.key === 'recoveryS' && fingerprint !== null && reason ? `${name}: ${reason}` : []
  })
  return [...builtInCauses, ...declaredCauses]
}

/** The size at which memberlist's retransmit limit doubles. */
const STEP_NODES = 10

/** The limitations of these particular results. The general limitations of the method are in the manual. */
export function limitsOf(field: Field): string[] {
  const sizes = groupsOf(field, ['defaults']).map(({ nodes }) => nodes)
  const isOneSided = new Set(sizes.map((nodes) => nodes < STEP_NODES)).size === 1
  const isOld = field.schemaVersion === 1
  const hasOurs = field.entries.some(({ isOurs }) => isOurs)
  return [
    isOneSided &&
      `Rankings under packet loss depend on the cluster size, and these hold for ${sizes.join(' and ')} members only. memberlist's retransmit limit doubles at ${STEP_NODES} members: in separate runs at 40 % loss, it had 75 false removals per member-hour with 8 members, and 1.5 with 10.`,
    isOld &&
      'An earlier method produced these results. It timed the detection of killed processes only, and none under loss.',
    isOld &&
      `Partitions healed at a few random moments, which can favour a periodic timer.${hasOurs ? " Our agent's recovery averaged 2.7 s over 19 further partitions." : ''}`,
    isOld &&
      field.entries.some(({ name }) => name === 'foca') &&
      "foca's false positives may be overstated: a renewed identity was sometimes recorded as a removal.",
    field.entries.some(({ name }) => name === 'swimbench:resilient') &&
      'No fault cuts a member off for only a few seconds. The resilient preset tolerates shorter network outages than memberlist, which is part of why it detects a silent host sooner.',
    ...sizesLeftOut(field),
    field.runs.some(({ problem }) => problem?.startsWith('short of CPU')) &&
      'Phases that were short of CPU are left out. They may be those with the most gossip, which would flatter that implementation.',
    'Few false positives can also mean slow detection. Read the two together.',
    'All members share one machine, and the network adds no delay.',
  ].filter((text) => text !== false)
}

/** The implementations that have runs at some sizes only, once every planned run is finished. */
function sizesLeftOut(field: Field): string[] {
  if (field.runs.length < field.plannedRuns) return []
  const groups = groupsOf(field, ['defaults'])
  return field.entries.flatMap(({ name }) => {
    const missing = groups.filter((group) => !runsOf(field, group).some((run) => run.name === name))
    if (missing.length === 0 || missing.length === groups.length) return []
    return `${name} was not measured at ${missing.map(({ nodes }) => nodes).join(' and ')} members. To add those runs, resume the measurement with that implementation as its argument.`
  })
}

/** How to read the intervals of the metrics. */
export const INTERVALS =
  'Intervals are 95 % confidence intervals over runs, except that for a median of up to eight runs they are the range of the runs'
