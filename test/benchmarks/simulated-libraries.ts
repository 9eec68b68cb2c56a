/** Speed and memory of the memberlist and foca simulators, beside their targets: `simulation.ts --libraries`. */
import { readFileSync } from 'node:fs'
import { median } from 'simple-statistics'
import { formatBytes, formatDuration, formatNumber } from '../../analysis/formatting/format.ts'
import { simulate } from '../../harness/library/api.ts'
import { DEFAULT_TICKS_PER_SECOND } from '../../harness/machine/process-sampler.ts'
import type { Scenario } from '../../harness/run/scenarios/scenario.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { SUBJECTS } from './agreement/workloads.ts'

type Target = {
  readonly library: keyof typeof SUBJECTS
  readonly nodes: number
  readonly speedMin?: number
  readonly bytesMax?: number
}

const TARGETS: readonly Target[] = [
  { library: 'memberlist', nodes: 100, speedMin: 15 },
  { library: 'memberlist', nodes: 1000, speedMin: 1, bytesMax: 2 ** 30 },
  { library: 'foca', nodes: 100 },
  { library: 'foca', nodes: 1000, speedMin: 10 },
]

export async function measureLibraries(rounds: number, seconds: number): Promise<void> {
  console.log('| Library | Members | Start-up CPU time | × real time | Peak memory | Target |')
  console.log('|---|---|---|---|---|---|')
  for (const target of TARGETS) {
    const runs: Awaited<ReturnType<typeof measure>>[] = []
    for (let seed = 1; seed <= rounds; seed++) runs.push(await measure(target, seconds, seed))
    const { library, nodes, speedMin = 0, bytesMax = Number.POSITIVE_INFINITY } = target
    const speed = median(runs.map((run) => run.speed))
    const bytes = Math.max(...runs.map((run) => run.bytes))
    const wanted = `${speedMin} ×${target.bytesMax ? ` in ${formatBytes(bytesMax)}` : ''}`
    const verdict = `${wanted}: ${speed >= speedMin && bytes <= bytesMax ? 'met' : 'missed'}`
    const startUp = formatDuration(median(runs.map((run) => run.startUpS)))
    const cells = [library, nodes, startUp, formatNumber(speed), formatBytes(bytes)]
    console.log(`| ${cells.join(' | ')} | ${speedMin > 0 ? verdict : ''} |`)
  }
}

/** One crash, and the time after it. Speed counts the CPU time of both processes, so it holds for one core. */
async function measure({ library, nodes }: Target, seconds: number, seed: number) {
  await using out = await temporaryFolder()
  const measured = { startUpS: 0, speed: 0, bytes: 0 }
  const scenario: Scenario = {
    summary: 'Kills one member.',
    async run(stage) {
      const [before, ownBefore] = [readSimulator(library), process.cpuUsage()]
      await stage.crash(stage.members[0] ?? '')
      await stage.wait(1000 * seconds)
      const [after, { user, system }] = [readSimulator(library), process.cpuUsage(ownBefore)]
      measured.startUpS = before.cpuS
      measured.speed = seconds / (after.cpuS - before.cpuS + (user + system) / 1e6)
      measured.bytes = after.peakBytes + process.memoryUsage.rss()
    },
  }
  const options = { nodes, seed, scenario, duration: 1000 * seconds, out: out.path }
  const record = await simulate({ ...options, implementation: SUBJECTS[library], runs: 1 })
  if (record.outcome !== 'complete') throw new Error(record.warnings[0]?.message)
  return measured
}

function readSimulator(library: string): { cpuS: number; peakBytes: number } {
  const read = (file: string): string => readFileSync(`/proc/${file}`, 'utf8')
  const children = read(`self/task/${process.pid}/children`).trim().split(' ')
  const pid = children.find((child) => read(`${child}/comm`).trim() === library)
  if (pid === undefined) throw new Error(`the ${library} simulator is not running`)
  // utime and stime; the name has no spaces.
  const [user, system] = read(`${pid}/stat`).split(' ').slice(13, 15).map(Number)
  return {
    cpuS: ((user ?? 0) + (system ?? 0)) / DEFAULT_TICKS_PER_SECOND,
    peakBytes: 1024 * Number(/VmHWM:\s*(\d+)/.exec(read(`${pid}/status`))?.[1]),
  }
}
