/** The groups of the page on findings, by what the user does next. */
import type { AtFault } from '../../analysis/records/findings/declaration.ts'
import { declarationOf, type FindingKind } from '../../analysis/records/findings/finding.ts'

export type Group = {
  readonly title: string

  readonly remedy: string
  /** Separated by white space. */
  readonly kinds: string
  /** The group also takes the unlisted kinds with this cause, or with `none`, those that leave the ✓. */
  readonly takes?: AtFault | 'none'
}

export const GROUPS: readonly Group[] = [
  {
    title: 'A member crashed or hung',
    remedy:
      "Read its last lines in the summary, and the rest in the run's `events.jsonl`. If the [failure](../concepts/failures.md) is new, `swimbench bisect` finds its commit.",
    kinds: `exit thread-crash hung exit-on-stop thread-crash-on-stop hung-on-stop race violation excused-exit
      failed-runs newest-failed configuration-failed unclear-failure trial-failed`,
  },
  {
    title: 'Membership was wrong',
    remedy:
      'If the cluster never formed, run `swimbench doctor` with your command. Otherwise the report shows who reported whom, and when. Compare those times with your [probe and suspicion timeouts](../guides/faults-and-settings.md).',
    kinds: `not-formed not-converged peers-unknown wrong-member-list fell-apart crashes-missed false-deaths not-recovered
      recovery-unseen members-isolated false-suspicions deaths-unjudged strangers members-dropped added-load not-steady incomplete`,
  },
  {
    title: 'Probing went wrong',
    remedy:
      'The RTT covers only answered probes. Look at [the slowest ones](../guides/slow-probes.md) and the table of members in the report. If all members are affected, try a longer probe interval or fewer members.',
    kinds: `probes-unanswered probes-skipped many-cycles-skipped cycles-skipped late-acks no-packets not-probing not-probed
      probes-timed-out error-replies requests-untimed overwhelmed requests-unjudged`,
  },
  {
    title: 'Updates were not carried',
    remedy:
      "Lower the rate to [find the cluster's capacity](../guides/updates.md). If it happens at a low rate too, check how the program queues and retransmits its broadcasts.",
    kinds: `saturated updates-damaged updates-lost updates-missed updates-unknown updates-repeated backlog gossip-saturated
      gossip-backlog member-queue`,
  },
  {
    title: 'Leaks, floods and errors',
    remedy:
      '`swimbench flamegraph --memory` shows [which code holds the memory](../guides/flame-graphs.md). The report lists the errors and the traffic.',
    kinds: 'flood growth cpu-overload logged-error memory-growth malformed-datagrams',
  },
  {
    title: 'The machine was unfit',
    remedy:
      'These do not count against your program. Stop other work, or use fewer `--nodes` or `--jobs`, and measure again. `swimbench doctor` checks the machine.',
    kinds: 'below-noise-floor cpu-saturated busy-machine cpu-stolen cores-exhausted not-saved',
    takes: 'machine',
  },
  {
    title: 'An instrument failed',
    remedy:
      'These do not count against your program. Check the tools with `swimbench doctor`, and measure again with less load. If it happens on an idle machine too, report it with the record.',
    kinds: 'spans-lost',
    takes: 'swimbench',
  },
  {
    title: 'The adapter or input is wrong',
    remedy:
      'The warning names the pattern or file. Test an [adapter](adapters.md) with `swimbench doctor .`, and compare a file with the [supported formats](samples.md).',
    kinds:
      'states-missing unreadable-events members-unreached rtt-implausible updates-unchecked symbols-missing seed-changed',
    takes: 'user',
  },
  {
    title: 'The change was not measured',
    remedy:
      "Check that the adapter's `build` makes the program that its `command` starts, from files that git tracks. If the code did not run, choose a [scenario](scenarios.md) or settings that reach it.",
    kinds: `shared-file identical-programs change-not-built change-partly-used change-not-run other-program cost-unreached
      less-work work-undone`,
  },
  {
    title: 'There is too little evidence',
    remedy:
      'Continue an interrupted comparison with `--resume latest`. Otherwise measure for longer, or on a quieter machine.',
    kinds: `interrupted stopped-early inconclusive updates-unjudged cost-unfinished cost-undecided
      case-undecided goal-unclear few-samples too-few-runs too-few-for-change-points newest-left-out
      probe-unproven probe-unknown few-requests doubtful-runs rtt-unmeasured suspicions-unreported`,
  },
  {
    title: 'The answer itself',
    remedy: 'To make such an answer fail a build, [set a gate](../guides/gating.md).',
    kinds: 'misconfigured',
    takes: 'subject',
  },
  {
    title: 'Notes',
    remedy:
      'These say what was not measured, or how to read the figures, and the result keeps its ✓. `--full` prints all notes.',
    kinds: '',
    takes: 'none',
  },
]

export function listedIn({ kinds }: Group): string[] {
  return kinds.match(/\S+/g) ?? []
}

export function groupOf(kind: FindingKind): Group {
  const { policy, fault } = declarationOf(kind)
  const cause = policy.effect === 'none' ? 'none' : fault
  return (
    GROUPS.find((group) => listedIn(group).includes(kind)) ??
    (GROUPS.find(({ takes }) => takes === cause) as Group)
  )
}
