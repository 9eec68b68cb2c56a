/**
 * Compares `--jobs auto` with serial runs: runs per hour, and detection times. Serial runs come before and after the
 * parallel ones, so that drift cancels. It stops after `--minutes`; more time narrows the confidence intervals.
 */
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { mean } from 'simple-statistics'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { welchEffect } from '../../analysis/statistics/effect.ts'
import { runPlan } from '../../harness/measurements/experiment/engine.ts'
import { clusterExecutor } from '../../harness/measurements/experiment/executors.ts'
import type { Jobs } from '../../harness/run/options/common.ts'
import { openMeasured } from '../../harness/run/options/subject.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const SPEEDUP_MIN = 10
const DEVIATION_MAX = 0.05
/** Serial runs get most of the time, because their few samples limit the precision. */
const PARALLEL_SHARE = 0.2
/** More than fit in the time. */
const RUNS_PLANNED = 10_000

const { values } = parseArgs({
  options: {
    implementation: { type: 'string', default: 'memberlist@v0.7.0' },
    nodes: { type: 'string', default: '16' },
    crashes: { type: 'string', default: '2' },
    minutes: { type: 'string', default: '8.7' },
  },
})

/** `seconds` ends with the last finished run. It includes ramp-up and repeats. */
type Phase = { readonly records: readonly RunRecord[]; readonly seconds: number }

const { run: program } = await openMeasured(values.implementation, {}, console.error)
const before = await measure(1, (1 - PARALLEL_SHARE) / 2)
const parallel = await measure('auto', PARALLEL_SHARE)
const after = await measure(1, (1 - PARALLEL_SHARE) / 2)
const serial = {
  records: [...before.records, ...after.records],
  seconds: before.seconds + after.seconds,
}

const speedup = runsPerHour(parallel) / runsPerHour(serial)
console.log(
  `${values.nodes} members of ${values.implementation}, ${values.crashes} crashes per run`,
)
for (const [name, phase] of Object.entries({ serial, parallel })) {
  const clusters = Math.max(...phase.records.map((record) => record.parallel?.clusters ?? 1))
  console.log(
    `${name}: ${phase.records.length} runs, up to ${clusters} at once, ${runsPerHour(phase).toFixed(0)} per hour`,
  )
}
conclude(`speed-up: ${speedup.toFixed(1)} ×`, speedup >= SPEEDUP_MIN ? 'met' : 'missed')
compareDetection('first detection', 'firstDeadS')
compareDetection('full detection', 'allDeadS')

async function measure(jobs: Jobs, share: number): Promise<Phase> {
  await using folder = await temporaryFolder()
  await using executor = clusterExecutor(jobs)
  const signal = AbortSignal.timeout(Math.round(Number(values.minutes) * 60_000 * share))
  const options = shortRun(folder.path, {
    ...program,
    scenario: 'crash',
    scenarioOptions: { crashes: Number(values.crashes) },
    nodes: Number(values.nodes),
    warmupMs: 2000,
    network: 'virtual',
    signal,
  })
  const records: RunRecord[] = []
  const startedMs = performance.now()
  let seconds = 0
  const groups = Array.from({ length: RUNS_PLANNED }, (_, index) => [
    {
      name: `run${index}`,
      label: `run ${index}`,
      options: { ...options, seed: randomInt(2 ** 32) },
    },
  ])
  console.error(`Measuring with --jobs ${jobs}`)
  await runPlan(
    {
      groups,
      resultsDir: options.resultsDir,
      tracesDir: options.tracesDir,
      reuses: false,
      finished([result]) {
        if (result?.record === undefined || result.problem)
          throw new Error(result?.problem?.message)
        records.push(result.record)
        seconds = (performance.now() - startedMs) / 1000
        return undefined
      },
    },
    { executor, signal, observer: { progress() {}, step() {}, note: console.error } },
  )
  return { records, seconds }
}

function runsPerHour({ records, seconds }: Phase): number {
  return (records.length / seconds) * 3600
}

function compareDetection(title: string, key: 'firstDeadS' | 'allDeadS'): void {
  const perRun = ({ records }: Phase) =>
    records.map(({ detection }) => mean(detection.map((crash) => crash[key] ?? Number.NaN)))
  const [base, candidate] = [perRun(serial), perRun(parallel)]
  const effect = welchEffect(base, candidate, 0.05)
  if (!effect?.interval || [...base, ...candidate].some(Number.isNaN)) {
    conclude(`${title}: too few runs, or an undetected crash`, 'inconclusive')
    return
  }
  const [low, high] = effect.interval
  const marginS = DEVIATION_MAX * mean(base)
  const percent = (seconds: number) => `${((100 * seconds) / mean(base)).toFixed(1)} %`
  const isWithin = -marginS <= low && high <= marginS
  const isOutside = high < -marginS || marginS < low
  conclude(
    `${title}: serial ${mean(base).toFixed(2)} s, parallel ${mean(candidate).toFixed(2)} s, change ${percent(mean(candidate) - mean(base))} (95 % CI ${percent(low)} to ${percent(high)})`,
    isWithin ? 'met' : isOutside ? 'missed' : 'inconclusive',
  )
}

function conclude(text: string, target: 'met' | 'missed' | 'inconclusive'): void {
  console.log(`${text}; target ${target}`)
  if (target === 'missed') process.exitCode = 1
}
