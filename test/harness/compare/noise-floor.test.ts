import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { Side } from '../../../analysis/records/comparison.ts'
import {
  keepNoiseFloor,
  noiseOf,
  readNoiseFloor,
  unusedNoiseFloorWarnings,
} from '../../../harness/compare/noise-floor.ts'
import { unpackStored } from '../../compatibility/releases.ts'
import { cliInProcess } from '../../support/cli-in-process.ts'
import { sampleView } from '../../support/sample-comparison.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const AT = new Date('2026-11-23T03:00:00Z')

function on(host: string, requestedDurationS: number, { label, runs }: Side): Side {
  const circumstances = { host, requestedDurationS, updates: 'none' }
  return { label, runs: runs.map((run) => ({ ...run, circumstances })) }
}

describe('the noise floor', () => {
  const { comparison, sides } = sampleView({ change: 0, spread: 0.02 })
  const here = on('here', 10, sides.base)

  test('is stored per machine and measurement setup, and applies to no other', async () => {
    await using folder = await temporaryFolder()
    const read = (side: Side) => readNoiseFloor(folder.path, side)
    assert.equal(await read(here), undefined)
    const kept = await keepNoiseFloor(folder.path, comparison, here, AT)
    assert.equal(kept?.blocks, 10)
    assert.deepEqual(await read(here), kept)
    assert.equal(await read(on('elsewhere', 10, sides.base)), undefined)
    assert.equal(await read(on('here', 1, sides.base)), undefined)
    assert.equal(await read(sides.base), undefined)
  })

  test('is reported as unused, with the difference, if it does not apply', async () => {
    await using folder = await temporaryFolder()
    const warnings = (side: Side, metric = 'rtt.p50') =>
      unusedNoiseFloorWarnings(folder.path, side, [metric])
    assert.deepEqual(await warnings(here), [])
    await keepNoiseFloor(folder.path, comparison, on('elsewhere', 5, sides.base), AT)
    await keepNoiseFloor(folder.path, comparison, here, AT)
    assert.deepEqual(await warnings(here), [])
    const [shorter] = await warnings(on('here', 1, sides.base))
    assert.equal(shorter.code, 'noise-floor-unused')
    assert.match(shorter.message, /2026-11-23.*: requested duration was 10 s and is now 1 s$/)
    assert.match((await warnings(here, 'detection.all'))[0].message, /no value for detection.all$/)
  })

  test('of an earlier release applies to an idle cluster on the switch, and not to the kernel', async () => {
    await using folder = await temporaryFolder()
    const under = (some: object) => ({
      label: 'base',
      runs: here.runs.map((run) => ({
        ...run,
        circumstances: { world: 'virtual-network (duet)', ...some },
      })),
    })
    await keepNoiseFloor(folder.path, comparison, under({}), AT)
    assert.equal((await readNoiseFloor(folder.path, under({ forwarding: 'switch' })))?.blocks, 10)
    assert.equal(await readNoiseFloor(folder.path, under({ forwarding: 'kernel' })), undefined)
    assert.equal(await readNoiseFloor(folder.path, under({ updates: '1 per second' })), undefined)
  })

  test('is that of the newest measurement', async () => {
    await using folder = await temporaryFolder()
    await keepNoiseFloor(folder.path, comparison, here, AT)
    const noisier = sampleView({ change: 0, spread: 0.2 }).comparison
    const kept = await keepNoiseFloor(folder.path, noisier, here, AT)
    assert.deepEqual(await readNoiseFloor(folder.path, here), kept)
  })

  test('of several metrics is the largest', () => {
    const floors = { 'rtt.p50': 0.02, 'rtt.p99': 0.08, 'lag.p50': 0.5 }
    const noise = {
      circumstances: {},
      measuredAt: AT.toISOString(),
      build: 'x',
      blocks: 10,
      floors,
    }
    assert.equal(noiseOf(noise, ['rtt.p50', 'rtt.p99']), 0.08)
    assert.equal(noiseOf(noise, ['rtt.mean']), undefined)
    assert.equal(noiseOf(undefined, ['rtt.p50']), undefined)
  })

  test('of version 1 applies to the same runs, and survives the next measurement', async () => {
    await using folder = await temporaryFolder()
    const facts = {
      scenario: 'steady',
      agents: '1,024',
      'duration asked for': '1m 30s',
      'warm-up': '0 s',
      'probe interval': '100 ms',
      'anti entropy': 'off',
      'relay count': '2',
      buddy: 'yes',
      crashes: 'as many as fit',
      spans: 'on',
      priority: 'ordinary',
      machine: 'here',
      CPU: '2 × AMD EPYC 7B13',
      memory: '23.5 GiB',
      system: 'linux x64',
    }
    const circumstances = {
      world: 'local',
      scenario: 'steady',
      nodes: 1024,
      requestedDurationS: 90,
      warmupS: 0,
      'settings.probeIntervalS': 0.1,
      'settings.antiEntropyS': 0,
      'settings.relayCount': 2,
      'settings.buddy': true,
      scenarioOptions: 'none',
      updates: 'none',
      spans: true,
      realtime: false,
      host: 'here',
      cores: 2,
      cpuModel: 'AMD EPYC 7B13',
      platform: 'linux',
      arch: 'x64',
    }
    const common = { measuredAt: AT.toISOString(), build: 'HEAD', blocks: 10 }
    const noise = [{ ...common, facts, floors: { 'floor.p50': 0.2 } }]
    await writeFile(
      join(folder.path, 'noise-floor.json'),
      JSON.stringify({ schemaVersion: 1, noise }),
    )
    const runs = sides.base.runs.map((run) => ({
      ...run,
      circumstances: { ...circumstances, memoryGiB: 24 },
    }))
    const migrated = { ...common, circumstances, floors: { 'bareRtt.p50': 0.2 } }
    assert.deepEqual(await readNoiseFloor(folder.path, { label: 'x', runs }), migrated)
    assert.equal(await readNoiseFloor(folder.path, here), undefined)
    await keepNoiseFloor(folder.path, comparison, here, AT)
    assert.deepEqual(await readNoiseFloor(folder.path, { label: 'x', runs }), migrated)
  })

  test('that cannot be read gives an error that says how to measure it again', async () => {
    await using folder = await temporaryFolder()
    await writeFile(join(folder.path, 'noise-floor.json'), '{"schemaVersion": 7}')
    await assert.rejects(readNoiseFloor(folder.path, here), { suggestion: /compare HEAD --aa/ })
  })
})

test('compare warns about a noise floor of 37d17c4 only for runs that it does not apply to', async () => {
  await using folder = await temporaryFolder()
  unpackStored('a3ca451', folder.path)
  unpackStored('37d17c4', folder.path)
  const compare = async (id: string) => {
    const args = ['compare', `results/${id}/*-base`, `results/${id}/*-candidate`, '--margin', '50%']
    const { stdout } = await cliInProcess([...args, '--primary', 'rtt.p50', '--json'], {
      cwd: folder.path,
    })
    const { options, warnings } = JSON.parse(stdout)
    return [
      options.noiseFloor?.toFixed(2),
      warnings.some(({ code }) => code === 'noise-floor-unused'),
    ]
  }
  assert.deepEqual(await compare('20261225-112235-compare-76zz'), ['0.34', false])
  assert.deepEqual(await compare('20261226-172526-compare-eueo'), [undefined, true])
})
