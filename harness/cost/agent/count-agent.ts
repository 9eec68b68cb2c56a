/**
 * Counts the instructions of our own agent, whose real process falls behind under Valgrind. One member of the build runs
 * on virtual time instead, in four processes:
 *
 * 1. `record` runs it among scripted peers, checks its work, and records its inputs.
 * 2. `time` replays them to the member alone, to predict whether Valgrind would take too long.
 * 3. `weigh` replays them for the live memory.
 * 4. `count` replays them under Valgrind.
 */
import { join } from 'node:path'
import { COST_PHASES, type CostValues } from '../../../analysis/records/cost.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { Callgrind } from '../callgrind.ts'
import type { MeasuredPhase } from '../measured-phase.ts'
import type { Profiled } from '../profile-phase.ts'
import { marksOf, type Soak, soakedPhase } from '../soak.ts'
import { memberMemory, memberProfile } from './member-profile.ts'
import {
  BOUNDARY_FUNCTION,
  type Recording,
  type Script,
  type Setup,
  type WeighedPhase,
} from './process/job.ts'
import { type JobOptions, runJob } from './run-job.ts'

export type AgentWork = Setup & { readonly signal: AbortSignal }

type StoredRecording = { readonly recording: Recording; readonly recordingPath: string }

/** The CPU time of the member and its peers, without Valgrind. */
const RECORDING_S_MAX = 3
/** The CPU time of the member alone in the counted phases. Valgrind takes about 100 times as long, after its start. */
const COUNTED_S_MAX = 0.2
/** Roughly, of the time of a run. */
const SHARE_BEFORE_VALGRIND = 0.15
const CALLGRIND_OPTIONS = [
  `--dump-before=${BOUNDARY_FUNCTION}`,
  // Start-up and warm-up run faster without instrumentation, and only the sum of a dump is used.
  '--instr-atstart=no',
  '--demangle=no',
]

/** Throws `WorkUndone` if the build does not do the work, and `UserError` if it cannot be counted. */
export async function countAgent(
  { signal, ...setup }: AgentWork,
  advance?: (share: number) => void,
): Promise<MeasuredPhase[]> {
  await using folder = await temporaryFolder()
  const options = { folder: folder.path, signal }
  const whole = await recordInto(setup, { phases: COST_PHASES }, options)
  const { recording } = whole
  const withoutRetained = recording.filter(({ name }) => name !== 'retained')
  const counted = await store(withoutRetained, 'counted.json', options)
  if ((await timePhases(setup, counted, options)) > COUNTED_S_MAX) throw tooSlow()
  const weights = await weighPhases(setup, whole, options)
  advance?.(SHARE_BEFORE_VALGRIND)
  const counts = await countPhases(setup, counted, options)
  return recording.map(({ name, work }, index) => {
    const liveBytes = weights[index]?.liveBytes ?? 0
    if (name === 'retained') return { name, work, totals: { liveBytes } }
    const grownBytes = liveBytes - (weights[index - 1]?.liveBytes ?? 0)
    return { name, work, totals: { ...counts[index], liveBytes: grownBytes } }
  })
}

/** Each phase is repeated by a member of its own. Throws like `countAgent`. */
export async function soakAgent(
  { signal, ...setup }: AgentWork,
  soak: Soak,
  isProfiled: boolean,
): Promise<MeasuredPhase[]> {
  await using folder = await temporaryFolder()
  const options = { folder: folder.path, signal }
  const phases: MeasuredPhase[] = []
  for (const name of COST_PHASES.filter((one) => one in soak.work)) {
    const stored = await recordInto(
      setup,
      { phases: [name], marks: marksOf(soak.work[name] ?? 0) },
      options,
    )
    const weights = await weighPhases(setup, stored, options)
    let work = 0
    // The first part is the member's join. Virtual time passes in no time.
    const readings = stored.recording.slice(1).map((part, index) => {
      work += part.work
      return { work, atS: 0, levels: { liveBytes: weights[index + 1]?.liveBytes ?? 0 } }
    })
    const job = {
      ...setup,
      kind: 'profile-memory',
      recordingPath: stored.recordingPath,
      firstSampled: 3,
      isLive: true,
    } as const
    const profile = isProfiled
      ? memberMemory((await runJob(job, options)).result, 'heap')
      : undefined
    phases.push({ ...soakedPhase(name, readings), profile })
  }
  return phases
}

/** The member's stacks in one pass through the phase, without Valgrind. Throws like `countAgent`. */
export async function profileAgent(
  { signal, ...setup }: AgentWork,
  { phase, view }: Profiled,
): Promise<Profile> {
  await using folder = await temporaryFolder()
  if (view !== 'cpu') {
    const options = { folder: folder.path, signal }
    const phases = COST_PHASES.slice(0, COST_PHASES.indexOf(phase) + 1)
    const { recordingPath } = await recordInto(setup, { phases }, options)
    const isLive = view === 'heap'
    const firstSampled = isLive ? 0 : phases.length - 1
    const { result } = await runJob(
      { ...setup, kind: 'profile-memory', recordingPath, firstSampled, isLive },
      options,
    )
    return memberMemory(result, view)
  }
  const { result } = await runJob(
    { ...setup, kind: 'profile', phase, cpuSMax: RECORDING_S_MAX },
    { folder: folder.path, signal },
  )
  return memberProfile(result, phase)
}

/** Throws like `countAgent`. */
export async function recordInto(
  setup: Setup,
  script: Script,
  options: JobOptions,
): Promise<StoredRecording> {
  const { result } = await runJob(
    { ...setup, ...script, kind: 'record', cpuSMax: RECORDING_S_MAX },
    options,
  )
  if (result.some(({ share }) => share < 1)) throw tooSlow()
  return await store(result, 'whole.json', options)
}

async function timePhases(
  setup: Setup,
  { recordingPath }: StoredRecording,
  options: JobOptions,
): Promise<number> {
  const { result } = await runJob({ ...setup, kind: 'time', recordingPath }, options)
  return result
}

async function weighPhases(
  setup: Setup,
  { recording, recordingPath }: StoredRecording,
  options: JobOptions,
): Promise<readonly WeighedPhase[]> {
  const { result } = await runJob({ ...setup, kind: 'weigh', recordingPath }, options)
  checkReplay(recording, result)
  return result
}

async function countPhases(
  setup: Setup,
  { recording, recordingPath }: StoredRecording,
  options: JobOptions,
): Promise<CostValues[]> {
  const callgrind = new Callgrind(options.folder)
  const { result, pid } = await runJob(
    { ...setup, kind: 'count', recordingPath },
    {
      ...options,
      wrapper: callgrind.command(CALLGRIND_OPTIONS),
      onWarm: (warm) => callgrind.instrument([warm]),
    },
  )
  checkReplay(recording, result)
  const counts: CostValues[] = []
  for (const phase of result) {
    // This dump has what came before the phase.
    await callgrind.readNext(pid)
    const functions = await callgrind.readNext(pid)
    const instructions = functions.reduce((sum, counted) => sum + counted.instructions, 0)
    counts.push({ instructions, ...phase })
  }
  return counts
}

async function store(
  recording: Recording,
  name: string,
  { folder }: JobOptions,
): Promise<StoredRecording> {
  await writeWhole(folder, name, JSON.stringify(recording))
  return { recording, recordingPath: join(folder, name) }
}

/** The recorded replies fit only a member that sends the same as it did then. */
function checkReplay(recording: Recording, replayed: readonly { sentBytes: number }[]): void {
  const differing = recording.find((phase, index) => phase.sentBytes !== replayed[index]?.sentBytes)
  if (differing === undefined) return
  throw new UserError(`the agent did not repeat its ${differing.name} phase, given the same inputs`)
}

function tooSlow(): UserError {
  return new UserError('the agent would take too long')
}
