/** Runs our agent with one planted cause, and compares the cause of each affected probe with what was planted. */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { mkdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { overlapOf, type Period } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { causeSummary } from '../../../analysis/run/report/slow-cause-text.ts'
import { readStoredCycles, type StoredCycle } from '../../../harness/run/record/stored-cycles.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

export const PLANTED_CAUSES = ['gc', 'cpu-wait', 'busy', 'pause', 'network'] as const

type PlantedCause = (typeof PLANTED_CAUSES)[number]
type Burst = Period & { readonly member?: string }
type Score = { affected: number; right: number; wrong: string[]; summary: string | undefined }

const CLI = resolve(import.meta.dirname, '../../../dist/harness/cli/main.js')
const RUN = '--nodes 3 --probe-interval 40ms --probe-timeout 30ms --warmup 3s --json'.split(' ')
/** A probe is affected if a burst on one of its members covers this much of its round trip. */
const OVERLAP_NS_MIN = 5e6

/** The run is kept if there is an `out` folder. */
export async function scorePlanted(
  cause: PlantedCause,
  seconds: number,
  out?: string,
): Promise<Score> {
  await using temporary = await temporaryFolder()
  const folder = out === undefined ? temporary.path : resolve(out)
  mkdirSync(folder, { recursive: true })
  const file = join(folder, `bursts-${randomUUID()}.jsonl`)
  const record = run(cause, seconds, folder, file)
  const lines = readFileSync(file, 'utf8').trim().split('\n')
  const bursts = lines.map((line): Burst => JSON.parse(line))
  const member = bursts[0]?.member ?? plantedAgent(record, file)
  const cycles = await readStoredCycles(join(folder, 'traces', record.id), record)
  const affected = cycles.filter((cycle) => isAffected(cycle, member, bursts))
  const isRight = ({ cause: found }: StoredCycle): boolean =>
    found?.kind === cause && found.member === (cause === 'network' ? null : member)
  const wrong = affected.filter(
    (one) => !isRight(one) && (one.cause?.kind ?? 'unknown') !== 'unknown',
  )
  return {
    affected: affected.length,
    right: affected.filter(isRight).length,
    wrong: wrong.map(({ cause: found }) => `${found?.kind}: ${found?.evidence}`),
    summary: causeSummary(record.slowest, record.config),
  }
}

function run(cause: PlantedCause, seconds: number, folder: string, file: string): RunRecord {
  const isFault = cause === 'pause' || cause === 'network'
  const scenario = isFault ? ['--scenario', join(import.meta.dirname, 'faults.ts')] : []
  const env = {
    ...process.env,
    PLANTED_CAUSE: cause,
    PLANTED_FILE: file,
    ...(!isFault && { NODE_OPTIONS: `--import ${import.meta.resolve('./plant.ts')}` }),
  }
  const args = [CLI, 'run', ...RUN, ...scenario, '--duration', `${seconds}s`]
  return JSON.parse(
    execFileSync(process.execPath, args, { cwd: folder, env, encoding: 'utf8', stdio: 'pipe' }),
  )
}

function plantedAgent({ perAgent }: RunRecord, file: string): string {
  const planted = perAgent.find(({ pid }) => pid === Number(readFileSync(`${file}.pid`, 'utf8')))
  if (planted === undefined) throw new Error('no agent loaded plant.ts')
  return planted.agent
}

/** A probe without an ack counts for as long as its timeout. */
function isAffected(cycle: StoredCycle, member: string, bursts: readonly Burst[]): boolean {
  const { prober, target, sentNs, answerNs = 30e6 } = cycle
  const roundTrip = { fromNs: sentNs, toNs: sentNs + answerNs }
  return (
    (prober === member || target === member) &&
    bursts.some((burst) => overlapOf(burst, roundTrip) >= OVERLAP_NS_MIN)
  )
}
