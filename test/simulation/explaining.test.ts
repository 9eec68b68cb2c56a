/** Diagnoses of simulated clusters, checked against the injected faults. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { configFrom, type PresetName } from '../../agent/protocol/presets.ts'
import { diagnoseStory } from '../../analysis/explain/stored-runs/diagnose-story.ts'
import type { Story } from '../../analysis/explain/stored-runs/story.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { performSimulated } from '../../harness/run/simulation/simulate-run.ts'
import { seedCount } from '../support/seed-count.ts'
import { shortRun } from '../support/short-run.ts'

const SEEDS = seedCount(3)
const NOWHERE = {} as RunRecord['environment']

async function simulated(
  scenario: string,
  options: Record<string, number>,
  preset: PresetName,
  seed: number,
) {
  const protocol = configFrom(preset, {})
  const run = { scenario, scenarioOptions: options, nodes: 10, durationMs: 40_000, seed, preset }
  const facts = await performSimulated(
    { ...shortRun('.', { ...run, protocol, spans: false }), name: 'x', isSimulated: true },
    NOWHERE,
  )
  const { views, cycles, endedAtNs = 0 } = facts.measurement
  views.conclude(endedAtNs)
  const story: Story = { label: 'x', changes: views.table.rows, doubts: [] }
  const probes = cycles.table
  const befallen = new Set(facts.faults.flatMap(({ from, to }) => [...(from ?? []), ...(to ?? [])]))
  return { story, probes, befallen }
}

const HALF_DEAF = fileURLToPath(new URL('../fixtures/scenarios/half-deaf.ts', import.meta.url))

describe('the faulty members and their cause are found', () => {
  for (const [scenario, options, preset, cause] of [
    ['crash', { crashes: 1 }, 'default', 'down'],
    ['pause', { pauseFor: 8000 }, 'default', 'stalled'],
    ['starve', { late: 1500 }, 'default', 'stalled'],
    ['starve', { late: 1500 }, 'lan', 'stalled'],
    ['one-way', { cutFor: 10_000 }, 'default', 'partition'],
    ['flip-flop', { deafFor: 8000 }, 'default', 'partition'],
    [HALF_DEAF, {}, 'default', 'partition'],
  ] as const) {
    test(`${scenario.split('/').at(-1)}, ${preset}`, async () => {
      for (let seed = 1; seed <= SEEDS; seed++) {
        const { story, probes, befallen } = await simulated(scenario, options, preset, seed)
        const { findings } = diagnoseStory({ ...story, probes })
        assert.deepEqual(new Set(findings.map(({ member }) => member)), befallen, `seed ${seed}`)
        assert.equal(findings[0]?.cause, cause, `seed ${seed}`)
        // Without probes the answer may be vaguer, but never confidently wrong.
        for (const { member = '', isCertain } of diagnoseStory(story).findings) {
          assert.ok(!isCertain || befallen.has(member), `seed ${seed}: ${member}`)
        }
      }
    })
  }
})

test('loss on every link is not blamed on a member', async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { story, probes } = await simulated('loss', { lost: 0.3 }, 'default', seed)
    const found = diagnoseStory({ ...story, probes }).findings.map(({ member, cause }) => [
      member,
      cause,
    ])
    assert.deepEqual(found, [[undefined, 'packet-loss']], `seed ${seed}`)
  }
})
