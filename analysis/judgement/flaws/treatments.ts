/**
 * The kinds of flaw and failure that a run can have, and what each command does with each. `assess-run.ts` finds the
 * flaws, and `failures/failures-of.ts` lists the failures. The column `check` applies to every conformance case, the
 * random one included, and to their bisection.
 */
import type { FailureKind } from '../../records/failures.ts'

/** Whose fault a flaw is. Only the subject's flaws count against it. `user` stands for the options and Ctrl-C. */
export type AtFault = 'subject' | 'machine' | 'swimbench' | 'user'

/**
 * - `fail`: the run's values are not used, and it counts against the subject.
 * - `count`: its values are used, and it counts against the subject.
 * - `weigh`: it is ordinary, and counts only against a side that has it more often than the other. A plain comparison
 *   ignores it; `--all`, `--against` and `bisect --error` attribute it.
 * - `discard`: its values are not used. Its other flaws still count.
 * - `void`: its values are not used, and the flaws below this row do not count, because this one may have caused them.
 *   A crash report, a race and a violation always count.
 * - `note`: its values are used, but the result gets no ✓.
 * - `keep`: the command measures or judges this itself, or has no use for the spoiled metrics.
 */
export type Treatment = 'fail' | 'count' | 'weigh' | 'discard' | 'void' | 'note' | 'keep'

export const COMMANDS = ['run', 'compare', 'bisect', 'check', 'sweep', 'field'] as const
export type Command = (typeof COMMANDS)[number]

type Row = readonly [
  fault: AtFault,
  run: Treatment,
  compare: Treatment,
  bisect: Treatment,
  check: Treatment,
  sweep: Treatment,
  field: Treatment,
]

/** Causes come before their symptoms. A run is described by its first flaw that has the treatment in question. */
// biome-ignore format: the columns are aligned
const TABLE = {
  //                         fault        run      compare    bisect     check      sweep      field
  'instrument-failed':      ['swimbench', 'note',  'void',    'void',    'void',    'void',    'void'],
  'short-of-memory':        ['machine',   'fail',  'void',    'void',    'void',    'void',    'void'],
  'exit':                   ['subject',   'fail',  'fail',    'fail',    'fail',    'fail',    'fail'],
  'thread-crash':           ['subject',   'fail',  'fail',    'fail',    'fail',    'fail',    'fail'],
  'flood':                  ['subject',   'keep',  'keep',    'keep',    'fail',    'keep',    'keep'],
  'growth':                 ['subject',   'keep',  'keep',    'keep',    'fail',    'keep',    'keep'],
  'cpu-overload':           ['subject',   'keep',  'keep',    'keep',    'weigh',   'keep',    'keep'],
  'logged-error':           ['subject',   'keep',  'weigh',   'weigh',   'weigh',   'keep',    'keep'],
  'short-of-cpu':           ['machine',   'note',  'discard', 'discard', 'void',    'void',    'discard'],
  'peers-behind':           ['swimbench', 'note',  'void',    'void',    'void',    'void',    'void'],
  'not-formed':             ['subject',   'fail',  'fail',    'fail',    'keep',    'fail',    'fail'],
  'not-converged':          ['subject',   'note',  'fail',    'fail',    'keep',    'void',    'discard'],
  'peers-unknown':          ['subject',   'fail',  'fail',    'fail',    'keep',    'fail',    'fail'],
  'unfinished':             ['swimbench', 'fail',  'discard', 'discard', 'keep',    'discard', 'discard'],
  'interrupted':            ['user',      'fail',  'discard', 'discard', 'void',    'discard', 'discard'],
  'incomplete':             ['subject',   'keep',  'keep',    'keep',    'weigh',   'keep',    'keep'],
  'missed-expectation':     ['subject',   'keep',  'keep',    'keep',    'fail',    'keep',    'keep'],
  'hung':                   ['subject',   'fail',  'fail',    'fail',    'keep',    'fail',    'fail'],
  'probes-unanswered':      ['subject',   'fail',  'fail',    'fail',    'fail',    'fail',    'fail'],
  'wrong-member-list':      ['subject',   'fail',  'fail',    'fail',    'fail',    'fail',    'fail'],
  'fell-apart':             ['subject',   'keep',  'count',   'count',   'keep',    'keep',    'keep'],
  'work-undone':            ['subject',   'keep',  'fail',    'fail',    'keep',    'keep',    'keep'],
  'exit-on-stop':           ['subject',   'fail',  'count',   'count',   'fail',    'count',   'keep'],
  'thread-crash-on-stop':   ['subject',   'fail',  'count',   'count',   'fail',    'count',   'keep'],
  'race':                   ['subject',   'fail',  'count',   'count',   'fail',    'count',   'count'],
  'violation':              ['subject',   'fail',  'count',   'count',   'fail',    'count',   'count'],
  'excused-exit':           ['user',      'fail',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'probes-skipped':         ['machine',   'fail',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'crashes-missed':         ['subject',   'fail',  'count',   'count',   'keep',    'keep',    'keep'],
  'false-deaths':           ['subject',   'fail',  'weigh',   'keep',    'keep',    'keep',    'keep'],
  'not-recovered':          ['subject',   'fail',  'count',   'count',   'keep',    'keep',    'keep'],
  'saturated':              ['subject',   'fail',  'count',   'count',   'keep',    'keep',    'keep'],
  'updates-damaged':        ['subject',   'fail',  'count',   'count',   'keep',    'keep',    'keep'],
  'updates-lost':           ['subject',   'fail',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'thresholds-missed':      ['subject',   'fail',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'updates-missed':         ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'updates-unknown':        ['subject',   'note',  'count',   'count',   'keep',    'keep',    'keep'],
  'updates-repeated':       ['subject',   'note',  'count',   'count',   'keep',    'keep',    'keep'],
  'backlog':                ['subject',   'note',  'count',   'count',   'keep',    'keep',    'keep'],
  'updates-unjudged':       ['user',      'note',  'note',    'keep',    'keep',    'keep',    'keep'],
  'gossip-saturated':       ['user',      'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'overwhelmed':            ['subject',   'note',  'count',   'count',   'keep',    'count',   'keep'],
  'gossip-backlog':         ['user',      'note',  'note',    'keep',    'keep',    'keep',    'keep'],
  'cost-unfinished':        ['user',      'note',  'note',    'note',    'keep',    'keep',    'keep'],
  'late-acks':              ['subject',   'note',  'note',    'keep',    'keep',    'keep',    'keep'],
  'updates-unchecked':      ['subject',   'note',  'note',    'keep',    'keep',    'keep',    'keep'],
  'memory-growth':          ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'many-errors':            ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'recovery-unseen':        ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'no-packets':             ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'misconfigured':          ['user',      'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'members-unreached':      ['swimbench', 'note',  'note',    'keep',    'keep',    'keep',    'keep'],
  'states-unreported':      ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'not-probing':            ['subject',   'note',  'note',    'keep',    'keep',    'keep',    'keep'],
  'unreadable-events':      ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'packets-unobserved':     ['swimbench', 'note',  'note',    'keep',    'keep',    'keep',    'keep'],
  'false-suspicions':       ['subject',   'note',  'weigh',   'keep',    'keep',    'keep',    'keep'],
  'disturbed-suspicions':   ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'probes-timed-out':       ['subject',   'note',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'rtt-unmeasured':         ['swimbench', 'keep',  'note',    'keep',    'keep',    'keep',    'keep'],
  'suspicions-unreported':  ['swimbench', 'keep',  'note',    'keep',    'keep',    'keep',    'keep'],
  'path-changed':           ['swimbench', 'keep',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'adapter-failed':         ['swimbench', 'keep',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'cycles-partial':         ['swimbench', 'keep',  'keep',    'keep',    'keep',    'keep',    'keep'],
  'pattern-unmatched':      ['swimbench', 'keep',  'keep',    'keep',    'keep',    'keep',    'keep'],
} as const satisfies Record<string, Row>

/** These failures need a case's deadlines, a cost run's work or another side to mean anything, so no run has them as flaws of its own. */
const ONLY_FAILURES = [
  'flood',
  'growth',
  'logged-error',
  'incomplete',
  'missed-expectation',
  'work-undone',
] as const satisfies readonly FailureKind[]

export type FlawKind = Exclude<keyof typeof TABLE, (typeof ONLY_FAILURES)[number]>

const ROWS = Object.keys(TABLE)

export const FLAW_KINDS = ROWS.filter(
  (kind) => !(ONLY_FAILURES as readonly string[]).includes(kind),
) as readonly FlawKind[]

export function faultOf(kind: FlawKind | FailureKind): AtFault {
  return TABLE[kind][0]
}

export function treatmentOf(kind: FlawKind | FailureKind, command: Command): Treatment {
  return TABLE[kind][COMMANDS.indexOf(command) + 1] as Treatment
}

/** Whether `cause` may explain `symptom`. */
export function isAbove(cause: FlawKind, symptom: FlawKind | FailureKind): boolean {
  return ROWS.indexOf(cause) < ROWS.indexOf(symptom)
}
