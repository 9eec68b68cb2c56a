/** The order of a comparison's steps, and what an interruption keeps. */
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { compare } from '../../../harness/library/api.ts'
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

test('an interruption during the first window keeps what was timed, and ends within five seconds', async () => {
  await using out = await temporaryFolder()
  const stop = new AbortController()
  let stoppedAtMs = 0
  const onProgress = ({ text = '' }) => {
    if (!text.includes('blocks of two')) return
    setTimeout(() => {
      stoppedAtMs = performance.now()
      stop.abort()
    }, 12_000)
  }
  const options = { ...SIDES, out: out.path, signal: stop.signal, onProgress }
  const tookMs = await play({}, async () => {
    await compare(options).catch(() => {})
    return performance.now() - stoppedAtMs
  })
  assert.ok(stoppedAtMs > 0 && tookMs < 5000, String(tookMs))
  assert.ok(storedBlocks(out.path) >= 4)
})
