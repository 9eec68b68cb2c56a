import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runVerdict } from '../../../../analysis/run/report/run-verdict.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record } = sampleRun({ agents: 3, durationS: 5 })
const warned = (code: string) => ({ warnings: [{ code, message: 'why', advice: null }] })
const verdict = (changes: object) => runVerdict({ ...record, ...changes })

test('stalled members make the verdict bad, and passive ones need attention', () => {
  assert.deepEqual(
    ['members-stalled', 'members-not-probing'].map((code) => verdict(warned(code)).tone),
    ['bad', 'attention'],
  )
})

test('only a verdict with exits quotes output, also if the cluster did not form', () => {
  const exits = [{ members: ['a'], code: 2, signal: null, afterS: 1, lastLines: ['panic'] }]
  assert.deepEqual(
    [{}, { exits }, { exits, ...warned('cluster-not-formed') }].map((one) => verdict(one).quote),
    [undefined, ['panic'], ['panic']],
  )
})

test('answered probes are not claimed for partly observed cycles, or in a bad run', () => {
  assert.deepEqual(
    [{}, warned('cycles-partial'), { outcome: 'failed' }].map((one) =>
      /answered/.test(verdict(one).text),
    ),
    [true, false, false],
  )
})

test('an implementation that reports no member states gets no good verdict', () => {
  const { tone, text } = verdict({ falsePositives: { suspicions: null, deaths: null } })
  assert.deepEqual([tone, /no false|no healthy/.test(text)], ['attention', false])
})
