/** Builds the sides of a cost measurement with its settings, and chooses the cluster in which they run. */

import { join } from 'node:path'
import { formatCount } from '../../analysis/formatting/format.ts'
import { COST_PHASES, type CostMeasurement } from '../../analysis/records/cost.ts'
import { describeRevision, type Revision } from '../building/checkout/revision.ts'
import {
  chooseCommonNetwork,
  mustTakeTurns,
  noteFallback,
} from '../cluster/recipe/choose-network.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { readMachine } from '../machine/environment.ts'
import { interrupted } from '../machine/errors.ts'
import { requireWritableFolder } from '../machine/files/writable.ts'
import { requireLinux } from '../machine/platform.ts'
import { callgrindAvailability } from '../machine/tools/valgrind.ts'
import type { SideName } from '../measurements/side-names.ts'
import { buildPair } from '../measurements/sides/build-pair.ts'
import { hasOurAgent, requireNetwork } from '../measurements/sides/network-needs.ts'
import { type Build, buildSide, type ProjectCommands } from '../measurements/sides/side.ts'
import { refusePeersWith } from '../peers/peer-options.ts'
import type { RunOptions } from '../run/run-options.ts'
import type { OutFolders } from '../store/out-folders.ts'
import { digestOf } from '../subjects/fingerprint.ts'
import { requireReports } from '../subjects/membership-reports.ts'
import { swimbench } from '../subjects/own-agent.ts'
import { chooseSettings, type SettingsRequest } from '../subjects/settings.ts'
import { attemptCostRun } from './attempt.ts'
import { readChangedSource } from './changed-source.ts'
import {
  amongOf,
  type CostSize,
  costCluster,
  NO_OWN_SYNCS,
  refuseCostSize,
} from './cost-cluster.ts'
import { type CostSetup, hasSideCalls, type PerformedRun, performRuns } from './cost-trials.ts'

/** What is needed to build and run two sides. */
export type CostSubjects = Pick<CostSetup, 'signal' | 'observer' | 'isSerial'> & {
  readonly size: CostSize
  readonly project: ProjectCommands | undefined
  readonly settings: SettingsRequest | undefined
  readonly seed: number
  readonly network?: RunOptions['network']
  /** Default: the working directory. */
  readonly repositoryFolder?: string | undefined
}

export type OpenedCost = CostSetup & {
  /** Builds another commit with the same settings. */
  build(revision: Revision): Promise<Build>
  /** Whether the user or a stored measurement has set the size of the cluster. */
  readonly isSized?: boolean
  readonly unformedMembers?: CostMeasurement['unformedMembers']
  /** What two measurements must share for their values to be comparable. */
  readonly conditions: CostMeasurement['conditions']
}

/** Enough to see whether a program talks to scripted peers at all. */
const TRIAL_PEERS = 20

/** Refuses a request that no build can make measurable. */
export async function refuseCost(request: Pick<CostSubjects, 'size'> & OutFolders): Promise<void> {
  requireLinux('--cost')
  refuseCostSize(request.size)
  await requireWritableFolder(request.resultsDir)
  await requireWritableFolder(request.tracesDir)
}

/** A measurement that continues `stored` keeps its kind of cluster. */
export async function openCost(
  revisions: Readonly<Record<SideName, Revision>>,
  requested: CostSubjects,
  tracesDir: string,
  stored?: Pick<CostMeasurement, 'among' | 'members'>,
): Promise<OpenedCost> {
  const { settings, observer, project, repositoryFolder } = requested
  const isSized = (requested.size.peers ?? requested.size.nodes) !== undefined
  const size: CostSize =
    stored === undefined || isSized
      ? requested.size
      : { [stored.among === 'peers' ? 'peers' : 'nodes']: stored.members }
  const subjects = { ...requested, size }
  const valgrind = await callgrindAvailability(thisMachine())
  // Our agent is counted without a network. If it cannot be counted, it runs among scripted peers.
  const isOurs = await hasOurAgent([revisions.base, revisions.candidate], {
    repositoryFolder,
    project,
  })
  if (isOurs ? !valgrind.ok : size.peers !== undefined || requested.network === 'virtual')
    await requireNetwork()
  if (!valgrind.ok)
    observer.note(`${valgrind.reason}, so instructions cannot be counted. ${valgrind.advice}`)
  const amongPeers = await openWith(revisions, subjects, tracesDir, {
    ...settings,
    preferred: NO_OWN_SYNCS,
  })
  if (amongPeers.loopback !== undefined && size.peers !== undefined) refusePeersWith('loopback')
  const obstacle = size.peers === undefined ? await whyNotAmongPeers(amongPeers) : undefined
  if (obstacle !== undefined)
    observer.note(`Using real copies instead of scripted peers: ${obstacle}.`)
  else if (amongPeers.format !== undefined) return amongPeers
  // Real copies need their own state syncs.
  const hasLostSyncs = amongPeers.builds.base.changed?.includes('antiEntropyMs') === true
  const opened = hasLostSyncs
    ? await openWith(revisions, subjects, tracesDir, settings)
    : amongPeers
  return { ...opened, ...costCluster([], size) }
}

async function openWith(
  revisions: Readonly<Record<SideName, Revision>>,
  subjects: CostSubjects,
  tracesDir: string,
  settings: SettingsRequest | undefined,
): Promise<OpenedCost> {
  const {
    repositoryFolder = process.cwd(),
    size,
    project,
    seed,
    signal,
    observer,
    isSerial,
  } = subjects
  const build = (revision: Revision): Promise<Build> =>
    buildSide(repositoryFolder, revision, { signal, observer, project }, settings)
  const building = { signal, observer, project, startsAlone: size.peers === undefined }
  const builds = await buildPair(repositoryFolder, revisions, building, settings)
  const hasAgent = Object.values(builds).some((one) => one.settings === undefined)
  const { preset = 'default', changed = {} } = subjects.settings ?? {}
  const programs = [builds.base.program, builds.candidate.program]
  requireReports(builds.base.program, ['joins'], '--cost')
  const others = programs.filter(({ isOurs }) => !isOurs)
  const choice = await chooseCommonNetwork(others, subjects.network)
  const { loopback } = choice
  noteFallback(choice, observer)
  return {
    ...costCluster(programs, size),
    isSized: (size.peers ?? size.nodes) !== undefined,
    loopback,
    builds,
    source: await readChangedSource(repositoryFolder, builds),
    protocol: chooseSettings(swimbench, hasAgent ? settings : {}).protocol,
    phases: COST_PHASES,
    seed,
    tracesDir,
    signal,
    observer,
    isSerial: isSerial || (await mustTakeTurns(programs)),
    machine: thisMachine(),
    attempt: attemptCostRun,
    build,
    conditions: {
      cpuModel: readMachine().cpuModel,
      preset,
      settings: digestOf(changed),
      ...(loopback && { loopback }),
    },
  }
}

/** A user's program may name memberlist's decoder and still use TLS, or never join its first member. */
async function whyNotAmongPeers(setup: CostSetup): Promise<string | undefined> {
  const { isBuiltIn, isOurs } = setup.builds.base.program
  if (setup.format !== undefined && setup.loopback !== undefined)
    return 'scripted peers need the virtual network'
  if (setup.format === undefined || isBuiltIn || isOurs) return undefined
  const trial = { ...setup, members: TRIAL_PEERS, phases: ['join' as const] }
  const performed: PerformedRun[] = []
  const kind = { isCounted: false, label: 'trial', numbers: [1], sides: ['base' as const] }
  await performRuns(trial, [kind], { performed, add: (one) => void performed.push(one) })
  const { run } = performed.at(-1) ?? {}
  if (run === undefined) throw interrupted('interrupted before anything was measured')
  // A member that fails although it learns its peers will show that failure in the runs.
  if (run.phases.join !== undefined) return undefined
  return (
    run.spoiledBy ??
    (run.failure && `the base failed among them (see ${join(setup.tracesDir, run.name)})`)
  )
}

/** `cost.json` before the first run. */
export function describeSetup(setup: OpenedCost): CostMeasurement {
  const { builds, seed, conditions, members } = setup
  const sideOf = ({ revision, program }: Build): CostMeasurement[SideName] => ({
    label: describeRevision(revision),
    subject: program.name,
    commit: revision.commit && {
      sha: revision.commit.sha,
      dirty: revision.commit.dirty,
      changes: revision.commit.changes,
    },
    revision,
  })
  return {
    schemaVersion: 1,
    startedAt: new Date().toISOString(),
    seed,
    conditions,
    base: sideOf(builds.base),
    candidate: sideOf(builds.candidate),
    members,
    ...(setup.unformedMembers && { unformedMembers: setup.unformedMembers }),
    among: amongOf(setup),
    workload: hasSideCalls(setup) ? 3 : 2,
    ...(setup.keepsTimers && { keepsTimers: true }),
    isUnfinished: true,
    functions: [],
    runs: [],
    warnings: [],
  }
}

export function describeCluster({ format, members }: CostSetup): string {
  return format === undefined
    ? `one member in a cluster of ${formatCount(members)} real ones`
    : `one member among ${formatCount(members)} scripted peers`
}
