/**
 * Assigns every test file to one kind, which decides how it runs, and to one stage of CI, whose budget it counts against.
 * Within test/analysis and test/harness, a rule names a suffix or a whole path, so that a move cannot reassign a file unnoticed.
 */
import { globSync } from 'node:fs'
import { matchesGlob } from 'node:path'
import { COSTLY_FILES } from './costly-files.ts'
import { UNIT_FILES } from './unit-files.ts'

export type Kind = 'unit' | 'process' | 'end-to-end' | 'conformance' | 'timed'

export const STAGES = ['quick', 'logic', 'real', 'smoke', 'alone'] as const
export type Stage = (typeof STAGES)[number]

/** The first match decides. Any other file is a process test, unless it is in `UNIT_FILES`. */
const KINDS: readonly (readonly [Kind, string])[] = [
  // Runs thirty clusters at once, which would starve other tests of CPU and be starved by them.
  ['conformance', 'test/end-to-end/check-planted-bugs.test.ts'],
  // It compares CPU times, and other tests would slow a reader far more than the scan that it is compared with.
  ['timed', 'test/fuzzing/growth.test.ts'],
  // It measures 400 µs to within 60 µs.
  ['timed', 'test/end-to-end/loopback.test.ts'],
  // Its member takes every core for a moment, which would stall the clusters of other tests.
  ['timed', 'test/end-to-end/realtime.test.ts'],
  ['end-to-end', 'test/{end-to-end,smoke}/**'],
  // They need a process of their own, because the harness remembers its guard and the tools of the virtual machine.
  ['end-to-end', 'test/harness/**/*.virtual.test.ts'],
  ['unit', 'test/{analysis,simulation}/**'],
  ['unit', 'test/agent/{process,protocol,wire}/**'],
]

/** These need the machine to themselves. */
const RUN_ALONE: readonly Kind[] = ['conformance', 'timed']

/** A file whose tests need more CPU time belongs in `logic`. */
const QUICK_CPU_MS_MAX = 2000

/** The only end-to-end tests in the quick suite: one short real `run`, `compare` and `trace-syscalls`. */
const QUICK_END_TO_END = ['test/end-to-end/{main-commands,trace-subject}.test.ts']

/** They are quick at any cost. The architecture test is a static check. */
const ALWAYS_QUICK = [...QUICK_END_TO_END, 'test/architecture.test.ts']

/** They are in `logic` for their cost alone. */
const COSTLY = ['test/**/*.calibration.test.ts', 'test/fuzzing/**', ...COSTLY_FILES]

/** Like end-to-end tests, these are in `real` for what they need or start. */
const DEMANDING = [
  // They need Serf.
  'test/harness/cluster/packets/run-observer.memberlist.test.ts',
  'test/harness/cluster/packets/unseal.test.ts',
  // They install packages, pack Node or attach to real processes.
  'test/harness/measurements/sides/build-agent.test.ts',
  'test/harness/cluster/hosts/own-program.test.ts',
  'test/harness/profiles/inspector/inspector.test.ts',
  'test/harness/profiles/perf/perf.test.ts',
  'test/harness/profiles/zero-x/zero-x.test.ts',
  'test/harness/perf-stat/record-perf-stat.test.ts',
  'test/harness/capture/target/target.test.ts',
  // It runs hundreds of commands for each release.
  'test/compatibility/verdicts.test.ts',
  // It starts several processes for each of thirty workflow runs, and waits for retries.
  'test/packaging/action.test.ts',
  // Each starts dozens of real members or network hosts.
  'test/harness/cluster/processes/process-cluster.test.ts',
  'test/harness/network/lan.test.ts',
  'test/harness/network/virtual-network.test.ts',
  'test/harness/run/run.forwarding.test.ts',
  // It repeats with real clusters what the other tests of blocks check on the mock executor.
  'test/harness/compare/blocks/measure-blocks.test.ts',
]

/** Like unit tests, they never depend on real time. */
const ON_VIRTUAL_TIME = [
  'test/end-to-end/misconduct{,.compare}.test.ts',
  'test/compatibility/verdicts.test.ts',
  'test/harness/measurements/experiment/storage.test.ts',
]

export const LISTED = [
  ...KINDS.map(([, glob]) => glob),
  ...UNIT_FILES,
  ...ALWAYS_QUICK,
  ...COSTLY,
  ...DEMANDING,
  ...ON_VIRTUAL_TIME,
]

const matches = (file: string, globs: readonly string[]) =>
  globs.some((glob) => (/[*{]/.test(glob) ? matchesGlob(file, glob) : file === glob))

export function kindOf(file: string): Kind {
  if (UNIT_FILES.includes(file)) return 'unit'
  return KINDS.find(([, glob]) => matchesGlob(file, glob))?.[0] ?? 'process'
}

export function stageOf(file: string): Stage {
  if (RUN_ALONE.includes(kindOf(file))) return 'alone'
  if (file.startsWith('test/smoke/')) return 'smoke'
  if (matches(file, ALWAYS_QUICK)) return 'quick'
  if (matches(file, COSTLY) || matches(file, ON_VIRTUAL_TIME)) return 'logic'
  return file.startsWith('test/end-to-end/') || matches(file, DEMANDING) ? 'real' : 'quick'
}

/** Such a file never depends on real time, so it runs at a low priority beside the others. */
export function onlyComputes(file: string): boolean {
  return kindOf(file) === 'unit' || matches(file, ON_VIRTUAL_TIME)
}

/** The files of the quick suite that cost too much for it, given each file's CPU time in milliseconds. */
export function outgrownFiles(cpuMs: Readonly<Record<string, number>>): string[] {
  return Object.entries(cpuMs)
    .filter(([file]) => stageOf(file) === 'quick' && !matches(file, ALWAYS_QUICK))
    .filter(([, ms]) => ms > QUICK_CPU_MS_MAX)
    .map(([file]) => file)
}

function inStages(...stages: readonly Stage[]): (file: string) => boolean {
  return (file) => stages.includes(stageOf(file))
}

export const SUITES: Readonly<Record<string, (file: string) => boolean>> = {
  ...Object.fromEntries(STAGES.map((stage) => [stage, inStages(stage)])),
  slow: inStages('logic', 'real', 'alone'),
  // The smoke test downloads and builds other projects, so it runs only when it is named.
  full: inStages('quick', 'logic', 'real', 'alone'),
  unit: (file) => kindOf(file) === 'unit',
  process: (file) => kindOf(file) === 'process',
}

/** The test files of a suite or folder, or the one file. Empty if `word` is none of these. */
export function filesOf(word: string): string[] {
  if (Object.hasOwn(SUITES, word))
    return globSync('test/**/*.test.ts').filter(SUITES[word] ?? Boolean)
  return globSync(word.endsWith('.test.ts') ? word : `${word}/**/*.test.ts`)
}
