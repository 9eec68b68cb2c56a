import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { Parser } from '@oclif/core'
import { bisectOptions, bisectRequestFrom } from '../../../../harness/bisect/perform-bisect.ts'
import Bisect from '../../../../harness/cli/commands/bisect.ts'
import { inputOf } from '../../../../harness/cli/flags/option-flags.ts'

async function requestOf(...argv: readonly string[]) {
  const { flags } = await Parser.parse([...argv], { flags: Bisect.flags })
  return bisectRequestFrom(inputOf(bisectOptions, flags))
}

describe('the flags of bisect', () => {
  test('ask for the median round trip, 5 %, and 24 blocks at most by default', async () => {
    const { metric, margin, blocks, resumeFrom } = await requestOf()
    assert.deepEqual([metric.id, margin, blocks], ['rtt.p50', 0.05, 24])
    assert.equal(resumeFrom, undefined)
  })

  test('take another metric and margin', async () => {
    const { metric, margin } = await requestOf('--metric', 'rtt.p99', '--margin', '12.5%')
    assert.deepEqual([metric.id, margin], ['rtt.p99', 0.125])
    assert.equal((await requestOf('--metric=bareRtt.p50')).metric.id, 'bareRtt.p50')
  })

  test('refuse an unknown metric, and too few blocks for a verdict', async () => {
    await assert.rejects(requestOf('--metric', 'rtt.p42'), /rtt\.p42/)
    await assert.rejects(requestOf('--blocks', '5'), /6/)
    await assert.rejects(requestOf('--margin', '0'), /5% or 0\.05/)
  })
})
