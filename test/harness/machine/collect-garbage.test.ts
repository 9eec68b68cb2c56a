import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { test } from 'node:test'

/** A program that creates much garbage and then forces a collection. */
const WASTEFUL = `
import { collectGarbage } from '${new URL('../../../harness/machine/collect-garbage.ts', import.meta.url)}'
let much = Array.from({ length: 1e6 }, (_, index) => ({ index }))
collectGarbage()
much = undefined
process.stdin.once('data', () => {
  collectGarbage()
  process.exit(0)
})
setTimeout(() => process.exit(1), 300_000)`

test('garbage can be collected while V8 is doing so by itself', async () => {
  const args = ['--trace-memory-reducer', '--input-type=module', '-e', WASTEFUL]
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  let told = ''
  child.stdout.on('data', (chunk) => {
    told += chunk
    // V8's memory reducer collects twice, so it is still active after its first collection.
    if (told.includes('finished GC #1') && child.stdin.writable) child.stdin.end('now\n')
  })
  const [code, signal] = await once(child, 'exit')
  assert.match(told, /finished GC #1/)
  assert.deepEqual([code, signal], [0, null])
})
