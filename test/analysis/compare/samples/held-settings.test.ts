import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'

/** The dividing columns of a table of twelve rows. A column's values each last equally long, and `time` is measured. */
function keysOf(columns, isHistory = true) {
  const rows = Array.from({ length: 12 }, (_, at) =>
    Object.entries(columns).map(([heading, values]) =>
      heading === 'time'
        ? `41.${13 + ((at * 7) % 12) * 3}1`
        : values[Math.floor((at * values.length) / 12)],
    ),
  )
  const text = [Object.keys(columns), ...rows].join('\n')
  return parseSamples(text, { isHistory, isWhole: true })
    .all()[0]
    .layouts[0].by.map(({ name }) => name)
}

const date = Array.from({ length: 12 }, (_, at) => `2026-03-01 10:${10 + at}`)
const commit = Array.from({ length: 12 }, (_, at) => `3fa9c${10 + at}`)
const time = []

for (const [column, columns, keys] of [
  ['a threshold that a commit raises', { commit, time, threshold: [120, 180] }, []],
  ['a count that commits change back and forth', { commit, queries: [10, 20, 10, 50], time }, []],
  ['a limit after the results', { date, time, limit_files: [10, 20, 40] }, ['limit_files']],
  ['a depth after the results', { date, time, depth: [5, 6] }, ['depth']],
  ['a round value that returns', { date, fanout: [3, 4, 3], time }, ['fanout']],
  ['a count that changes for good', { commit, syncs: [3, 4], time }, []],
  ['a count that returns to zero', { date, syncs: [0, 4, 0], time }, []],
  ['an irregular count that returns', { date, syncs: [317, 329, 317], time }, []],
  ['a count after the results', { date, time, syncs: [3, 4, 3] }, []],
  [
    'a share between two settings',
    { date, threads: [1, 2], quota: [0.45, 0.33, 0.45, 0.5, 0.33, 0.5], workers: [4, 8], time },
    ['threads', 'quota'],
  ],
])
  test(`${column} ${keys.length > 0 ? 'divides' : 'does not divide'} a history`, () => {
    assert.deepEqual(keysOf(columns), keys)
  })

test('a number that ten benchmarks share is a setting', () => {
  const name = 'join sync ping ack leave merge probe relay send drop seal seal'.split(' ')
  const ram = [...Array(11).fill(2993), 2700]
  assert.deepEqual(keysOf({ name, time, ram }, false), ['name', 'ram'])
  assert.deepEqual(keysOf({ name: ['join', 'sync'], time, ram }, false), ['name'])
})
