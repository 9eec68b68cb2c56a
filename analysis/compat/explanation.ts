/** The explanation API of `swimbench/analysis` as released in 0.2.0, on top of the diagnosis. */

import type { Document } from '../documents/document.ts'
import { describeProblem } from '../explain/report/describe-problem.ts'
import { type DocumentOptions, diagnosisDocument } from '../explain/report/diagnosis-document.ts'
import { pingOf } from '../explain/report/suspicion-steps.ts'
import { diagnoseStory } from '../explain/stored-runs/diagnose-story.ts'
import type { Story } from '../explain/stored-runs/story.ts'
import { type Answers, answersAround, type Suspicion } from '../explain/suspicions.ts'
import type { Accusation } from '../records/run-record.ts'
import type { UnansweredPing } from '../records/unanswered-ping.ts'

export type { Story }

export type Finding = {
  /** Undefined if no single member is at fault. */
  readonly member: string | undefined
  readonly text: string
  readonly isCertain: boolean
}

/** Which side of a suspicion was at fault. */
type Side = 'accused-down' | 'accused' | 'accuser' | 'path' | 'network' | 'unknown'
type Tally = Readonly<Record<'count' | 'refuted' | 'confirmed' | 'open', number>>

type ExplainedSuspicion = Accusation & {
  readonly ping: UnansweredPing | undefined
  readonly evidence:
    | { readonly toAccuser: Answers; readonly ofAccused: Answers; readonly cause: Side }
    | undefined
  readonly guilty: string | undefined
}

type Culprit = {
  readonly member: string
  /** The suspicions that it caused, as the reporter and as the suspect. */
  readonly made: Tally
  readonly got: Tally
  readonly deaths: number
  /** The number of peers in those suspicions. `partner` is one of them, and `credible` counts those not at fault. */
  readonly others: number
  readonly partner: string
  readonly credible: number
  readonly cause: Side | undefined
}

export type Explanation = {
  readonly story: Story
  /** In time order. */
  readonly accusations: readonly ExplainedSuspicion[]
  readonly tally: Tally
  readonly members: number
  /** The member that caused the most suspicions comes first. */
  readonly culprits: readonly Culprit[]
}

export function explain(story: Story): Explanation {
  const diagnosis = diagnoseStory(story)
  const { suspicions, members, history } = diagnosis
  const accusations = suspicions.map((suspicion): ExplainedSuspicion => {
    const { member, by, startedAtS, endedAtS, outcome, finding } = suspicion
    return {
      member,
      by,
      startedAtS,
      endedAtS,
      outcome,
      ping: pingOf(suspicion, diagnosis, story),
      evidence: story.probes && { ...answersAround(suspicion, history), cause: sideOf(suspicion) },
      guilty: finding?.member,
    }
  })
  const culprits = culpritsOf(suspicions, story)
  return { story, accusations, tally: tallyOf(suspicions), members: members.length, culprits }
}

export function findingsOf({ story }: Explanation): Finding[] {
  const diagnosis = diagnoseStory(story)
  return diagnosis.findings.map((finding) => {
    const { member, isCertain } = finding
    return { member, isCertain, text: describeProblem(finding, diagnosis).text }
  })
}

export function explanationDocument(
  { story }: Explanation,
  question: Pick<DocumentOptions, 'member' | 'atS' | 'again'>,
): Document {
  return diagnosisDocument(diagnoseStory(story), {
    ...question,
    label: story.label,
    details: story,
  })
}

function sideOf({ member, finding }: Suspicion): Side {
  if (finding === undefined) return 'unknown'
  if (finding.member === undefined) return 'network'
  if (finding.variant === 'link') return 'path'
  if (finding.member !== member) return 'accuser'
  return finding.cause === 'down' || finding.variant === 'crash-loop' ? 'accused-down' : 'accused'
}

function culpritsOf(suspicions: readonly Suspicion[], { probes }: Story): Culprit[] {
  const suspicionsByCulprit = Map.groupBy(suspicions, ({ finding }) => finding?.member)
  suspicionsByCulprit.delete(undefined)
  return [...suspicionsByCulprit]
    .sort(([, one], [, other]) => other.length - one.length)
    .map(([member = '', caused]) => {
      const got = caused.filter((one) => one.member === member)
      const made = caused.filter((one) => one.member !== member)
      const peers = [...new Set(caused.map((one) => (one.member === member ? one.by : one.member)))]
      const [typical] = got.length >= made.length ? got : made
      return {
        member,
        made: tallyOf(made),
        got: tallyOf(got),
        deaths: new Set(got.flatMap(({ episode }) => episode.death ?? [])).size,
        others: peers.length,
        partner: peers[0] ?? '',
        credible: peers.filter((peer) => !suspicionsByCulprit.has(peer)).length,
        cause: probes && typical && sideOf(typical),
      }
    })
}

function tallyOf(suspicions: readonly Suspicion[]): Tally {
  const count = (expectedOutcome: Suspicion['outcome']): number =>
    suspicions.filter(({ outcome }) => outcome === expectedOutcome).length
  return {
    count: suspicions.length,
    refuted: count('refuted'),
    confirmed: count('confirmed'),
    open: count('open'),
  }
}
