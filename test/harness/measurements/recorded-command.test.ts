import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compareOptions } from '../../../harness/compare/perform-compare.ts'
import { flagWords, refuseChangedOptions } from '../../../harness/measurements/recorded-command.ts'

test('the recorded command line has each option that was set', () => {
  const given = { nodes: 8, duration: 5000, bareRtt: false, sweep: ['loss=0,5%', 'relays=1,2'] }
  assert.deepEqual(
    flagWords(compareOptions, given)
      .join(' ')
      .split(/ (?=--)/)
      .sort(),
    ['--duration 5000ms', '--no-bare-rtt', '--nodes 8', '--sweep loss=0,5%', '--sweep relays=1,2'],
  )
})

test('options may be repeated on resume, but a changed one is named', () => {
  const stored = { args: ['a'], input: { nodes: '8' } }
  const resume = (input: object, args = ['a']) =>
    refuseChangedOptions(
      compareOptions,
      { seed: 7, rounds: 10 },
      stored,
      { args, input: { ...input } },
      ['jobs'],
    )
  assert.doesNotThrow(() => resume({ nodes: 8, duration: 10_000, seed: 7, jobs: 2 }))
  assert.throws(() => resume({ nodes: 4 }), { exitCode: 2, message: /^--nodes/ })
  assert.throws(() => resume({ seed: 8 }), { exitCode: 2, message: /^--seed/ })
  assert.throws(() => resume({}, ['b']), { exitCode: 2, message: /^the sides/ })
})
