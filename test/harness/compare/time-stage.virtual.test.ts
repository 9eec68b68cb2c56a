/** The order of a comparison's steps, and what an interruption keeps. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { performCompare } from '../../../harness/compare/perform-compare.ts'
import { compare } from '../../../harness/library/api.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { ADAPTER, play } from '../../support/virtual-machine/scenes.ts'

const SIDES = { base: ADAPTER, candidate: { ...ADAPTER, name: 'other' } }

function storedBlocks(out: string): number {
  const results = join(out, 'results')
  const [id] = readdirSync(results).filter((name) => name.includes('compare'))
  return JSON.parse(readFileSync(join(results, id, 'blocks.json'), 'utf8')).blocks.length
}

test('the timings are stored and their answer is said before anything is traced', async () => {
  await using out = await temporaryFolder()
  const said = []
  const onProgress = ({ text = '' }) => {
    if (text.includes('--no-explain skips')) said.push({ text, blocks: storedBlocks(out.path) })
  }
  const { metrics } = await play({}, () => compare({ ...SIDES, out: out.path, onProgress }))
  assert.equal(said.length, 1)
  assert.match(said[0].text, /^No regression: RTT p50 .*\. Checking system calls/)
  assert.equal(said[0].blocks, metrics[0].blocks.length)
})

test('an interruption of the tracing keeps the timings, and gets no pass', async () => {
  await using out = await temporaryFolder()
  const stop = new AbortController()
  const onProgress = ({ text = '' }) => {
    if (text.includes('--no-explain skips')) stop.abort()
  }
  const options = { ...SIDES, out: out.path, onProgress, signal: stop.signal }
  const { decision, metrics, isTraced } = await play({}, () => compare(options))
  assert.deepEqual(
    [decision.mark, decision.sentence, metrics[0].blocks.length, isTraced],
    ['attention', 'the tracing was stopped before it had read both sides', 8, undefined],
  )
})

test('an interruption during the first window keeps what was timed, and ends within five seconds', async () => {
  await using out = await temporaryFolder()
  const stop = new AbortController()
  let stoppedAtMs = 0
  let isTiming = false
  const interrupt = () => {
    stoppedAtMs = performance.now()
    stop.abort()
  }
  const busy = (text) => {
    if (isTiming || !/^Timing \d+ members/.test(text)) return
    isTiming = true
    setTimeout(interrupt, 4000)
  }
  const context = { signal: stop.signal, observer: { ...mockContext().observer, busy } }
  const session = { signal: stop.signal, experimentContext: async () => context }
  const member = `sh --bind {address} --join {seed} --config '${JSON.stringify(PRESETS.lan)}'`
  const sides = ['a', 'b'].map((side) => `${member} --side ${side}`)
  const tookMs = await play({}, async () => {
    await performCompare(sides, { out: out.path }, session)
    return performance.now() - stoppedAtMs
  })
  assert.ok(stoppedAtMs > 0 && tookMs < 5000, String(tookMs))
  assert.ok(storedBlocks(out.path) >= 4)
})
