/** Orders test files longest first, so that the workers finish together. */
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

/** Milliseconds by file. */
export type Durations = Readonly<Record<string, number>>

const MEASURED = 'node_modules/.cache/swimbench/test-durations.json'
/** Estimates for a file that has not run on this machine. The first match decides. */
const ESTIMATES_MS: readonly (readonly [RegExp, number])[] = [
  [
    /(end-to-end|compatibility)\/(misconduct(\.compare)?|cli-installed|guides|built|git-hooks)\.test/,
    400_000,
  ],
  [/end-to-end\/(misconduct\.real|secrets|hosts|profile-node-member)\.test/, 200_000],
  [
    /(end-to-end|compatibility)\/(tutorial|scenarios|flamegraph|failing-commits|verdicts|clinic|jobs)\.test/,
    130_000,
  ],
  [/end-to-end\/(main-commands|executed-programs|implementations|rebuild)\.test/, 90_000],
  [/\/(compare\.updates|run-blocks\.failures|action|build-agent|measure-blocks)\.test/, 60_000],
  [/^test\/(end-to-end|simulation|compatibility)\//, 20_000],
  [/^test\/harness\/(library|measurements|inspect|run|cli\/commands)\//, 3000],
]
/** Otherwise, longer files are assumed to run longer. */
const MS_PER_BYTE = 0.1

export function longestFirst(files: readonly string[], measured: Durations): string[] {
  const estimate = (file: string) =>
    (ESTIMATES_MS.find(([pattern]) => pattern.test(file))?.[1] ?? 0) +
    statSync(file).size * MS_PER_BYTE
  return files
    .map((file) => ({ file, ms: measured[file] ?? estimate(file) }))
    .sort((a, b) => b.ms - a.ms)
    .map(({ file }) => file)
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
