/** The kinds of finding about a result of many runs, or of none: comparisons, builds, searches, histories and diagnoses. */
import { EXIT_CODES } from '../exit-codes.ts'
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

const { error, failed, inconclusive, interrupted } = EXIT_CODES

// biome-ignore format: one kind per line
export const RESULT_KINDS = {
  // Any command
  stopped: ofUser('The command was interrupted', DENIES, { exitCodes: { always: interrupted } }),
  'not-done': ofSwimbench('The command could not do all of its work', DENIES, { exitCodes: { always: error } }),

  // The verdict of a comparison
  regression: ofSubject('The candidate is worse', FAILS, { exitCodes: { regression: failed, 'any-regression': failed } }),
  'secondary-regression': ofSubject('A measurement other than the primary metrics is worse', FAILS, { exitCodes: { 'any-regression': failed } }),
  'chance-difference': ofMachine('A measurement is worse, although both sides ran one program', DENIES, { exitCodes: { 'any-regression': failed } }),
  'looks-worse': ofSwimbench('A row looks worse, but its regression is not established'),
  inconclusive: ofSwimbench('A regression is neither shown nor ruled out', DENIES, { exitCodes: { inconclusive }, excusedBy: ['never-starts'] }),
  'never-starts': ofSubject('A side never formed a cluster', DENIES, { exitCodes: { always: error } }),
  'not-compared': ofSubject('Both sides failed, or ran one program although their code differs', FAILS, { exitCodes: { gated: error }, replacesEvidence: true }),
  'candidate-failed': ofSubject('The candidate failed more often than chance explains', FAILS, { replacesEvidence: true }),
  'base-repaired': ofSubject('Only the base failed, so there may be no timings to compare', DENIES, { replacesEvidence: true }),
  'failed-runs': ofSubject('Runs of a side failed'),
  'doubtful-runs': ofSubject('Runs or samples had a finding that has an effect, or the candidate missed deliveries'),
  'below-noise-floor': ofUser('The margin is below the noise floor of the machine'),

  // Builds
  'shared-file': ofUser('The sides ran one program although their code differs'),
  'may-share-program': ofUser('A comparison of an earlier release may have run one program on both sides'),
  'identical-programs': ofUser('Both sides built the same program'),
  'change-not-built': ofSwimbench('A changed default or build setting, or a file that git ignores, did not reach the measured program', DENIES, {
    storedAs: ['default-changed', 'ignored-input'],
  }),
  'other-program': ofSwimbench('A derived build gave another program than the author’s, or the changed code names a variable that differs from the last run’s', DENIES, { exitCodes: { gated: error } }),
  'other-variables': ofUser('An environment variable differs from that of the last run'),
  'adapters-differ': ofUser('The sides were started or read by different adapters'),

  // Cost
  'cost-regression': ofSubject('In a plain comparison, the candidate costs more or fails in a large cluster', FAILS, { exitCodes: { 'any-regression': failed } }),
  'less-work': ofSubject('The candidate did less work than the base'),
  'cost-opposite': ofSubject('An improvement is a regression in a smaller cluster'),
  'cost-unachieved': ofSubject('The base could not finish a phase'),
  'cost-undecided': ofSwimbench('A regression or a failure under Valgrind is not ruled out'),
  'cost-unreached': ofSwimbench('None of the changed functions ran'),
  'counting-failed': ofSwimbench('Counting instructions failed, so CPU time was judged'),
  'cost-uncounted': ofSwimbench('The subject’s instructions cannot be counted', SCOPE),
  'cost-features-failed': ofSwimbench('The runs with optional features failed', METHOD_NOTE),
  'cost-runs-spoiled': ofSwimbench('Cost runs were spoiled and repeated', LIMIT),
  'cost-not-profiled': ofSwimbench('The functions behind a change could not be found', DETAILS_ONLY),

  // The runs and samples of a comparison
  'requests-unjudged': ofSwimbench('A kind of request is no longer answered, or more messages have no reply than in the base'),
  'unreadable-sample': ofUser('A sample or a stored run could not be read, and was left out', DENIES, { storedAs: ['unreadable-record'] }),
  'runs-left-out': ofUser('Runs with other settings were left out', METHOD_NOTE),
  'numbers-as-runs': ofUser('Each number was taken for one run, or each side is one recording', LIMIT),
  'direction-unknown': ofUser('Samples changed, and do not say whether higher or lower is better'),
  'dependent-samples': ofUser('Each number follows its neighbour, as in one recording', METHOD_NOTE),
  'unmatched-series': ofUser('A benchmark, command or column is on one side only', SCOPE),
  'past-failures': ofUser('A history leaves out failed runs that were followed by successes', SCOPE),
  'table-layout': ofUser('Names the columns that divided a table, were measured or were ignored', SCOPE),
  'code-supplied': ofUser('A commit lacks the member script, and ran with that of the working tree', SCOPE),
  'column-changed': ofUser('A column of numbers differs between two tables, and was not compared'),
  'rows-pooled': ofUser('Rows that differ in a possible setting were taken as runs of one series', SCOPE),
  'other-series': ofUser('The compared series have different names, and were not paired by the user'),
  'different-conditions': ofUser('The runs differ in their settings, machine or method', METHOD_NOTE, { storedAs: ['different-*'] }),
  'drift-not-excluded': ofUser('The runs were not interleaved', METHOD_NOTE),
  'stopped-early': ofSwimbench('Fewer blocks were measured than planned', DENIES, { storedAs: ['before-the-end'] }),
  'primary-not-measured': ofUser('No run has a primary metric', JUDGED_ELSEWHERE),
  'too-few-runs': ofUser('There are too few runs for a verdict', JUDGED_ELSEWHERE),
  'missing-values': ofUser('Some runs lack a primary metric', LIMIT),
  'unpaired-runs': ofSwimbench('Runs were left out, because the other run of their block is missing', LIMIT),
  'unbalanced-order': ofSwimbench('One side ran first more often', LIMIT),
  'duet-failed': ofSubject('The two clusters could not run at the same time', LIMIT),
  'change-drifts': ofSubject('The change grew or shrank from block to block', LIMIT),
  zeros: ofSubject('A change is absolute, because some runs measured zero', LIMIT),
  normalized: ofUser('RTTs were divided by the baseline RTT', LIMIT),
  'no-bare-rtt': ofUser('Runs without a baseline RTT could not be normalized', METHOD_NOTE, { storedAs: ['no-floor'] }),
  'noise-floor-unused': ofUser('The stored noise floor does not apply', LIMIT),
  'bare-rtt-differs': ofMachine('The baseline RTT differs between the sides', METHOD_NOTE, { storedAs: ['floor-differs'] }),
  'not-explained': ofSwimbench('The system calls or profiles of the sides were not compared', SCOPE),
  'out-of-time': ofSwimbench('The command’s deadline came before the sides had been traced and profiled', SCOPE),
  'trial-failed': ofSwimbench('An untimed trial failed', JUDGED_ELSEWHERE, { storedAs: ['trial-exited'] }),
  'shared-cpu-shortage': ofMachine('Both sides were short of CPU in some blocks', MACHINE_NOTE),
  'noisy-blocks': ofMachine('RTT varied widely on both sides in some blocks', MACHINE_NOTE),
  outliers: ofMachine('A run’s value is an outlier, and was kept', LIMIT),
  drift: ofMachine('A metric drifted on both sides during the measurement', MACHINE_NOTE),

  // Checks and bisections
  'case-failed': ofSubject('A conformance case failed', FAILS, { exitCodes: { always: failed } }),
  'case-undecided': ofSwimbench('A conformance case was not decided', DENIES, { exitCodes: { always: inconclusive } }),
  'unclear-failure': ofSubject('A failure is neither explained by a case, nor blamed on a commit, nor known'),
  'no-culprit': ofSwimbench('A bisection did not find one commit', DENIES, { exitCodes: { always: inconclusive } }),

  // Sweeps
  'trial-lost': ofSwimbench('A planned run failed in all its attempts', DENIES, { exitCodes: { always: error } }),
  'configuration-failed': ofSubject('The subject failed with some settings', FAILS),
  'goal-missed': ofSubject('No configuration meets the goal or carries the updates', FAILS),
  'goal-unclear': ofSubject('The runs do not show that a configuration is best, meets the goal or scales'),
  'side-unavailable': ofUser('An implementation could not be installed or built', JUDGED_ELSEWHERE),
  'no-valid-run': ofSwimbench('A configuration has no valid run', JUDGED_ELSEWHERE),

  // Histories
  'got-worse': ofSubject('A metric is worse than at first, or has a lasting step for the worse'),
  'newest-departs': ofSubject('The newest value does not fit the level before it'),
  'newest-left-out': ofUser('The newest commit has only runs with another machine or other settings'),
  'newest-failed': ofSubject('Runs of the newest commit failed'),
  strays: ofSubject('One or two outliers in a row were left out of the search for change points', LIMIT),
  'too-few-for-change-points': ofUser('A metric has too few points for change points', LIMIT),
  'off-line': ofUser('Runs of commits outside the first-parent history were left out', LIMIT),
  'dirty-runs': ofUser('Runs with uncommitted changes were not searched for change points', LIMIT),
  'ordered-by-time': ofUser('The commits are ordered by their first run', METHOD_NOTE),
  'single-runs': ofUser('Most commits have a single run', LIMIT),

  // Diagnoses and the live page
  incident: ofSubject('The input shows an incident', DENIES, { exitCodes: { gated: failed } }),
  undiagnosed: ofUser('The input shows neither an incident nor a healthy cluster', DENIES, { exitCodes: { inconclusive } }),
}
