/** Orders test files longest first, so that the workers finish together. */
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { COSTLY_FILES } from './costly-files.ts'

/** Milliseconds by file. */
export type Durations = Readonly<Record<string, number>>

const MEASURED = 'node_modules/.cache/swimbench/test-durations.json'
/** Estimates for the longest files, until they have run on this machine. */
export const ESTIMATES_MS: Durations = {
  'test/smoke/adapters.test.ts': 500_000,
  'test/end-to-end/cli-installed.test.ts': 400_000,
  'test/end-to-end/misconduct.compare.test.ts': 400_000,
  'test/end-to-end/misconduct.test.ts': 400_000,
  'test/end-to-end/profile-idle-member.test.ts': 400_000,
  'test/end-to-end/cost.test.ts': 200_000,
  'test/end-to-end/hosts.test.ts': 200_000,
  'test/end-to-end/secrets.test.ts': 200_000,
  'test/smoke/planted-profiles.test.ts': 200_000,
  'test/smoke/simulators.test.ts': 200_000,
  'test/compatibility/verdicts.test.ts': 130_000,
  'test/end-to-end/executed-programs.test.ts': 130_000,
  'test/end-to-end/flamegraph.test.ts': 130_000,
  'test/end-to-end/guides.test.ts': 130_000,
  'test/end-to-end/misconduct.real.test.ts': 130_000,
  'test/end-to-end/working-day.test.ts': 130_000,
  'test/end-to-end/clinic.test.ts': 90_000,
  'test/end-to-end/explain-sides.test.ts': 90_000,
  'test/end-to-end/failing-commits.test.ts': 90_000,
  'test/end-to-end/jobs.test.ts': 90_000,
  'test/end-to-end/profile-node-member.test.ts': 90_000,
  'test/end-to-end/tutorial.test.ts': 90_000,
  'test/smoke/kubernetes.test.ts': 90_000,
  'test/harness/compare/perform-compare.gates.test.ts': 60_000,
  'test/end-to-end/count-agent.test.ts': 60_000,
  'test/end-to-end/incremental-builds.test.ts': 60_000,
  'test/fuzzing/search.test.ts': 60_000,
  'test/harness/bisect/bisect.graphs.test.ts': 60_000,
  'test/end-to-end/git-hooks.test.ts': 60_000,
  'test/end-to-end/implementations.test.ts': 60_000,
  'test/end-to-end/rebuild.test.ts': 60_000,
  'test/end-to-end/scenarios.test.ts': 60_000,
  'test/harness/cli/commands/compare.updates.test.ts': 60_000,
  'test/harness/compare/blocks/measure-blocks.test.ts': 60_000,
  'test/harness/compare/blocks/run-blocks.failures.test.ts': 60_000,
  'test/harness/cost/measure-cost.test.ts': 60_000,
  'test/harness/measurements/sides/build-agent.test.ts': 60_000,
  'test/harness/measurements/experiment/storage.test.ts': 60_000,
  'test/packaging/action.test.ts': 60_000,
}
const LONG_FILES = /^test\/(end-to-end|simulation|compatibility)\/|\.calibration\.test\.ts$/
/** Otherwise, longer files are assumed to run longer. */
const MS_PER_BYTE = 0.1

export function longestFirst(files: readonly string[], measured: Durations): string[] {
  return files
    .map((file) => ({ file, ms: measured[file] ?? estimateMs(file) }))
    .sort((a, b) => b.ms - a.ms)
    .map(({ file }) => file)
}

/** Most of the longest files run several clusters at once. */
export function isHeavy(file: string): boolean {
  return (ESTIMATES_MS[file] ?? 0) >= 90_000
}

function estimateMs(file: string): number {
  const usualMs = LONG_FILES.test(file) ? 20_000 : COSTLY_FILES.includes(file) ? 3000 : 0
  return (ESTIMATES_MS[file] ?? usualMs) + statSync(file).size * MS_PER_BYTE
}

export function readDurations(): Durations {
  try {
    return JSON.parse(readFileSync(MEASURED, 'utf8'))
  } catch {
    return {}
  }
}

export function storeDurations(durations: Durations): void {
  const partial = `${MEASURED}.${process.pid}`
  mkdirSync(dirname(MEASURED), { recursive: true })
  writeFileSync(partial, JSON.stringify({ ...readDurations(), ...durations }))
  renameSync(partial, MEASURED)
}
