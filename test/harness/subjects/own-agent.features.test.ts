import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { agentEntry } from '../../../agent/entry.ts'
import { configFrom, PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import { configProblems } from '../../../agent/protocol/validate-config.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { FEATURES, ownAgent, withFeatures } from '../../../harness/subjects/own-agent.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const FAST = { probeIntervalMs: 200, probeTimeoutMs: 100, suspicionMs: 800, gossipIntervalMs: 50 }

test('drawn features give valid settings with every preset', () => {
  const random = seededRandom(1, 0)
  for (const preset of Object.keys(PRESETS) as PresetName[]) {
    for (let draw = 0; draw < 400; draw++) {
      const features = Object.entries(FEATURES).flatMap(([name, values]) => {
        const value = values[Math.floor(random() * values.length)] ?? null
        return value === null ? [] : [[name, value] as const]
      })
      const protocol = configFrom(preset, draw % 2 === 0 ? FAST : {})
      assert.deepEqual(configProblems(withFeatures(protocol, Object.fromEntries(features))), [])
    }
  }
})

test('a build gets only the features that it knows', async () => {
  await using folder = await temporaryFolder()
  mkdirSync(join(folder.path, 'protocol'))
  writeFileSync(join(folder.path, 'protocol', 'presets.ts'), 'const BASE = { tcpPing: true }')
  const names = Object.keys(ownAgent(join(folder.path, 'main.ts')).features ?? {})
  assert.deepEqual(
    names.filter((name) => !(name in PRESETS.default)),
    ['tcpPing'],
  )
  assert.deepEqual(ownAgent(agentEntry()).features, FEATURES)
})
