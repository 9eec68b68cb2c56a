/** A field comparison made from the values of each implementation's runs. The first implementation is ours. */
import type { Field, Values } from '../../analysis/records/field.ts'
import { DESIGN } from '../../harness/field/scenarios.ts'

export function sampleField(byName: Readonly<Record<string, readonly Values[]>>): Field {
  return {
    schemaVersion: 2,
    startedAt: '2026-01-01T00:00:00.000Z',
    machine: { cpuModel: 'Example', cores: 2, kernel: '6.1', node: '24.0.0', swimbench: '1.0.0' },
    design: DESIGN,
    plannedRuns: Object.values(byName).flat().length,
    entries: Object.keys(byName).map((name, index) => ({
      name,
      version: '1.0',
      fingerprint: null,
      isOurs: index === 0,
      warmupS: 5,
      notes: [],
      notGuaranteed: {},
      defaults: { settings: { suspicionMs: 4000 }, predictedS: [5, 7] },
      tuned: 'on-target',
    })),
    unavailable: [],
    runs: Object.entries(byName).flatMap(([name, runs]) =>
      runs.map((values, index) => ({
        name,
        variant: 'defaults',
        kind: 'failures',
        round: index + 1,
        values,
      })),
    ),
  }
}

/** One run per time, each with a single crash. */
export function detections(...timesS: readonly (number | null)[]): Values[] {
  return timesS.map((timeS) => ({ detectionS: [timeS] }))
}
