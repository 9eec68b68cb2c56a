import assert from 'node:assert/strict'
import { test } from 'node:test'
import { attempt } from '../../../../harness/compare/blocks/attempt.ts'
import type { Spectator } from '../../../../harness/run/live/spectator.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** Interrupts a run as soon as the live page sees its cluster. */
async function interruptedRun(finished: AbortSignal | undefined) {
  await using base = await temporaryFolder()
  const interruption = new AbortController()
  let members = 0
  const spectator: Spectator = {
    finished,
    enter(source) {
      members = source.look().members.length
      setImmediate(() => interruption.abort())
    },
  }
  const options = shortRun(base.path, { nodes: 2, durationMs: 10_000, signal: interruption.signal })
  const result = await attempt(options, { progress() {}, note() {}, spectator })
  return { members, isComplete: typeof result !== 'string' }
}

test('a run of a comparison appears on the live page, and does not count after Ctrl-C', async () => {
  assert.deepEqual(await interruptedRun(undefined), { members: 2, isComplete: false })
})

test('Ctrl-C completes an interactive run', async () => {
  assert.deepEqual(await interruptedRun(new AbortController().signal), {
    members: 2,
    isComplete: true,
  })
})
