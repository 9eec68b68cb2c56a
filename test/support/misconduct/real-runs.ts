/**
 * For each row of the table of misconduct, the run that shows the same with real processes. The table's virtual machine replaces
 * only the processes, so one run for each tool, and for each way to execute runs, is enough.
 */

/** The row whose run starts its members and reads their output in the same way. */
type Like = { readonly like: string }

/** A test that exists already, by its file in `test/` and a part of its name. */
type Existing = { readonly file: string; readonly test: string }

/**
 * A command for `misconduct.real.test.ts`, in a repository whose member is a C program. At `tip`, a thread of each member
 * panics. So does one of our own agent, which is the subject where scripted peers are needed.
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
const CAPTURE = '--duration 1s --no-control --out OUT'

export const REAL_RUNS: Readonly<Record<string, Existing | NewRun | Like>> = {
  run: { command: `run . --nodes 3 ${SHORT} --fail-on exit`, outcome: '✗99' },
  'run --scenario': { like: 'run' },
  'run --updates': { like: 'run' },
  'run --peers': { like: 'run --peers --scenario' },
  'run --peers --scenario': {
    command: `run ${AGENT} --peers 20 --scenario churn --every 200ms`,
    outcome: '✗99',
  },
  'run --sweep': { like: 'field' },
  simulate: SIMULATOR_PANICS,
  'simulate --sweep': SIMULATOR_PANICS,
  compare: { file: 'end-to-end/failing-commits.test.ts', test: 'fails on a panic at start' },
  'compare --peers': { like: 'run --peers --scenario' },
  'compare --explain': {
    file: 'end-to-end/explain-sides.test.ts',
    test: 'in which a member exits are replaced',
  },
  'compare --all': { like: 'compare --cost' },
  'compare --cost': {
    command: `compare base tip --cost --nodes 4 ${GATE}`,
    outcome: '✗99',
    needs: 'valgrind',
  },
  'compare --cost --peers': { like: 'compare --cost' },
  // The commit that panics is the culprit here. The panic has no stack, so it is only probably one bug.
  bisect: { command: `bisect base tip --nodes 2 --serial ${SHORT} --no-explain`, outcome: '!0' },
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
  'check --against': { like: 'check --case' },
  'check --case': {
    command: 'check . --case random --budget 30s --jobs 2 --out OUT',
    outcome: '✗99',
  },
  'check --case --against': { like: 'check --case' },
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
  flamegraph: { command: `flamegraph . --nodes 2 ${CAPTURE}`, outcome: '✗0', needs: 'perf' },
  'perf-stat': { command: `perf-stat . --nodes 2 ${CAPTURE}`, outcome: '✗0', needs: 'perf' },
  'perf-stat --peers': {
    command: `perf-stat swimbench --peers 20 ${CAPTURE}`,
    outcome: '✗0',
    needs: 'perf',
  },
}
