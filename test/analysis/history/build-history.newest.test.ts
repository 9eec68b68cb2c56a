import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildHistory } from '../../../analysis/history/build-history.ts'
import { decideHistory } from '../../../analysis/history/history-document.ts'

const TIME = { id: 'time', title: 'time', unit: 'number', better: 'lower', marginAbsolute: null }
const USUAL = { implementation: 'mine', scenario: 'steady', cpuModel: 'old' }
const commits = Array.from({ length: 27 }, (_, at) => ({
  sha: `c${at}`,
  subject: '',
  committedAt: '2026-01-01',
}))
const runAt = (at, time, circumstances = {}, dirty = false) => ({
  id: `run-${at}-${time}`,
  values: { time },
  startedAt: '2026-01-01',
  bareRttP50S: null,
  commit: { sha: `c${at}`, dirty },
  circumstances: { ...USUAL, ...circumstances },
  versions: {},
})
const EARLIER = Array.from({ length: 25 }, (_, at) => runAt(at, 98 + ((at * 7) % 5)))

for (const [name, newest, mark, like] of [
  ['on another machine', [runAt(26, 1000, { cpuModel: 'new' })], 'attention'],
  [
    'on another machine, if --like chose the older ones',
    [runAt(26, 1000, { cpuModel: 'new' })],
    'good',
    EARLIER[0].id,
  ],
  ['on both machines', [runAt(26, 1000, { cpuModel: 'new' }), runAt(26, 100)], 'good'],
  ['of another scenario', [runAt(26, 1000, { scenario: 'crash' })], 'good'],
  ['of another subject', [runAt(26, 1000, { implementation: 'other' })], 'good'],
  [
    'that are worse, before a normal one with uncommitted changes',
    [runAt(26, 1000), runAt(26, 100, {}, true)],
    'attention',
  ],
  [
    'that are worse only with uncommitted changes',
    [runAt(26, 100), runAt(26, 1000, {}, true)],
    'attention',
  ],
]) {
  test(`a history with newest runs ${name} is ${mark}`, () => {
    const history = buildHistory({ runs: [...EARLIER, ...newest], metrics: [TIME], commits, like })
    assert.equal(decideHistory(history).mark, mark)
  })
}
