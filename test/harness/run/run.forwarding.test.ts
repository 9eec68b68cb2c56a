/** The path that a run's packets take, and how its record reports it. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { runVerdict } from '../../../analysis/run/report/run-verdict.ts'
import { openTargetOrCluster } from '../../../harness/capture/target/target-or-cluster.ts'
import { runCommand } from '../../../harness/machine/command.ts'
import { networkWarnings } from '../../../harness/run/record/run-warnings.ts'
import type { RunOptions } from '../../../harness/run/run-options.ts'
import { networkMissing } from '../../support/network-missing.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { runShort, shortRun } from '../../support/short-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const PLANTED = join(import.meta.dirname, '../../fixtures/planted/adapter.ts')
const SHORT = {
  network: 'virtual',
  nodes: 2,
  durationMs: 500,
  untilSamples: { samples: 4, maxMs: 60_000 },
  isCold: true,
} as const
const pathOf = async (folder: string, some: Partial<RunOptions>) => {
  const record = await runShort(shortRun(folder, { ...SHORT, ...some }))
  assert.equal(record.outcome, 'complete')
  assert.ok(record.traffic.packetsPerMemberPerSecond > 0)
  assert.deepEqual(
    JSON.parse(readFileSync(join(folder, 'results', record.id, 'record.json'), 'utf8'))
      .measuredUnder,
    record.measuredUnder,
  )
  const codes = record.warnings
    .map(({ code }) => code)
    .filter((code) => code.startsWith('forwarding'))
  return [record.measuredUnder.forwarding, record.network.held.maxS > 0, ...codes]
}

describe('a run in a virtual network', { skip: await networkMissing() }, () => {
  test('is forwarded by the kernel, unless it has network faults, declared or not', async () => {
    await using folder = await temporaryFolder()
    const scenario = join(folder.path, 'undeclared.mjs')
    writeFileSync(
      scenario,
      "export default { summary: 'x', run: (stage) => stage.disturb({ delayMs: 1 }) }",
    )
    const paths = await Promise.all(
      [{}, { weather: { delayMs: 1 } }, { scenario }].map((some) => pathOf(folder.path, some)),
    )
    assert.deepEqual(paths, [
      ['kernel', false],
      ['switch', true],
      ['switch', true, 'forwarding-changed'],
    ])
  })

  test('falls back to the switch if the kernel refuses, unless the kernel was asked for', async () => {
    await using folder = await temporaryFolder()
    const library = join(folder.path, 'refuse.so')
    await runCommand('cc', ['-shared', '-fPIC', '-o', library, 'test/fixtures/c/refuse-routes.c'])
    process.env['LD_PRELOAD'] = library
    try {
      assert.deepEqual(await pathOf(folder.path, {}), ['switch', true, 'forwarding-refused'])
      await assert.rejects(
        pathOf(folder.path, { forwarding: 'kernel' }),
        /refused to forward.*EPERM/,
      )
      const { signal } = shortRun(folder.path, SHORT)
      const request = { subject: PLANTED }
      await using target = await openTargetOrCluster({ request, join: [], nodes: 2, signal })
      assert.deepEqual(
        target.warnings().map(({ code }) => code),
        ['forwarding-refused'],
      )
    } finally {
      delete process.env['LD_PRELOAD']
    }
  })
})

test('packets that the observer missed are told from those that a capture left out, and prevent a ✓', () => {
  const warnings = (unrecorded: number, unobserved: number, uncounted: number) =>
    networkWarnings({ unrecorded, unobserved, uncounted })
  const codes = (...counts: [number, number, number]) => warnings(...counts).map(({ code }) => code)
  assert.deepEqual(codes(0, 0, 0), [])
  assert.deepEqual(codes(5, 0, 0), ['packets-left-out'])
  assert.deepEqual(codes(5, 5, 0), ['packets-unobserved'])
  assert.deepEqual(codes(2, 5, 5), ['packets-left-out', 'packets-unobserved'])
  assert.match(warnings(0, 5, 5)[0].advice, /--forwarding switch/)
  assert.doesNotMatch(warnings(5, 5, 0)[0].advice, /--forwarding/)
  const { record } = sampleRun({ agents: 4, durationS: 30 })
  assert.equal(runVerdict(record).tone, 'good')
  assert.equal(runVerdict({ ...record, warnings: warnings(0, 5, 5) }).tone, 'attention')
})
