/**
 * The noise floor is the smallest change that a machine can detect, as measured by an A/A test (`compare --aa`). A
 * smaller margin is refused before the builds. It is stored per machine and set of options, because both affect the noise.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { marginProblem, noiseFloors } from '../../analysis/compare/metrics/judge.ts'
import { reachesMargin } from '../../analysis/compare/metrics/leaning.ts'
import { firstFew } from '../../analysis/formatting/format.ts'
import {
  circumstanceName,
  circumstanceText,
  contradictions,
} from '../../analysis/metrics/circumstances.ts'
import type {
  Circumstances,
  Comparison,
  Side,
  SideFinding,
} from '../../analysis/records/comparison.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import { currentName } from '../../analysis/records/former-names.ts'
import { parseStored } from '../../analysis/records/parse-stored.ts'
import { parseDuration } from '../machine/duration.ts'
import { refuse } from '../machine/option.ts'
import { readJson, writeStored } from '../store/json-files.ts'

const NOISE_FILE = 'noise-floor.json'
const DIFFERENCES_NAMED = 3

const noiseFloor = z.object({
  /** The conditions of the runs, including the machine. */
  circumstances: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
    .transform(withFormerDefaults),
  /** Identifies the machine, subject and flags, which are known before any run. Absent in earlier releases. */
  request: z.string().optional(),
  measuredAt: z.iso.datetime(),
  build: z.string(),
  blocks: z.number(),
  /** By metric id: the smallest margin at which the build would have been found equal to itself. */
  floors: z.record(z.string(), z.number()),
})

/** In earlier releases, a virtual network always had the switch, and there were no updates. */
function withFormerDefaults(stored: Circumstances): Circumstances {
  const isVirtual = String(stored['world']).startsWith('virtual-network')
  return { updates: 'none', ...(isVirtual && { forwarding: 'switch' }), ...stored }
}

const SCHEMA_VERSION = 2

const noiseFileSchema = z.object({
  schemaVersion: z.literal(SCHEMA_VERSION),
  noise: z.array(noiseFloor),
})

export type NoiseFloor = z.infer<typeof noiseFloor>

/** Undefined if there has been no A/A test under the conditions of these runs. */
export async function readNoiseFloor(
  resultsDir: string,
  side: Side,
): Promise<NoiseFloor | undefined> {
  const circumstances = side.runs[0]?.circumstances
  if (circumstances === undefined) return undefined
  return (await readStored(resultsDir)).find((one) =>
    haveSameConditions(one.circumstances, circumstances),
  )
}

/** The newest result of an A/A test with this `request`. Throws if the file is damaged. */
export async function noiseFloorOfRequest(
  resultsDir: string,
  request: string,
): Promise<NoiseFloor | undefined> {
  return (await readStored(resultsDir)).findLast((one) => one.request === request)
}

export function refuseBelowNoise(margin: number, floor = 0): void {
  const problem = marginProblem(margin, floor)
  if (problem !== undefined) refuse(problem, marginAdvice(floor))
}

/**
 * Sometimes only the finished runs show that a floor above the margin applies. The verdict then stands, and has a caveat
 * unless a metric that decided it changed by more than the floor.
 */
export function noiseFindings({ verdict, metrics, options }: Comparison): SideFinding[] {
  const { margin, noiseFloor: floor = 0 } = options
  const message = marginProblem(margin, floor)
  const isClear = metrics.some(
    (one) =>
      one.role === 'primary' && one.verdict === verdict && reachesMargin({ ...one, margin: floor }),
  )
  const hasChanged = verdict === 'regression' || verdict === 'improvement'
  if (message === undefined || (hasChanged && isClear)) return []
  return [{ code: 'below-noise-floor', message, advice: marginAdvice(floor) }]
}

function marginAdvice(floor: number): string {
  const percent = Math.ceil(floor * 100)
  const start = percent < 100 ? `Use --margin ${percent}%, or measure` : 'Measure'
  return `${start} the noise floor again on a quiet machine: swimbench compare HEAD --aa --blocks 20.`
}

/** Says why no stored noise floor limits the margin of this comparison. Empty if one does, or if none is stored. */
export async function unusedNoiseFloorWarnings(
  resultsDir: string,
  side: Side,
  metrics: readonly string[],
): Promise<Finding[]> {
  const circumstances = side.runs[0]?.circumstances
  if (circumstances === undefined) return []
  const [closest] = (await readStored(resultsDir))
    .map((noise) => ({ noise, differences: contradictions(circumstances, noise.circumstances) }))
    .sort((a, b) => a.differences.length - b.differences.length)
  if (closest === undefined) return []
  const { noise, differences } = closest
  if (differences.length === 0 && noiseOf(noise, metrics) !== undefined) return []
  const differenceTexts = differences.map(({ key, here, there }) => {
    const [now, then] = [here, there].map((value) => circumstanceText(key, value ?? ''))
    return `${circumstanceName(key)} was ${then} and is now ${now}`
  })
  const reason =
    firstFew(differenceTexts, DIFFERENCES_NAMED) || `it has no value for ${metrics.join(' or ')}`
  return [
    {
      code: 'noise-floor-unused',
      message: `the noise floor of ${noise.measuredAt.slice(0, 10)} does not apply, so the margin is unchecked: ${reason}`,
      advice: 'Measure it again with the flags of this comparison: swimbench compare HEAD --aa',
    },
  ]
}

/** Stores the result of an A/A test. Returns undefined if it had too few blocks. */
export async function keepNoiseFloor(
  resultsDir: string,
  comparison: Comparison,
  side: Side,
  measuredAt: Date,
  request?: string,
): Promise<NoiseFloor | undefined> {
  const floors = Object.fromEntries(noiseFloors(comparison))
  const circumstances = side.runs[0]?.circumstances
  if (circumstances === undefined || Object.keys(floors).length === 0) return undefined
  const knownRequest = request ?? (await readNoiseFloor(resultsDir, side))?.request
  const newFloor: NoiseFloor = {
    circumstances,
    ...(knownRequest !== undefined && { request: knownRequest }),
    measuredAt: measuredAt.toISOString(),
    build: side.label,
    blocks: new Set(side.runs.map(({ block }) => block)).size,
    floors,
  }
  const otherFloors = (await readStored(resultsDir)).filter(
    (one) => !haveSameConditions(one.circumstances, circumstances),
  )
  const noise = [...otherFloors, newFloor]
  await writeStored(resultsDir, NOISE_FILE, { schemaVersion: SCHEMA_VERSION, noise })
  return newFloor
}

/** The largest noise floor of these metrics. */
export function noiseOf(
  noise: NoiseFloor | undefined,
  metrics: readonly string[],
): number | undefined {
  const floors = metrics.flatMap((metric) => noise?.floors[metric] ?? [])
  return floors.length === 0 ? undefined : Math.max(...floors)
}

/** A condition that an older release did not record does not count as a difference. */
function haveSameConditions(one: Circumstances, other: Circumstances): boolean {
  return contradictions(one, other).length === 0
}

async function readStored(resultsDir: string): Promise<readonly NoiseFloor[]> {
  const path = join(resultsDir, NOISE_FILE)
  if (!existsSync(path)) return []
  const parse = (text: string) =>
    parseStored(text, noiseFileSchema, SCHEMA_VERSION, { 1: VERSION_1 })
  const suggestion = 'Remove it, and measure it again: swimbench compare HEAD --aa'
  return (await readJson(path, parse, 'noise floor', { suggestion })).value.noise
}

/** Version 1 stored the conditions as the text of its reports. */
const VERSION_1 = z
  .object({
    noise: z.array(
      z.looseObject({ facts: z.record(z.string(), z.string()), floors: noiseFloor.shape.floors }),
    ),
  })
  .transform(({ noise }) => ({
    schemaVersion: SCHEMA_VERSION,
    noise: noise.map(({ facts, floors, ...rest }) => ({
      ...rest,
      circumstances: Object.assign(
        { world: 'local' },
        ...Object.entries(facts).map(parseVersion1Fact),
      ),
      floors: Object.fromEntries(Object.entries(floors).map(([id, one]) => [currentName(id), one])),
    })),
  }))

function parseVersion1Fact([name, text]: readonly [string, string]): Circumstances {
  const [first = '', second = ''] = text.split(' ')
  const count = Number(text.replaceAll(',', ''))
  const duration = parseDuration(text === 'off' ? '0' : text.replaceAll(' ', ''))
  const seconds = duration.ok ? duration.ms / 1000 : text
  const renamed: Readonly<Record<string, Circumstances>> = {
    agents: { nodes: count },
    'agents per process': { agentsPerProcess: count },
    'duration asked for': { requestedDurationS: seconds },
    'warm-up': { warmupS: seconds },
    crashes: { scenarioOptions: Number.isNaN(count) ? 'none' : `crashes ${count}` },
    spans: { spans: text === 'on' },
    priority: { realtime: text === 'real-time' },
    machine: { host: text },
    CPU: { cores: Number(first), cpuModel: text.replace(/^\d+ × /, '') },
    // Dropped: version 1's three digits do not always determine the whole GiB that version 2 stores, and the host name
    // already identifies the machine.
    memory: {},
    system: { platform: first, arch: second },
  }
  if (Object.hasOwn(renamed, name)) return renamed[name] ?? {}
  if (['scenario', 'preset', 'implementation', 'transport', 'tool'].includes(name))
    return { [name]: text }
  const key = `settings.${name.replace(/ (\w)/g, (_, letter: string) => letter.toUpperCase())}`
  if (text === 'yes' || text === 'no') return { [key]: text === 'yes' }
  return Number.isNaN(count) ? { [`${key}S`]: seconds } : { [key]: count }
}
