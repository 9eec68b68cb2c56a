/**
 * Runs one part of the tests: `node test/main.ts PART`. Files run in batches that share a process,
 * because most take longer to load than to run. Each worker takes the next batch when it is free.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, statSync } from 'node:fs'
import { resolve } from 'node:path'

const UNIT = globSync([
  'test/architecture.test.ts',
  'test/compatibility/surface.test.ts',
  'test/{analysis,simulation}/**/*.test.ts',
  'test/agent/{process,protocol,wire}/**/*.test.ts',
  'test/harness/cli/{flags,interactive,terminal}/**/*.test.ts',
  'test/harness/network/conditions/**/*.test.ts',
  // Processes that other files have started would end its waits with a signal when they end.
  'test/agent/transport/linux/epoll.test.ts',
])
/** Runs thirty clusters at once, which would starve other tests of CPU and be starved by them. */
const CONFORMANCE = ['test/end-to-end/check-planted-bugs.test.ts']
const END_TO_END = globSync(['test/end-to-end/**/*.test.ts', 'test/compatibility/built.test.ts'], {
  exclude: CONFORMANCE,
})

type Part = { files: string[]; workers: number; batches: number }

/** CPU-bound tests get a worker for each core of a small machine; tests that mostly wait get one more. */
const PARTS: Record<string, Part> = {
  unit: { files: UNIT, workers: 2, batches: 2 },
  process: {
    files: globSync('test/**/*.test.ts', { exclude: [...UNIT, ...END_TO_END, ...CONFORMANCE] }),
    workers: 3,
    batches: 9,
  },
  'end-to-end': { files: END_TO_END, workers: 3, batches: END_TO_END.length },
  conformance: { files: CONFORMANCE, workers: 1, batches: 1 },
}

/** Several times the longest test. A test that hangs fails, and the others still run. */
const TEST_MS_MAX = 300_000
/** Slow files start first, so that the workers finish together. For the others, size stands in for duration. */
const SLOW = /simulation\/|cli-installed|end-to-end\/hosts|compatibility\/built/

const part = PARTS[process.argv[2] ?? '']
if (part === undefined) throw new Error(`say which part: ${Object.keys(PARTS).join(', ')}`)
const weigh = (file: string) => statSync(file).size + (SLOW.test(file) ? 2 ** 30 : 0)
const files = part.files.sort((one, other) => weigh(other) - weigh(one))
const queue = Array.from({ length: part.batches }, (_, index) =>
  files.filter((_, place) => place % part.batches === index),
)
const env = { NODE_COMPILE_CACHE: resolve('node_modules/.cache/compiled'), ...process.env }
const NODE_FLAGS = [
  // Collecting garbage takes a tenth of the time otherwise.
  '--max-semi-space-size=64',
  '--import=./test/support/stay-alive.ts',
  '--import=./test/support/seed-properties.ts',
  '--test',
  '--test-isolation=none',
  `--test-timeout=${TEST_MS_MAX}`,
]

let failedBatches = 0
async function work(): Promise<void> {
  for (let batch = queue.shift(); batch !== undefined; batch = queue.shift()) {
    const child = spawn(process.execPath, [...NODE_FLAGS, 'test/support/load-batch.ts'], {
      stdio: 'inherit',
      env: { ...env, TEST_BATCH: JSON.stringify(batch) },
    })
    const [exitCode] = await once(child, 'exit')
    if (exitCode !== 0) failedBatches += 1
  }
}

// Running batches receive Ctrl-C themselves and clean up. Those not yet started count as failed.
process.on('SIGINT', () => {
  failedBatches += queue.splice(0).length
})
await Promise.all(Array.from({ length: part.workers }, work))
console.log(`${part.batches - failedBatches} of ${part.batches} batches passed`)
if (failedBatches > 0) process.exitCode = 1
