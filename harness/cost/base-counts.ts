/**
 * Keeps the runs of a base in the user's cache, for the next comparison against it. One file has all of them and their seed.
 * It is replaced as a whole, so the last of two comparisons wins, and a file that cannot be read counts as empty.
 */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { sampleStandardDeviation } from 'simple-statistics'
import { z } from 'zod'
import { implementation } from '../../agent/runtime/implementation.ts'
import { RUNS_MIN, valuesOf } from '../../analysis/cost/judgement/cost-cells.ts'
import {
  COST_PHASES,
  type CostMeasurement,
  type CostRun,
  costRun,
} from '../../analysis/records/cost.ts'
import { surroundingsOf } from '../building/identity/surroundings.ts'
import { readMachine } from '../machine/environment.ts'
import { readGzippedText } from '../machine/files/read.ts'
import { userCache } from '../machine/files/user-cache.ts'
import { removeLeftovers, writeWhole } from '../machine/files/write.ts'
import { callgrindAvailability } from '../machine/tools/valgrind.ts'
import type { Build } from '../measurements/sides/side.ts'
import type { OpenedCost } from './cost-setup.ts'
import type { KeptRuns, PerformedRun } from './cost-trials.ts'
import { parsePhases, phasesText } from './measured-phase.ts'

const FILE = 'counts.json.gz'
/** This bounds the effect of anything that the key does not cover. */
const AGE_MS_MAX = 24 * 60 * 60 * 1000
/** With a larger relative deviation, two runs of each side cannot show equivalence at the usual margin. */
const DEVIATION_MAX = 0.025

/** Stands for the base's checkout in the stored paths of source files, because each build has another. */
const CHECKOUT = '{checkout}'

const entry = z.object({
  seed: z.number(),
  countedAtMs: z.number(),
  /** By the digest of their work. The phases are large, so they are parsed only when they are needed. */
  runs: z.record(z.string(), z.object({ run: costRun, phases: z.string() })),
})

type Entry = z.infer<typeof entry>

export class BaseCounts implements KeptRuns {
  readonly #folder: string
  readonly #id: string
  readonly #entry: Entry
  /** The counts of our agent's replay differ between seeds, and repeat for each of them. */
  readonly #isReplayed: boolean
  /** As it is written in JSON. */
  readonly #checkout: string
  #isChanged = false

  private constructor(folder: string, id: string, kept: Entry, { program, source }: Build) {
    this.#isReplayed = program.isOurs === true
    this.#checkout = JSON.stringify(source?.tree ?? CHECKOUT).slice(1, -1)
    this.#folder = folder
    this.#id = id
    this.#entry = kept
  }

  /** `id` is that of the comparison. Unless it `reuses` earlier runs, its own replace them. */
  static async open(setup: OpenedCost, id: string, reuses: boolean): Promise<BaseCounts> {
    // The limit of the cache covers a folder with such a name.
    const folder = join(userCache(), 'programs', `counts-${await keyOf(setup)}`)
    const kept = reuses ? await readEntry(folder) : undefined
    return new BaseCounts(folder, id, kept ?? emptyEntry(setup.seed), setup.builds.base)
  }

  /** The seed decides the work, so the candidate must get the same. */
  get seed(): number {
    return this.#entry.seed
  }

  /** The comparison that counted the base. Undefined if there is nothing to reuse. */
  get origin(): string | undefined {
    return Object.values(this.#entry.runs)[0]?.run.reusedFrom
  }

  find(work: string): PerformedRun | undefined {
    const kept = this.#entry.runs[work]
    if (kept === undefined || kept.run.reusedFrom === this.#id) return undefined
    const phases = parsePhases(kept.phases.replaceAll(CHECKOUT, () => this.#checkout))
    return { run: kept.run, phases }
  }

  add(work: string, { run, phases }: PerformedRun): void {
    const text = phasesText(phases).replaceAll(this.#checkout, CHECKOUT)
    this.#entry.runs[work] = { run: { ...run, reusedFrom: this.#id }, phases: text }
    this.#isChanged = true
  }

  forgetCounts(): void {
    const soaks = Object.entries(this.#entry.runs).filter(([, { run }]) => run.readings)
    this.#entry.runs = Object.fromEntries(soaks)
  }

  /** A cache that cannot be written only costs the next comparison its time. */
  async save(measurement: CostMeasurement): Promise<void> {
    if (!this.#isChanged) return
    if (!isRepeatable(measurement, this.#isReplayed))
      return await removeLeftovers([join(this.#folder, FILE)])
    await writeWhole(this.#folder, FILE, [JSON.stringify(this.#entry)]).catch(() => {})
  }
}

function emptyEntry(seed: number): Entry {
  return { seed, countedAtMs: Date.now(), runs: {} }
}

async function readEntry(folder: string): Promise<Entry | undefined> {
  const kept = await readGzippedText(join(folder, FILE))
    .then((text) => entry.parse(JSON.parse(text)))
    .catch(() => undefined)
  return kept && Math.abs(Date.now() - kept.countedAtMs) < AGE_MS_MAX ? kept : undefined
}

/** All that decides the counts of a base, apart from the work of each run. */
async function keyOf({ builds, conditions, machine }: OpenedCost): Promise<string> {
  const { revision, fingerprint, executed } = builds.base
  // The bytes of a project's files may differ in each build, and `content` stands for them.
  const program = executed?.content ? { ...executed, files: [] } : executed
  const parts = [
    [revision.checkout, fingerprint, program, conditions],
    [implementation().version, await callgrindAvailability(machine), readMachine()],
    // The side of a commit has just been opened, so `executed` has today's surroundings and rights.
    executed?.surroundings ?? (await surroundingsOf('.', undefined)),
  ]
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16)
}

/** A base that sometimes fails must have the same chance to do so as its candidate. */
function isRepeatable(
  { runs, secondProfile, uncountedBecause }: CostMeasurement,
  isReplayed: boolean,
): boolean {
  const profiles = [runs, secondProfile?.runs ?? []]
  const hasFailed = profiles
    .flat()
    .some((run) => run.side === 'base' && (run.failure ?? run.undecided ?? run.excused))
  return (
    uncountedBecause === undefined && !hasFailed && (isReplayed || profiles.every(doCountsAgree))
  )
}

function doCountsAgree(runs: readonly CostRun[]): boolean {
  return COST_PHASES.every((phase) => {
    const counts = valuesOf(runs, 'base', { phase, measure: 'instructions' }).map(Math.log)
    return counts.length < RUNS_MIN || sampleStandardDeviation(counts) <= DEVIATION_MAX
  })
}
