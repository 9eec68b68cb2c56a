/** Every value that a release stored is still there after parsing. */
import assert from 'node:assert/strict'
import { existsSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { parseCaptureRecord } from '../../analysis/records/capture-record.ts'
import { parseComparison } from '../../analysis/records/comparison.ts'
import { parseCostMeasurement } from '../../analysis/records/cost.ts'
import { parseRunRecord, type RunRecord } from '../../analysis/records/run-record.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { RELEASES, type Release, unpackStored } from './releases.ts'

const folder = await temporaryFolder()
after(() => folder[Symbol.asyncDispose]())

/** The files of this name among a release's results, which are unpacked once. */
function storedPaths(release: Release, name: string): string[] {
  const root = join(folder.path, release)
  if (!existsSync(root)) {
    mkdirSync(root)
    unpackStored(release, root)
  }
  return globSync(`${root}/results/**/${name}`)
}

function storedValues(text: string) {
  return JSON.parse(
    text
      .replaceAll('"floor.p50"', '"bareRtt.p50"')
      .replaceAll('"changesPerSecondMax"', '"capacityPerSecond"'),
  )
}

/** Earlier releases stored some values under these names, instead of today's or beside them. */
function withFormerFields(record: RunRecord) {
  const { config, implementation, detection, faults, slowest, bareRtt } = record
  const crashes = config.scenarioOptions['crashes'] ?? null
  return {
    ...record,
    floor: bareRtt,
    config: { ...config, protocol: implementation.settings, crashes },
    detection: detection.map((one) => ({
      ...one,
      crashedAtS: one.goneAtS,
      restartedAtS: one.backAtS,
    })),
    faults: faults.map((one) => ({
      ...one,
      atS: one.startedAtS,
      member: one.to?.length === 1 ? one.to[0] : null,
    })),
    slowest: slowest.map((one) => ({ ...one, rttS: one.answerS })),
  }
}

for (const release of RELEASES) {
  test(`runs, captures and comparisons stored by ${release} keep their values`, () => {
    const stored = (name: string): string[] => {
      const paths = storedPaths(release, name)
      assert.notEqual(paths.length, 0)
      return paths.map((path) => readFileSync(path, 'utf8'))
    }
    for (const text of stored('record.json')) {
      const parsed = parseRunRecord(text)
      assert.ok(parsed.ok)
      const { schemaVersion: _, ...values } = storedValues(text)
      // Reports derive this warning from the sample count.
      values.warnings = values.warnings.filter(({ code }) => code !== 'few-samples')
      // Format 1 listed a restart as a fault of its own. It is now the end of the crash.
      const faults: { kind: string; atS: number }[] = values.faults
      const { true: restarts = [], false: others = [] } = Object.groupBy(
        faults,
        ({ kind }) => `${kind === 'restart'}` as const,
      )
      assert.partialDeepStrictEqual(withFormerFields(parsed.record), { ...values, faults: others })
      assert.partialDeepStrictEqual(
        parsed.record.faults,
        restarts.map(({ atS }) => ({ endedAtS: atS })),
      )
    }
    for (const text of stored('capture.json')) {
      const { schemaVersion: _, ...record } = storedValues(text)
      assert.partialDeepStrictEqual(parseCaptureRecord(text), { ok: true, record })
    }
    for (const text of stored('comparison.json')) {
      const { schemaVersion: _, ...comparison } = storedValues(text)
      assert.partialDeepStrictEqual(parseComparison(text), { ok: true, comparison })
    }
  })
}

test('cost measurements keep their values, and the number of the workload that they were counted with', () => {
  const workloads = []
  for (const release of ['9025641', '8107793', '5a17844', 'd8434e6', 'cbf066c'] as const) {
    for (const path of storedPaths(release, 'cost.json')) {
      const text = readFileSync(path, 'utf8')
      const parsed = parseCostMeasurement(text)
      assert.ok(parsed.ok)
      assert.partialDeepStrictEqual(parsed.value, JSON.parse(text))
      workloads.push(parsed.value.workload)
    }
  }
  assert.deepEqual(workloads, [...Array(4).fill(undefined), 2, 2, 2, 2, 3])
})
