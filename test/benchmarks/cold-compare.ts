/**
 * The time from the start of `compare HEAD~1` in a clone of this repository until its first block begins, with an empty
 * build cache, beside another built checkout: `node test/benchmarks/cold-compare.ts OTHER_CHECKOUT [ROUNDS]`.
 */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { median } from 'simple-statistics'
import { temporaryFolder } from '../support/temporary-folder.ts'

const [other, rounds = '3'] = process.argv.slice(2)
if (other === undefined) throw new Error('usage: cold-compare.ts OTHER_CHECKOUT [ROUNDS]')
const root = resolve(import.meta.dirname, '../..')
const PLAN = /blocks? of two/

async function secondsToFirstBlock(checkout: string): Promise<number> {
  await using folder = await temporaryFolder()
  const cwd = join(folder.path, 'clone')
  execFileSync('git', ['clone', '--quiet', root, cwd])
  const startMs = performance.now()
  const cli = resolve(checkout, 'dist/harness/cli/main.js')
  const compare = spawn(process.execPath, [cli, 'compare', 'HEAD~1'], {
    cwd,
    env: { ...process.env, XDG_CACHE_HOME: join(folder.path, 'cache') },
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  const exited = once(compare, 'exit')
  let seconds: number | undefined
  for await (const line of createInterface(compare.stderr)) {
    if (seconds !== undefined) continue
    const elapsed = (performance.now() - startMs) / 1000
    console.error(`${elapsed.toFixed(1).padStart(6)} s  ${line.slice(0, 100)}`)
    if (!PLAN.test(line)) continue
    seconds = elapsed
    compare.kill('SIGINT')
  }
  await exited
  if (seconds === undefined) throw new Error(`${checkout} ended before its first block`)
  return seconds
}

const results: { here: number; there: number }[] = []
for (let round = 0; round < Number(rounds); round++) {
  results.push(
    round % 2 === 0
      ? { there: await secondsToFirstBlock(other), here: await secondsToFirstBlock(root) }
      : { here: await secondsToFirstBlock(root), there: await secondsToFirstBlock(other) },
  )
}
console.table([
  {
    metric: 'compare HEAD~1, cold, seconds until the first block',
    here: median(results.map(({ here }) => here)).toFixed(1),
    other: median(results.map(({ there }) => there)).toFixed(1),
    ratio: median(results.map(({ here, there }) => here / there)).toFixed(2),
  },
])
