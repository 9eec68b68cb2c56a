/** The kinds of finding about a result of many runs, or of none: comparisons, builds, searches, histories and diagnoses. */
import {
  DENIES,
  DETAILS_ONLY,
  FAILS,
  JUDGED_ELSEWHERE,
  LIMIT,
  MACHINE_NOTE,
  METHOD_NOTE,
  ofMachine,
  ofSubject,
  ofSwimbench,
  ofUser,
  SCOPE,
} from './declaration.ts'

// biome-ignore format: one kind per line
export const RESULT_KINDS = {
  // The answer of a comparison
  regression: ofSubject('The candidate is worse, or fails more often than chance explains', FAILS, { storedAs: ['cost-regression'] }),
  inconclusive: ofSwimbench('A regression is neither shown nor ruled out'),
  'chance-difference': ofMachine('A measurement is worse, although both sides ran one program'),
  'failed-runs': ofSubject('Runs of a side failed'),
  'doubtful-runs': ofSubject('Runs or samples had a finding that has an effect, or the candidate missed over 1 % of the deliveries'),
  'only-in-base': ofSubject('Runs of the base had a finding that those of the candidate lack', SCOPE),
  'below-noise-floor': ofUser('The margin is below the noise floor of the machine'),

  // Builds
  'shared-file': ofUser('The sides ran one program although their code differs'),
  'identical-programs': ofUser('Both sides built the same program'),
  'change-not-built': ofSwimbench('The runs override a changed default, or the member’s build does not use a changed file', DENIES, { storedAs: ['default-changed'] }),
  'change-partly-used': ofUser('The program does not use one of the changed files, and both sides have older code that is not in git', SCOPE),
  'change-not-run': ofUser('A changed source file is neither compiled into the member, nor loaded or imported by it', SCOPE),
  'other-program': ofSwimbench('A side may not have run the author’s program: a derived build gave another, or an ignored file or a variable that it needs differs', DENIES, {
    storedAs: ['ignored-input', 'may-share-program'],
  }),
  'other-variables': ofUser('An environment variable, which the changed code does not name, differs from that of the last run', SCOPE),
  'adapters-differ': ofUser('Each side was started and read by its own adapter, and they differ', SCOPE),

  // Cost
  'less-work': ofSubject('The candidate did less work than the base'),
  'cost-opposite': ofSubject('An improvement is a regression in a smaller cluster'),
  'cost-unachieved': ofSubject('The base could not finish a phase, or run with optional features, so that part is not compared', SCOPE, { storedAs: ['cost-features-failed'] }),
  'cost-undecided': ofSwimbench('A regression or a failure under Valgrind is not ruled out'),
  'cost-unreached': ofSwimbench('None of the changed functions ran'),
  'cost-uncounted': ofSwimbench('Instructions could not be counted, so CPU time was judged', SCOPE, { storedAs: ['counting-failed'] }),
  'cost-not-profiled': ofSwimbench('The functions behind a change could not be found', DETAILS_ONLY),

  // The runs and samples of a comparison
  'requests-unjudged': ofSwimbench('The candidate has another type of reply, has lost its echo, probes far less or fewer members, or is timed by another request'),
  'shared-habit': ofSubject('Both sides get errors, form a star, or have a member that does not probe or is not probed', SCOPE),
  'exchanges-changed': ofSubject('An untimed exchange is new, renamed, rarer or gone', SCOPE),
  'probe-chosen': ofSwimbench('The runs were timed by one of several kinds of request, none of which calls itself a probe', SCOPE),
  'unreadable-sample': ofUser('A sample or a stored run could not be read, and was left out', DENIES, { storedAs: ['unreadable-record'] }),
  'runs-left-out': ofUser('Runs with other settings were left out', METHOD_NOTE),
  'numbers-as-runs': ofUser('Each number was taken for one run, or each side is one recording', LIMIT),
  'direction-unknown': ofUser('Samples changed, and do not say whether higher or lower is better'),
  'dependent-samples': ofUser('Each number follows its neighbour, as in one recording', METHOD_NOTE),
  'series-missing': ofUser('The candidate lacks a benchmark, command or column of the base'),
  'unmatched-series': ofUser('A series is new, or a measure such as B/op is on one side only', SCOPE),
  'past-failures': ofUser('A history leaves out failed runs that were followed by successes', SCOPE),
  'table-layout': ofUser('Names the columns that divided a table, were measured or were ignored', SCOPE),
  'code-supplied': ofUser('A commit lacks the member script, and ran with that of the working tree', SCOPE),
  'column-changed': ofUser('A column of numbers differs between two tables, and was not compared'),
  'rows-pooled': ofUser('Rows that differ in a possible setting were taken as runs of one series', SCOPE),
  'other-series': ofUser('The compared series have different names, and were not paired by the user'),
  'different-machines': ofUser('The runs were made on different processors or systems'),
  'different-conditions': ofUser('The runs differ in their settings, host or method', METHOD_NOTE, { storedAs: ['different-*'] }),
  'drift-not-excluded': ofUser('The runs were not interleaved', METHOD_NOTE),
  'stopped-early': ofSwimbench('A stage of the comparison failed or was cut short', DENIES, { storedAs: ['before-the-end', 'out-of-time'] }),
  'too-few-runs': ofUser('Too few runs have a primary metric for a verdict', JUDGED_ELSEWHERE, { storedAs: ['primary-not-measured'] }),
  'unpaired-runs': ofSwimbench('Some runs were repeated or left out, because they were spoiled or lack a value or a partner', LIMIT, { storedAs: ['missing-values', 'cost-runs-spoiled'] }),
  'duet-failed': ofSubject('The two clusters could not run at the same time', LIMIT),
  normalized: ofUser('A change is relative to the baseline RTT, or is absolute because some runs measured zero', LIMIT, { storedAs: ['zeros'] }),
  'no-bare-rtt': ofUser('The baseline RTT is missing, or differs between the sides', METHOD_NOTE, { storedAs: ['no-floor', 'bare-rtt-differs', 'floor-differs'] }),
  'noise-floor-unused': ofUser('The stored noise floor does not apply', LIMIT),
  'not-explained': ofSwimbench('The system calls or profiles of the sides were not compared', SCOPE),
  'trial-failed': ofSwimbench('An untimed trial failed', JUDGED_ELSEWHERE, { storedAs: ['trial-exited'] }),
  outliers: ofMachine('Some values are outliers, or the blocks differ in their order or their change', LIMIT, { storedAs: ['strays', 'unbalanced-order', 'change-drifts'] }),
  drift: ofMachine('Both sides were short of CPU, noisy or drifting in some blocks', MACHINE_NOTE, { storedAs: ['shared-cpu-shortage', 'noisy-blocks'] }),

  // Checks and bisections
  'case-failed': ofSubject('A conformance case failed', FAILS),
  'case-undecided': ofSwimbench('A conformance case was not decided'),
  'unclear-failure': ofSubject('A failure is neither explained by a case, nor blamed on a commit, nor known'),

  // Sweeps
  'configuration-failed': ofSubject('The subject failed with some settings', FAILS),
  'goal-missed': ofSubject('No configuration meets the goal or carries the updates', FAILS),
  'goal-unclear': ofSubject('The runs do not show that a configuration is best, meets the goal or scales'),
  'side-unavailable': ofUser('An implementation could not be installed or built, or a configuration has no valid run', JUDGED_ELSEWHERE, { storedAs: ['no-valid-run'] }),

  // Histories
  'got-worse': ofSubject('A metric is worse than at first, or has a lasting step for the worse'),
  'newest-departs': ofSubject('The newest value does not fit the level before it'),
  'newest-left-out': ofUser('The newest commit has only runs with another machine or other settings'),
  'newest-failed': ofSubject('Runs of the newest commit failed'),
  'too-few-for-change-points': ofUser('A metric has few points, or most commits have a single run', LIMIT, { storedAs: ['single-runs'] }),
  'off-line': ofUser('Runs with uncommitted changes, or outside the first-parent history, were not searched for change points', LIMIT, { storedAs: ['dirty-runs'] }),
  'ordered-by-time': ofUser('The commits are ordered by their first run', METHOD_NOTE),
  'order-unknown': ofUser('A metric changed, and nothing says which of the commits is the oldest'),
}
