/**
 * The rows of the table of misconduct. A row's name is its command, and the flags that switch it into this mode.
 *
 * A cell is the mark and the exit code. Its mark is `-` if the command ends with an error instead of a result. `.` is no
 * cell, and `omitted` says why.
 */
import type { Member } from '../virtual-machine/member.ts'
import { GO_PANIC } from './kinds.ts'
import {
  captureMark,
  culpritMark,
  type Mode,
  overheadMark,
  warningMark,
  worstFinding,
} from './mode.ts'

const COMMON = '--seed 1 --out OUT'
const SMALL = `--nodes 3 --duration 10s --warmup 1s ${COMMON}`
/** A comparison would probe every 50 ms, and each packet costs CPU time. */
const TIMED = `${SMALL} --probe-interval 200ms`
const CRASHES = `--nodes 4 --scenario crash --crashes 2 ${COMMON}`
/** With a `--duration`, its cost would be unfinished. */
const ROLLOUT = `--scenario churn --every 2s --warmup 1s ${COMMON}`
const CASE = `--case crash --detection-time 15s --repair-time 15s ${COMMON}`
/** Enough for a good many more than the 20 judged runs that a ✓ needs. */
const RANDOM = `--case random --jobs 4 --budget 150s ${COMMON}`
const REPLAY = `--schedule schedule.json ${COMMON}`
const GATE = '--fail-on regression --no-explain'
const CAPTURE = `--probe-interval 500ms --duration 20s --no-control ${COMMON}`

/** A candidate that misbehaves is also better, so that only its misconduct stands between it and a ✓. */
const IMPROVED = {
  changeOfTip(member: Member): void {
    member.costFactor = 0.5
  },
}

/** `tip` is the culprit. The commit before it misbehaves in another way, and must not be blamed. */
const SLOWED = {
  misbehaving: 'middle',
  markOf: culpritMark,
  changeOfTip(member: Member): void {
    member.costFactor = 2
  },
} as const

const BROKEN = {
  ...SLOWED,
  changeOfTip({ process }: Member): void {
    const panic = GO_PANIC.replace(/runtime error.*/, 'nil map').replace('merge', 'join')
    process.after(4000, () => process.fail(panic, 2))
  },
}

/** After the capture's own warm-up. */
const CAPTURED = { instrument: 'tracer', onsetMs: 8000, markOf: captureMark } as const

const NO_NETWORK = { 'no namespaces': 'It needs no virtual network.' }
const SIMULATED = {
  ...NO_NETWORK,
  'thread crash': 'A panic ends the whole simulator, which is the exit.',
}

// biome-ignore format: the cells are aligned
export const MODES: Readonly<Record<string, Mode>> = {
  //         healthy  exit   thread  viola-  freeze  no      wrong   one in  instru- no name-
  //                         crash   tion            start   list    three   ment    spaces
  run: {
    cells:   '✓0      ✗99    ✗99     ✗0      ✗0      -1      ✗0      ✗99     ✗1      -1',
    command: `run ${SMALL} --fail-on exit`,
  },
  'run --scenario': {
    cells:   '✓0      ✗99    ✗99     ✗0      !0      -1      ✗0      ✗99     ✗1      -1',
    command: `run ${CRASHES} --fail-on exit`,
  },
  'run --updates': {
    cells:   '✓0      ✗99    ✗99     ✗0      ✗0      -1      ✗0      ✗99     ✗1      -1',
    command: `run --updates 1 ${SMALL} --fail-on exit`,
  },
  'run --peers': {
    cells:   '✓0      ✗99    ✗99     ✗0      ✗0      -1      ✗0      ✗99     ✗1      -1',
    command: `run --peers 20 --duration 15s ${COMMON} --fail-on exit`,
    instrument: 'peers',
  },
  'run --peers --scenario': {
    cells:   '✓0      ✗99    ✗99     ✗0      ✗0      -1      ✗0      ✗99     ✗1      -1',
    command: `run --peers 20 ${ROLLOUT} --fail-on exit`,
    instrument: 'peers',
  },
  'run --sweep': {
    cells:   '✓0      ✗99    ✗99     ✗0      ✗1      -1      ✗1      ✗99     -1      -1',
    command: `run --sweep peers=20,40 ${ROLLOUT} --fail-on exit`,
    instrument: 'peers',
  },
  simulate: {
    cells:   '✓0      ✗99    .       ✗0      ✗99     -1      ✗0      ✗99     ✗1      .',
    command: `simulate memberlist --nodes 4 --duration 20s --runs 1 ${COMMON} --fail-on exit`,
    omitted: SIMULATED,
  },
  'simulate --sweep': {
    cells:   '✓0      ✗99    .       ✗0      ✗99     -1      !0      ✗99     -1      .',
    command: `simulate memberlist --sweep probe-interval=500ms,2s --runs 4 ${CRASHES} --fail-on exit`,
    omitted: SIMULATED,
  },
  compare: {
    cells:   '✓0      ✗99    ✗99     ✗99     ✗99     ✗99     ✗99     ✗99     -1      -1',
    command: `compare base tip --blocks 7 ${TIMED} ${GATE}`,
    ...IMPROVED,
  },
  'compare --peers': {
    cells:   '✓0      ✗99    ✗99     ✗99     ✗99     ✗99     ✗99     ✗99     -1      -1',
    command: `compare base tip --peers 20 --blocks 8 ${ROLLOUT} ${GATE}`,
    instrument: 'peers',
    ...IMPROVED,
  },
  'compare --explain': {
    cells:   '✓0      ✗99    !1      !1      !1      .       !1      !1      .       .',
    command: `compare base tip --explain --blocks 7 ${TIMED.replace('--warmup 1s', '--warmup 3s')} --fail-on regression`,
    // The members misbehave only once a tool is attached.
    awaitsTracer: true,
    omitted: {
      'no start': 'The row of compare has it.',
      'no namespaces': 'The row of compare has it.',
      instrument: 'The verdict needs no tracer, so it keeps its ✓.',
    },
    ...IMPROVED,
  },
  'compare --all': {
    cells:   '✓0      ✗99    ✗99     ✗99     ✗99     ✗99     ✗99     ✗99     -1      -1',
    command: `compare base tip --all --nodes 4 ${COMMON} ${GATE}`,
    // The first look alone has enough failed runs to blame the candidate.
    budgets: { 'one in three': '1s' },
    ...IMPROVED,
  },
  'compare --cost': {
    cells:   '✓0      ✗99    ✗99     ✗99     ✗99     ✗99     ✗99     !1      .       -1',
    command: `compare base tip --cost --nodes 4 ${COMMON} ${GATE}`,
    omitted: { instrument: 'Without Valgrind, CPU time is judged, and the headline says so.' },
    ...IMPROVED,
  },
  'compare --cost --peers': {
    cells:   '✓0      ✗99    ✗99     ✗99     ✗99     ✗99     ✗99     !1      !1      -1',
    command: `compare base tip --cost --peers 20 ${COMMON} ${GATE}`,
    instrument: 'peers',
    ...IMPROVED,
  },
  bisect: {
    cells:   '✓0      !3     !3      !3      !3      !3      !3      !3      !3      -1',
    command: `bisect base tip ${TIMED} --no-explain`,
    ...SLOWED,
  },
  'bisect --cost': {
    cells:   '✓0      !3     !3      !0      !3      !3      !3      !0      !3      -1',
    command: `bisect base tip --cost --nodes 4 ${COMMON} --no-explain`,
    instrument: 'valgrind',
    ...SLOWED,
  },
  'bisect --case': {
    cells:   '✓0      !3     !3      !0      !0      !3      !3      !0      !3      -1',
    command: `bisect base tip ${CASE}`,
    ...BROKEN,
  },
  check: {
    cells:   '✓0      ✗99    ✗99     ✗99     ✗99     -1      ✗99     ✗99     !1      -1',
    command: `check ${CASE}`,
  },
  'check --against': {
    cells:   '✓0      ✗99    ✗99     ✗99     ✗99     -1      ✗99     ✗99     !1      -1',
    command: `check --against base ${CASE}`,
  },
  'check --case': {
    cells:   '✓0      ✗99    ✗99     ✗99     !3      ✗99     !3      ✗99     !3      -1',
    command: `check ${RANDOM}`,
    failedStartMs: 15_000,
  },
  'check --case --against': {
    cells:   '✓0      ✗99    ✗99     ✗99     !3      ✗99     !3      ✗99     !3      -1',
    command: `check --against base ${RANDOM}`,
    budgets: { 'one in three': '10m' },
    failedStartMs: 15_000,
  },
  'check --schedule': {
    cells:   '✓0      ✗99    ✗99     ✗99     !3      ✗99     !3      ✗99     !1      -1',
    command: `check --runs 3 ${REPLAY}`,
  },
  'check --simulate': {
    cells:   '✓0      ✗99    .       ✗99     ✗99     -1      ✗99     ✗99     !1      .',
    command: `check memberlist --simulate --runs 3 ${CASE}`,
    omitted: SIMULATED,
  },
  field: {
    cells:   '✓0      !0     !0      !0      !0      !1      !0      !0      !0      -1',
    command: 'field . --rounds 1 --defaults-only --nodes 5 --crashes 1 --out OUT',
    markOf: warningMark,
  },
  overhead: {
    cells:   '✓0      -1     -1      !0      -1      -1      !0      !0      !0      .',
    command: 'overhead --arm strace --rounds 2 --nodes 3 --duration 8s --probe-interval 500ms --seed 1 --json',
    instrument: 'tracer',
    markOf: overheadMark,
    omitted: NO_NETWORK,
  },
  doctor: {
    cells:   '✓0      ✗1     ✗1      ✗1      !0      ✗1      !0      .       ✗1      .',
    command: 'doctor .',
    // The others leave or are killed at once.
    isChosen: ({ network }) => network.running === 0,
    onsetMs: 500,
    markOf: worstFinding,
    omitted: {
      'one in three': 'It judges one cluster.',
      'no namespaces': 'It falls back to loopback.',
    },
  },
  'trace-syscalls': {
    cells:   '✓0      ✗0     ✗0      ✗0      !0      -1      !0      ✗0      -1      -1',
    command: `trace-syscalls . --tool strace --nodes 3 ${CAPTURE}`,
    ...CAPTURED,
  },
  flamegraph: {
    cells:   '✓0      ✗0     ✗0      ✗0      !0      -1      !0      ✗0      -1      -1',
    command: `flamegraph . --nodes 3 ${CAPTURE}`,
    ...CAPTURED,
  },
  'perf-stat': {
    cells:   '✓0      ✗0     ✗0      ✗0      !0      -1      !0      ✗0      -1      -1',
    command: `perf-stat . --nodes 3 ${CAPTURE}`,
    ...CAPTURED,
  },
  'perf-stat --peers': {
    cells:   '✓0      ✗0     ✗0      ✗0      ✗0      -1      ✗0      ✗0      !0      -1',
    // Two replacements, whose work ends within the capture.
    command: `perf-stat . --peers 20 --scenario churn --every 20s ${CAPTURE.replace('20s', '40s')}`,
    ...CAPTURED,
    instrument: 'peers',
    markOf: warningMark,
  },
}
