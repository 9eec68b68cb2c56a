import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compareOptions } from '../../../harness/compare/perform-compare.ts'
import { readOptions } from '../../../harness/machine/option.ts'
import {
  flagWords,
  parseCommandLine,
  refuseChangedOptions,
} from '../../../harness/measurements/recorded-command.ts'

function parsed(words: readonly string[]) {
  const { args, input } = parseCommandLine(compareOptions, words)
  return { sides: args, given: readOptions(compareOptions, input) }
}

const EXPECTED = {
  sides: ['serf', 'foca', './mine --bind {address}'],
  given: {
    measure: true,
    nodes: 8,
    duration: 5000,
    bareRtt: false,
    noLifeguard: true,
    sweep: ['loss=0,5%', 'relays=1,2'],
    out: 'x',
  },
}

test('a sweep of an earlier release resumes from its command line, however that was typed', () => {
  const args =
    'serf -qm -n8 --json foca -d=5s --no-floor --no-lifeguard --sweep loss=0,5% --sweep=relays=1,2 --ui-at :80 --out x --'
  assert.deepEqual(parsed([...args.split(' '), './mine --bind {address}']), EXPECTED)
})

test('the recorded command line parses back to the same options', () => {
  const { sides, given } = EXPECTED
  assert.deepEqual(parsed([...sides, ...flagWords(compareOptions, given)]), EXPECTED)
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
