/**
 * Compares the README's first run, started exactly as documented, with the C baseline. This shows how much the waiting
 * npx process and the observing harness add to the RTT of nearly idle agents.
 */
import { readdir, readFile } from 'node:fs/promises'
import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { formatDuration } from '../../../analysis/formatting/format.ts'
import { summarizeLatency } from '../../../analysis/metrics/latency/summarize-latency.ts'
import { type Distribution, parseRunRecord } from '../../../analysis/records/run-record.ts'
import { deprioritizeBystanders } from '../../../harness/machine/bystanders.ts'
import { collectGarbage } from '../../../harness/machine/collect-garbage.ts'
import { runCommand } from '../../../harness/machine/command.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { probeInC } from './c-program.ts'
import { inPairs } from './round-trips.ts'
import { medianRatio, shuffled } from './spread.ts'
import { printTable, printTargets, ratioTarget } from './targets.ts'

export type FirstRunPlan = {
  readonly program: string
  readonly runs: number
  readonly durationMs: number
  readonly seed: number
}

/** npx runs the package that it is started in. */
const PACKAGE = dirname(findPackageJSON(import.meta.url) ?? '')
/** The default of `swimbench run`. */
const GAP_MS = 1000
/** Allowance for npx, start-up and shutdown, which take several times longer on a busy machine. */
const PATIENCE_MS = 120_000
/** Warnings that indicate interference from the machine. */
const DISTURBED = ['busy-machine', 'cores-exhausted', 'cpu-stolen', 'bare-rtt-moved']
const COLUMNS = ['p50', 'jitter', 'max']

type Measured = { readonly rtt: Distribution; readonly doubts: readonly string[] }
type Arm = 'npx' | 'C'

export async function firstRun(plan: FirstRunPlan): Promise<void> {
  const random = seededRandom(plan.seed, 0)
  const measured: Record<Arm, Measured[]> = { npx: [], C: [] }
  const measure = { npx: () => measureRun(plan), C: () => measureC(plan, random) }
  // This process and the npm that started it only wait as well, so they are kept out of the measurement's way.
  using _bystanders = deprioritizeBystanders()
  for (let run = 1; run <= plan.runs; run++) {
    for (const arm of shuffled(['npx', 'C'] as const, random)) {
      console.error(`${run} of ${plan.runs}: ${arm}`)
      collectGarbage()
      measured[arm].push(await measure[arm]())
    }
  }
  printRuns(measured)
  const ratio = (of: 'p50' | 'jitter') => {
    const each = (arm: Arm) => measured[arm].map(({ rtt }) => rtt[of] ?? Number.NaN)
    return medianRatio(each('npx'), each('C'))
  }
  console.log('In the median of all runs, each beside the C program of its round:\n')
  printTargets([
    ratioTarget('RTT p50, first run / C', ratio('p50'), { most: 1.25 }),
    ratioTarget('RTT jitter, first run / C', ratio('jitter'), { most: 3 }),
  ])
  const disturbed = measured.npx.filter(({ doubts }) => doubts.length > 0).length
  if (disturbed > 0) {
    console.log(
      `${disturbed} of ${plan.runs} runs were disturbed by the machine, as the table says: repeat this when it is quiet.`,
    )
  }
}

async function measureRun({ durationMs }: FirstRunPlan): Promise<Measured> {
  await using folder = await temporaryFolder()
  const duration = `${durationMs / 1000}s`
  const args = ['swimbench', 'run', '--duration', duration, '--out', folder.path]
  const { exit, stderr } = await runCommand('npx', args, {
    cwd: PACKAGE,
    timeoutMs: durationMs + PATIENCE_MS,
  })
  if (exit.code !== 0) throw new Error(`npx ${args.join(' ')} failed: ${stderr}`)
  const results = join(folder.path, 'results')
  const [id = ''] = await readdir(results)
  const read = parseRunRecord(await readFile(join(results, id, 'record.json'), 'utf8'))
  if (!read.ok) throw new Error(read.problem)
  const { rtt, warnings } = read.record
  if (rtt === null) throw new Error(`${id} has no round trips`)
  const codes = warnings.map(({ code }) => code)
  return { rtt, doubts: codes.filter((code) => DISTURBED.includes(code)) }
}

async function measureC(plan: FirstRunPlan, random: () => number): Promise<Measured> {
  const pace = { gapMs: GAP_MS, durationMs: plan.durationMs }
  const rttS = await inPairs(pace, random, (count) => probeInC(plan.program, GAP_MS, count))
  return { rtt: summarizeLatency([Float64Array.from(rttS)]), doubts: [] }
}

function printRuns(measured: Readonly<Record<Arm, readonly Measured[]>>): void {
  const figures = ({ rtt }: Measured) => [rtt.p50, rtt.jitter, rtt.max].map(formatDuration)
  const rows = measured.npx.map((run, at) => [
    String(at + 1),
    ...figures(run),
    ...measured.C.slice(at, at + 1).flatMap(figures),
    run.doubts.join(', '),
  ])
  const right = (header: string) => ({ header, align: 'right' }) as const
  printTable(
    [
      right('run'),
      ...COLUMNS.map((name) => right(`npx ${name}`)),
      ...COLUMNS.map((name) => right(`C ${name}`)),
      { header: 'disturbed by', align: 'left' },
    ],
    rows,
  )
}
