import assert from 'node:assert/strict'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { agentDefaults } from '../../../../harness/measurements/sides/commit-defaults.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('a commit keeps its preset, except for what the user or the command has set', async () => {
  await using folder = await temporaryFolder()
  const presets = join(folder.path, 'protocol/presets.mts')
  cpSync(new URL('../../../../agent/protocol/presets.ts', import.meta.url), presets)
  const edited = readFileSync(presets, 'utf8')
    .replace('probeTimeoutMs: 500', 'probeTimeoutMs: 200')
    .replace('suspicionMs: 2000', 'suspicionMs: 40_000')
    .replace('relayCount: 2', 'relayCount: 5')
  writeFileSync(presets, edited)
  const changed = { relayCount: 2 }
  const common = configFrom('default', { ...changed, probeIntervalMs: 50 })
  const { protocolFrom } = agentDefaults(join(folder.path, 'main.mts'), { changed })
  const own = { probeTimeoutMs: 10, suspicionMs: 40_000, reapMs: 80_000 }
  assert.deepEqual(protocolFrom(common), { ...common, ...own })
})

test('a build without presets gets ours', () => {
  const common = configFrom('resilient', { probeIntervalMs: 100, probeTimeoutMs: 70 })
  const { protocolFrom } = agentDefaults('/no/such/main.js', { preset: 'resilient' })
  assert.deepEqual(protocolFrom(common), common)
})
