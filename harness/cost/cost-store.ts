/** Writes, finds and reads `cost.json`, in the folder of `compare --cost`, of `compare --all` or of a step of `bisect --cost`. */

import { join } from 'node:path'
import type { Sides } from '../../analysis/cost/judgement/counted-functions.ts'
import { achievedPhases, listRequired } from '../../analysis/cost/judgement/required-evidence.ts'
import { type CostTarget, costMetricId } from '../../analysis/cost/metrics/cost-metrics.ts'
import {
  type CostMeasurement,
  type CostRun,
  parseCostMeasurement,
} from '../../analysis/records/cost.ts'
import type { Profile } from '../../analysis/stacks/profile.ts'
import { readGzippedText } from '../machine/files/read.ts'
import { writeWhole } from '../machine/files/write.ts'
import { storable } from '../measurements/experiment/storage.ts'
import { readJson, writeStored } from '../store/json-files.ts'
import { COST_FILE, holding } from '../store/recorded-folders.ts'
import { describeSetup, type OpenedCost } from './cost-setup.ts'
import type { PerformedRun, RunList } from './cost-trials.ts'
import { type MeasuredPhase, parsePhases, phasesText } from './measured-phase.ts'

/** `work` is set if it is not that of the phase's other runs. */
export type Profiles = Sides<Profile> & { readonly work?: number | undefined }

/** Beside a run's output: its phases with their functions, so that a resumed measurement can name one. */
const PHASES_FILE = 'phases.json.gz'

/** The `cost.json` of a measurement that is under way. It is saved after every attempt. */
export class CostFile {
  measurement: CostMeasurement
  /** Why the last save failed. The measurement goes on, because its result may still be kept elsewhere. */
  failure: unknown
  readonly runs: RunList = this.#listOf(
    () => this.measurement.runs,
    (runs) => ({ runs }),
  )
  readonly secondRuns: RunList = this.#listOf(
    () => this.measurement.secondProfile?.runs ?? [],
    (runs) => ({
      secondProfile: {
        features: this.#setup.features ?? {},
        ...this.measurement.secondProfile,
        runs,
      },
    }),
  )
  readonly explainingRuns: RunList = this.#listOf(
    () => this.measurement.explainingRuns ?? [],
    (explainingRuns) => ({ explainingRuns }),
  )
  readonly #folder: string
  readonly #setup: OpenedCost
  readonly #phasesByRun = new Map<string, readonly MeasuredPhase[]>()

  private constructor(folder: string, setup: OpenedCost, measurement: CostMeasurement) {
    this.#folder = folder
    this.#setup = setup
    this.measurement = measurement
  }

  /** Continues with the runs that the folder has. */
  static async open(folder: string, setup: OpenedCost): Promise<CostFile> {
    const stored = await storedCost(folder)
    const file = new CostFile(folder, setup, stored ?? describeSetup(setup))
    for (const { name } of [...(stored?.runs ?? []), ...(stored?.secondProfile?.runs ?? [])])
      file.#phasesByRun.set(name, await readPhases(join(setup.tracesDir, name, PHASES_FILE)))
    return file
  }

  async save(changes: Partial<CostMeasurement> = {}): Promise<void> {
    const changed = { ...this.measurement, ...changes }
    const phases = achievedPhases(this.#setup.phases, changed.unachieved)
    const withRequired = <Part extends Pick<CostMeasurement, 'runs'>>(part: Part) => ({
      ...part,
      required: listRequired({ ...changed, runs: part.runs }, phases).map(({ id }) => id),
    })
    const secondProfile = changed.secondProfile && withRequired(changed.secondProfile)
    this.measurement = storable({ ...withRequired(changed), secondProfile })
    this.failure = await writeStored(this.#folder, COST_FILE, this.measurement).catch(
      (error: unknown) => error,
    )
  }

  /** Keeps the profiles that explain a change with the traces. Without that file, a resumed measurement takes them again. */
  async writeProfiles(change: CostTarget, profiles: Profiles): Promise<void> {
    await writeWhole(this.#setup.tracesDir, profilesFile(change), [JSON.stringify(profiles)]).catch(
      () => {},
    )
  }

  readProfiles(change: CostTarget): Promise<Profiles | undefined> {
    return readGzippedText(join(this.#setup.tracesDir, profilesFile(change)))
      .then((text) => JSON.parse(text))
      .catch(() => undefined)
  }

  /** The runs of one profile. */
  listOf(hasFeatures: boolean | undefined): RunList {
    return hasFeatures ? this.secondRuns : this.runs
  }

  /** The soaks of one profile. */
  soaksOf(hasFeatures: boolean | undefined): RunList {
    return this.#listOf(
      () => (hasFeatures ? this.measurement.secondProfile : this.measurement)?.soakRuns ?? [],
      (soakRuns) => {
        const { secondProfile } = this.measurement
        return hasFeatures && secondProfile
          ? { secondProfile: { ...secondProfile, soakRuns } }
          : { soakRuns }
      },
    )
  }

  #listOf(
    runs: () => readonly CostRun[],
    changesOf: (runs: CostRun[]) => Partial<CostMeasurement>,
  ): RunList {
    const performed = (): PerformedRun[] =>
      runs().map((run) => ({ run, phases: this.#phasesByRun.get(run.name) ?? [] }))
    return {
      get performed() {
        return performed()
      },
      add: async ({ run, phases }) => {
        this.#phasesByRun.set(run.name, phases)
        // A bisection pairs the runs of the two sides by their order.
        const sorted = [...runs(), run].sort((a, b) =>
          a.name.localeCompare(b.name, 'en', { numeric: true }),
        )
        await this.save(changesOf(sorted))
        if (run.isCounted) await writePhases(join(this.#setup.tracesDir, run.name), phases)
      },
    }
  }
}

function profilesFile(change: CostTarget): string {
  return `${costMetricId(change)}.profiles.json.gz`
}

/** Without this file, only the names of functions are lost. */
async function writePhases(folder: string, phases: readonly MeasuredPhase[]): Promise<void> {
  await writeWhole(folder, PHASES_FILE, [phasesText(phases)]).catch(() => {})
}

function readPhases(path: string): Promise<MeasuredPhase[]> {
  return readGzippedText(path)
    .then(parsePhases)
    .catch(() => [])
}

/** Undefined if the folder has no `cost.json`. */
export async function storedCost(folder: string): Promise<CostMeasurement | undefined> {
  return holding(COST_FILE)(folder) ? await readCost(folder) : undefined
}

export async function readCost(folder: string): Promise<CostMeasurement> {
  return (await readJson(join(folder, COST_FILE), parseCostMeasurement, 'cost measurement')).value
}
