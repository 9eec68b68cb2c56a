/**
 * The noise floor: the smallest change that a machine can tell, found by measuring a build against itself
 * (`compare --aa`). A comparison with a smaller margin is refused.
 *
 * It is kept for each machine and each way of measuring, since both decide how much noise there is: runs of
 * 300 ms would otherwise set the floor for runs of ten seconds.
 */
import { join } from 'node:path'
import { z } from 'zod'
import { differences } from '../../../analysis/figures/comparison/comparable.ts'
import { noiseFloors } from '../../../analysis/figures/comparison/noise-floor.ts'
import type { Circumstances, Comparison, Side } from '../../../analysis/records/comparison.ts'
import { messageOf, systemCode, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { writeWhole } from '../../machine/files/write.ts'

const NOISE_FILE = 'noise-floor.json'

const noiseFloor = z.object({
  /** What the runs were made under, the machine among it. */
  circumstances: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
  measuredAt: z.iso.datetime(),
  /** What was measured against itself. */
  build: z.string(),
  blocks: z.number(),
  /** By metric id: the smallest margin at which the build would have been found equal to itself. */
  floors: z.record(z.string(), z.number()),
})

const SCHEMA_VERSION = 2

const stored = z.object({ schemaVersion: z.literal(SCHEMA_VERSION), noise: z.array(noiseFloor) })

type Stored = z.infer<typeof stored>
export type NoiseFloor = z.infer<typeof noiseFloor>

/** Undefined where runs like these were never measured against themselves. */
export async function readNoiseFloor(
  resultsDir: string,
  side: Side,
): Promise<NoiseFloor | undefined> {
  const circumstances = side.runs[0]?.circumstances
  if (circumstances === undefined) return undefined
  return (await readStored(resultsDir)).find((one) => isSame(one.circumstances, circumstances))
}

/**
 * Keeps the noise floor that the comparison of a build with itself found; undefined if it had too few blocks.
 */
export async function keepNoiseFloor(
  resultsDir: string,
  comparison: Comparison,
  side: Side,
  measuredAt: Date,
): Promise<NoiseFloor | undefined> {
  const floors = Object.fromEntries(noiseFloors(comparison))
  const circumstances = side.runs[0]?.circumstances
  if (circumstances === undefined || Object.keys(floors).length === 0) return undefined
  const kept: NoiseFloor = {
    circumstances,
    measuredAt: measuredAt.toISOString(),
    build: side.label,
    blocks: new Set(side.runs.map(({ block }) => block)).size,
    floors,
  }
  const others = (await readStored(resultsDir)).filter(
    (one) => !isSame(one.circumstances, circumstances),
  )
  const all: Stored = { schemaVersion: SCHEMA_VERSION, noise: [...others, kept] }
  await writeWhole(resultsDir, NOISE_FILE, `${JSON.stringify(all, null, 2)}\n`)
  return kept
}

/** The largest noise floor of these metrics. */
export function noiseOf(
  noise: NoiseFloor | undefined,
  metrics: readonly string[],
): number | undefined {
  const floors = metrics.flatMap((metric) => noise?.floors[metric] ?? [])
  return floors.length === 0 ? undefined : Math.max(...floors)
}

function isSame(one: Circumstances, other: Circumstances): boolean {
  return differences(one, other).length === 0
}

async function readStored(resultsDir: string): Promise<readonly NoiseFloor[]> {
  const path = join(resultsDir, NOISE_FILE)
  try {
    const value: unknown = JSON.parse(await readText(path))
    // Version 1 told machines apart by the words of reports, which are others by now: it is measured again.
    if ((value as { schemaVersion?: unknown }).schemaVersion === 1) return []
    return stored.parse(value).noise
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return []
    const why = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error)
    throw new UserError(`${path} cannot be read: ${why}`, {
      suggestion: 'Remove it, and measure it again: swimbench compare HEAD --aa',
      cause: error,
    })
  }
}
