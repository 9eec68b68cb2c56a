/** Checks the question of a comparison before the first build, so that no finished measurement is refused. */
import { usualMetrics } from '../../analysis/metrics/catalogue.ts'
import { samplesFor } from '../../analysis/metrics/undecidable.ts'
import { readMachine } from '../machine/environment.ts'
import { requireWritableFolder } from '../machine/files/writable.ts'
import { decisiveOptions, storedOptions } from '../measurements/block-run-options.ts'
import { refuseSetup } from '../run/scenarios/planned-scenario.ts'
import { digestOf } from '../subjects/fingerprint.ts'
import { implementationNamed } from '../subjects/registry.ts'
import type { MeasureRequest } from './blocks/measure-blocks.ts'
import { refuseInvalidPrimary, refuseUnmeasurable } from './blocks/refuse-metrics.ts'
import { designOptions } from './blocks/stopping.ts'
import { noiseFloorOfRequest, noiseOf, refuseBelowNoise } from './noise-floor.ts'

export async function refuseRequest(request: MeasureRequest): Promise<void> {
  const { base, candidate, criteria, runOptions, sizing, resumed, observer } = request
  await requireWritableFolder(resumed?.folder ?? runOptions.resultsDir)
  await requireWritableFolder(runOptions.tracesDir)
  if (criteria === undefined) return
  const { margin, primary, normalizeBy } = criteria
  if (primary !== undefined) refuseInvalidPrimary(primary)
  // Every comparison reads this file at its end, so damage must be found now, also where no floor applies.
  const noise = await noiseFloorOfRequest(runOptions.resultsDir, requestDigest(request))
  if (resumed !== undefined) return
  await refuseSetup(runOptions)
  refuseUnmeasurable(primary ?? [], runOptions, (text) => observer.note(text))
  if (normalizeBy === 'bare-rtt') refuseUnmeasurable(['bareRtt.p50'], runOptions)
  // An A/A test measures the noise floor, so the stored one does not limit its margin.
  if (noise === undefined || base === candidate) return
  const { updates } = runOptions
  const metrics = primary ?? usualMetrics('detection.first' in noise.floors, updates !== undefined)
  const { bounded = [] } = designOptions(
    { options: { isSized: sizing !== undefined, updates } },
    primary,
  )
  const unbounded = metrics.filter((id) => !bounded.includes(id))
  refuseBelowNoise(margin, noiseOf(noise, unbounded))
}

/** Equal for requests that lead to the same kind of run on the same machine, whichever commits they compare. */
export function requestDigest(request: MeasureRequest): string {
  const { base = request.resumed?.set.base.name, runOptions, sizing, settings, criteria } = request
  const { host, cpuModel, cores } = readMachine()
  const subject = (base && implementationNamed(base)?.name) ?? process.cwd()
  // Naming a high percentile makes the runs longer.
  const highPercentiles = (criteria?.primary ?? []).filter(
    (id) => sizing?.includes('durationMs') && samplesFor(id) >= samplesFor('rtt.p99'),
  )
  const options = decisiveOptions(storedOptions(runOptions))
  return digestOf([host, cpuModel, cores, subject, options, sizing, settings, highPercentiles])
}
