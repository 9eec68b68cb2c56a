import assert from 'node:assert/strict'
import { test } from 'node:test'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseJfrText } from '../../../../analysis/profiles/readers/jfr-text.ts'
import { otherFormatOf } from '../../../../analysis/profiles/readers/other-formats.ts'
import { parsePerfScript } from '../../../../analysis/profiles/readers/perf-script.ts'
import { parseSpeedscope } from '../../../../analysis/profiles/readers/speedscope-reader.ts'
import type { Profile } from '../../../../analysis/stacks/profile.ts'

const sharesOf = ([profile]: readonly Profile[]) =>
  viewOf(profile as Profile).functions.map(({ name, self, samples }) => [name, self, samples])

test('a format that is not read is named with its converter, and one that is read is not', () => {
  const converters = {
    'FLR\0': 'jfr',
    'v8-version,11,3,244': 'node',
    '\n              libc.so.1`read+0x7\n              m`main+0x10\n               12\n':
      'stackcollapse.pl',
    '@[\n    read+7\n    main+16\n]: 12\n': 'stackcollapse-bpftrace.pl',
  }
  for (const [head, program] of Object.entries(converters))
    assert.equal(otherFormatOf(head)?.converter?.split(' ')[0], program)
  for (const head of [
    'main;libc.so.1`read 12\n',
    'm 7 1.0: 1 cycles:\n\t10 f (/m)\n',
    '{"nodes":[]}',
  ])
    assert.equal(otherFormatOf(head), undefined)
})

test("the samples that jfr prints are read, and a recording's other events are not", () => {
  const event = (type: string, leaf: string) =>
    `jdk.${type} {\n  sampledThread = "main" (javaThreadId = 1)\n  stackTrace = [\n    M.${leaf}(int) line: 2\n    M.main(String[]) line: 4\n  ]\n}\n\n`
  const text =
    event('ExecutionSample', 'probe').repeat(3) +
    event('ThreadPark', 'wait') +
    event('ExecutionSample', 'merge')
  assert.deepEqual(sharesOf([parseJfrText(text, '')]), [
    ['M.probe', 0.75, 3],
    ['M.merge', 0.25, 1],
    ['M.main', 0, 0],
  ])
})

test("speedscope's weights are counts in the unit samples, and only shares in an unknown one", () => {
  const read = (unit: string) => {
    const profiles = [{ type: 'sampled', unit, samples: [[0], [1]], weights: [30, 90] }]
    const shared = { frames: [{ name: 'probe' }, { name: 'merge' }] }
    return sharesOf(parseSpeedscope(JSON.stringify({ shared, profiles }), ''))[0]
  }
  assert.deepEqual(
    [read('samples'), read('joules')],
    [
      ['merge', 0.75, 90],
      ['merge', 0.75, 1],
    ],
  )
})

test('the samples of an exiting thread, whose id perf prints as −1, count', () => {
  const sample = (head: string, name: string) =>
    `${head} [001] 5.0: 100 cycles:\n\t10 ${name} (/m)\n\n`
  const text =
    sample('m 7', 'merge').repeat(2) + sample(':-1 -1', 'free') + sample(':-1 -1/-1', 'free')
  assert.deepEqual(sharesOf(parsePerfScript(text, { title: '' })), [
    ['merge', 0.5, 2],
    ['free', 0.5, 2],
  ])
})
