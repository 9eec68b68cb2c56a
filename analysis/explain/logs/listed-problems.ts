/** Refines the problems from logs and packets with the evidence of pod lists and member lists. */
import { byTime, only, spanOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event } from '../model/event.ts'
import type { Cause, Draft } from '../model/problem.ts'
import { hasLocalAddress } from '../rules/wrong-address.ts'

/** Causes that can be diagnosed from the peers' logs when a member's container has really exited. */
const SILENCES: readonly Cause[] = ['down', 'unreachable', 'stalled', 'flapping', 'unknown']
/** Peers notice an exit within this time. */
const NOTICED_S = 120
const CRASH_LOOP_RESTARTS = 3

export function withListings(drafts: readonly Draft[], history: History): readonly Draft[] {
  const exits = only(history.events, 'terminated:oom', 'terminated:error')
  const listedAsDead = only(history.events, 'listed:dead')
  if (exits.length + listedAsDead.length === 0) return drafts
  const byMember = Map.groupBy(drafts, ({ member }) => member)
  for (const [member, memberExits] of Map.groupBy(exits, ({ subject }) => subject))
    byMember.set(member, withExit(byMember.get(member) ?? [], memberExits.at(-1) as Event))
  const membersInGroups = new Set(drafts.flatMap(({ group = [] }) => group))
  for (const [member, evidence] of Map.groupBy(listedAsDead, ({ subject }) => subject)) {
    if (byMember.has(member) || membersInGroups.has(member)) continue
    const isMisaddressed =
      hasLocalAddress(member, history) ||
      evidence.some(({ traits }) => traits.kind === 'listed' && traits.isMisaddressed)
    byMember.set(member, [
      {
        cause: isMisaddressed ? 'wrong-address' : 'unreachable',
        variant: isMisaddressed ? undefined : 'listed',
        member,
        isCertain: false,
        evidence,
        symptoms: evidence,
      },
    ])
  }
  return [...byMember.values()].flat()
}

function withExit(drafts: readonly Draft[], exit: Event): Draft[] {
  const { traits, subject: member, atS } = exit
  if (traits.kind !== 'terminated') return [...drafts]
  const concurrentDrafts = drafts.filter(({ symptoms }) => {
    const { fromS, toS } = spanOf(symptoms)
    return traits.isDown || (fromS - NOTICED_S <= atS && atS <= toS + NOTICED_S)
  })
  const silences = concurrentDrafts.filter(({ cause }) => SILENCES.includes(cause))
  // If the member exited with an error and another problem explains why (it could not bind or join), keep that problem.
  if (traits.reason === 'error' && silences.length < concurrentDrafts.length) return [...drafts]
  const isLoop =
    silences.some(({ cause }) => cause === 'flapping') ||
    (traits.isDown && traits.restarts >= CRASH_LOOP_RESTARTS)
  const exitDraft: Draft = {
    cause: isLoop ? 'flapping' : 'down',
    variant: traits.reason === 'oom' ? 'oom' : 'exited',
    member,
    isCertain: true,
    evidence: [exit, ...silences.flatMap(({ evidence }) => evidence)].sort(byTime),
    symptoms: [exit, ...silences.flatMap(({ symptoms }) => symptoms)].sort(byTime),
  }
  return [...drafts.filter((draft) => !silences.includes(draft)), exitDraft]
}
