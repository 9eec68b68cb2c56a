/** One untimed trial: starts its clusters, has them read together with the others, and records how their members behaved. */

import { basename, join } from 'node:path'
import { failedRunOf, whyVoid, wrongViewIn } from '../../../analysis/judgement/failures/conduct.ts'
import { describeExits, lastLinesOf } from '../../../analysis/judgement/failures/member-exits.ts'
import { describeFailure } from '../../../analysis/judgement/failures/run-failures.ts'
import type { MemberTrial, TracedProbes } from '../../../analysis/records/explanation.ts'
import { OUTPUT_FILE } from '../../cluster/processes/member-output.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { chooseCommonNetwork } from '../../cluster/recipe/choose-network.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { makeFolder } from '../../machine/files/write.ts'
import { allEnded } from '../../machine/wait.ts'
import { seedOf } from '../../measurements/experiment/trial.ts'
import type { ClusterTrial, UntimedTurn } from '../../measurements/experiment/untimed.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import { perf } from '../../profiles/perf/perf.ts'
import { runtimeOf } from '../../profiles/process-runtime.ts'
import { pythonLaunch } from '../../profiles/python/in-process.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { memoryOf, readInstruments, warmUp } from './read-clusters.ts'
import type { Session, Sides } from './session.ts'
import { type SteadyCluster, startSteadyCluster } from './steady-cluster.ts'

/**
 * Go fills 4 MiB before its first collection, which hides a leak. Frequent collections would distort the profile, so
 * the memory of Go members is sampled in further clusters.
 */
const SMALL_GO_HEAP = { environment: { GOGC: '10' } }

/** One side in one round. */
export type SideTrial = ClusterTrial & { readonly side: SideName; readonly round: number }

/** `members` is empty if there is a `problem`. */
export type TrialReadings = {
  readonly members: MemberTrial[]
  readonly probes: TracedProbes | undefined
  readonly problem: string | undefined
}

type Starting = { readonly pids: readonly number[]; readonly formed: Promise<SteadyCluster> }

/** A Go program gets a second cluster for its memory, beside the first or after it. */
export async function performTrial(
  session: Session,
  trial: SideTrial,
  { name, signal, partner }: UntimedTurn,
): Promise<TrialReadings> {
  const { sides, isSerial, watch } = session
  const { runOptions, set } = sides
  const { loopback } = await chooseCommonNetwork(programsOf(sides), runOptions.network)
  await using scratch = await temporaryFolder()
  await using resources = new AsyncDisposableStack()
  const unfinished = new Map<string, SteadyCluster>()
  const problems: string[] = []
  const form = async (
    folder: string,
    launch: ToolLaunch,
    onListening: (pids: readonly number[]) => void,
  ): Promise<SteadyCluster> => {
    await makeFolder(outputFolder(sides, folder))
    const spec = {
      ...trial.cluster,
      launch,
      signal,
      neighbourhood: partner?.neighbourhood,
      basePort: runOptions.basePort,
      transport: runOptions.transport,
      updates: runOptions.updates,
      packets: { timedChoice: runOptions.timedChoice },
      seed: seedOf(set.seed, trial.round),
      phasePosition: trial.round % 2 === 0 ? (0 as const) : (1 as const),
      isVirtual: loopback === undefined && programsOf(sides).some(({ isOurs }) => !isOurs),
      outputPath: join(outputFolder(sides, folder), OUTPUT_FILE),
    }
    const cluster = resources.use(await startSteadyCluster(spec, onListening))
    unfinished.set(folder, cluster)
    return cluster
  }
  /** Resolves when the members listen or have failed to. Forming is mostly a wait, which two clusters can share. */
  const start = async (folder: string, launch: ToolLaunch): Promise<Starting> => {
    const listening = Promise.withResolvers<readonly number[]>()
    const formed = form(folder, launch, listening.resolve)
    void Promise.allSettled([formed]).then(() => listening.resolve([]))
    return { pids: await listening.promise, formed }
  }
  const finish = async (): Promise<void> => {
    for (const [folder, cluster] of unfinished) {
      unfinished.delete(folder)
      problems.push(...(await finishCluster(session, trial, folder, cluster)))
    }
  }
  const startSmallHeap = (): Promise<Starting> => start(`${name}-memory`, SMALL_GO_HEAP)
  const first = await start(name, {
    ...perf.launch(scratch.path),
    ...(await pythonLaunch(scratch.path)),
  })
  const seeksLeaks = sides.leakTrials !== 'never'
  const isGo = first.pids.some((pid) => runtimeOf(pid) === 'go')
  const needsSmallHeap = seeksLeaks && isGo
  const isSampledLater = needsSmallHeap && (isSerial || sides.leakTrials === 'afterwards')
  const second = needsSmallHeap && !isSampledLater ? await startSmallHeap() : first
  session.started(trial.name)
  try {
    await allEnded([first.formed, second.formed])
    const watched = await first.formed
    let sampled = await second.formed
    watch.watched.push(watched)
    watch.sampled.push(sampled)
    // The sides of a round have one seed, so from a common start they publish at the same times.
    await partner?.meet('formed')
    for (const cluster of unfinished.values()) cluster.startWorkload()
    watch.readings ??= readInstruments(session, watch)
    const readings = await watch.readings
    let { memory } = readings
    const probes = readings.probes?.[watch.watched.indexOf(watched)]
    await finish()
    if (isSampledLater) {
      sampled = await (await startSmallHeap()).formed
      sampled.startWorkload()
      await warmUp(session)
      memory = await memoryOf(session, [sampled])
      await finish()
    }
    // With its usual heap, a Go program grows whether or not it leaks.
    if (isGo && !seeksLeaks) memory = undefined
    signal.throwIfAborted()
    const members = watched.members.map((member, index) =>
      Object.assign(
        memory?.(sampled.members[index] ?? member) ?? {},
        ...readings.tools.map((reading) => reading(member)),
      ),
    )
    return { members: problems.length > 0 ? [] : members, probes, problem: problems[0] }
  } finally {
    // A member's failure counts even if an instrument has failed too.
    await finish()
  }
}

export function outputFolder({ runOptions, folder }: Sides, name: string): string {
  return join(runOptions.tracesDir, basename(folder), name)
}

/** Stops a cluster and records its conduct, with a warning if it failed. Returns why its readings cannot be used. */
async function finishCluster(
  { sides, trials, warnings, signal }: Session,
  { side, cluster: { nodes } }: SideTrial,
  name: string,
  cluster: SteadyCluster,
): Promise<string[]> {
  const conduct = await cluster.finish()
  const failure = failedRunOf(name, conduct)
  const { exits = [] } = failure ?? {}
  const dropped = wrongViewIn(conduct)?.message
  trials.push({
    side,
    name,
    nodes,
    exits,
    ...(failure && { failure }),
    ...(dropped && { dropped }),
  })
  const hasExit = exits.some(({ isOnStop }) => !isOnStop)
  const problem = hasExit
    ? [describeExits(exits, nodes), ...lastLinesOf(exits).slice(0, 1)].join(': ')
    : (cluster.problem?.message ?? whyVoid(conduct))
  const reason = problem ?? (failure && describeFailure(failure, 'it'))
  if (reason === undefined || signal.aborted) return []
  warnings.push({
    code: hasExit ? 'trial-exited' : 'trial-failed',
    message: `an untimed trial of the ${side} failed${problem ? ' and was left out' : ''}: ${reason}`,
    advice: `The members' output is in ${join(outputFolder(sides, name), OUTPUT_FILE)}`,
  })
  return problem === undefined ? [] : [problem]
}

export function programsOf({ builds }: Sides): MemberProgram[] {
  return SIDES.map((side) => builds[side].program)
}
