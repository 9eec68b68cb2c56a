/** For each row of the table of misconduct, the run that shows the same with real processes. */

/** A test that exists already, by its file in `test/` and a part of its name. */
type Existing = { readonly file: string; readonly test: string }

/**
 * A command for `misconduct.real.test.ts`, in a repository whose member is a C program. At `tip`, a thread of each member
 * panics. So does one of our own agent, which is the subject where scripted peers or updates are needed.
 */
type NewRun = {
  readonly command: string
  /** As in a cell. */
  readonly outcome: string
  readonly needs?: 'valgrind' | 'strace' | 'perf'
}

const SIMULATOR_PANICS: Existing = {
  file: 'harness/cluster/simulation/library/simulator-cluster.test.ts',
  test: "a library's panic is an exit of its members",
}

const SHORT = '--duration 1s --warmup 0 --no-bare-rtt --out OUT'
const AGENT = `swimbench --no-spans --probe-interval 100ms ${SHORT} --fail-on exit`
const GATE = '--out OUT --fail-on regression --no-explain'
const CASE = '--case graceful-leave --out OUT'
const CAPTURE = '--duration 1s --no-control --out OUT'

export const REAL_RUNS: Readonly<Record<string, Existing | NewRun>> = {
  run: { command: `run . --nodes 3 ${SHORT} --fail-on exit`, outcome: '✗99' },
  'run --scenario': {
    command: `run ${AGENT} --nodes 3 --scenario crash --crashes 1 --suspicion 500ms`,
    outcome: '✗99',
  },
  'run --updates': { command: `run ${AGENT} --nodes 2 --updates 2`, outcome: '✗99' },
  'run --peers': { command: `run ${AGENT} --peers 20`, outcome: '✗99' },
  'run --peers --scenario': {
    command: `run ${AGENT} --peers 20 --scenario churn --every 200ms`,
    outcome: '✗99',
  },
  'run --sweep': { command: `run . --sweep nodes=2,3 ${SHORT} --fail-on exit`, outcome: '✗99' },
  simulate: SIMULATOR_PANICS,
  'simulate --sweep': SIMULATOR_PANICS,
  compare: { file: 'end-to-end/failing-commits.test.ts', test: 'fails on a panic at start' },
  'compare --peers': {
    command: `compare swimbench swimbench --peers 20 --blocks 2 ${SHORT} --fail-on regression --no-explain`,
    outcome: '✗1',
  },
  'compare --explain': {
    file: 'end-to-end/explain-sides.test.ts',
    test: 'in which a member exits are replaced',
  },
  'compare --all': { command: `compare base tip --all --nodes 3 ${GATE}`, outcome: '✗99' },
  'compare --cost': {
    command: `compare base tip --cost --nodes 4 ${GATE}`,
    outcome: '✗99',
    needs: 'valgrind',
  },
  'compare --cost --peers': {
    command: `compare swimbench swimbench --cost --peers 20 --blocks 2 ${GATE}`,
    outcome: '✗1',
    needs: 'valgrind',
  },
  // The commit that panics is the culprit here. The panic has no stack, so it is only probably one bug.
  bisect: { command: `bisect base tip --nodes 3 ${SHORT} --no-explain`, outcome: '!0' },
  'bisect --cost': {
    command: 'bisect base tip --cost --nodes 4 --out OUT --no-explain',
    outcome: '!3',
    needs: 'valgrind',
  },
  'bisect --case': {
    command: 'bisect base tip --case random --schedule schedule.json --out OUT',
    outcome: '!0',
  },
  check: { file: 'end-to-end/check-planted-bugs.test.ts', test: ' catches ' },
  'check --against': { command: `check . --against base ${CASE}`, outcome: '✗99' },
  'check --case': { command: 'check . --case random --budget 30s --out OUT', outcome: '✗99' },
  'check --case --against': {
    command: 'check . --against base --case random --budget 3m --out OUT',
    outcome: '✗99',
  },
  'check --schedule': { file: 'end-to-end/check-planted-bugs.test.ts', test: 'fails an exit' },
  'check --simulate': SIMULATOR_PANICS,
  field: {
    command: 'field . --rounds 1 --defaults-only --nodes 5 --time-limit 1m --full --out OUT',
    outcome: '!0',
  },
  overhead: { file: 'end-to-end/overhead.test.ts', test: 'runs every arm in every round' },
  doctor: { command: 'doctor swimbench', outcome: '✗1' },
  'trace-syscalls': {
    command: `trace-syscalls . --tool strace --nodes 2 ${CAPTURE}`,
    outcome: '✗0',
    needs: 'strace',
  },
  flamegraph: { command: `flamegraph swimbench --nodes 2 ${CAPTURE}`, outcome: '✗0' },
  'perf-stat': { command: `perf-stat . --nodes 2 ${CAPTURE}`, outcome: '✗0', needs: 'perf' },
  'perf-stat --peers': {
    command: `perf-stat swimbench --peers 20 ${CAPTURE}`,
    outcome: '✗0',
    needs: 'perf',
  },
}
