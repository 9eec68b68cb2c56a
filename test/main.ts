/**
 * Runs one part of the tests: `node test/main.ts unit|process|end-to-end`. Its files share a few processes side by
 * side: in a process of its own, most would take longer to load than to run.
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
const END_TO_END = globSync(['test/end-to-end/**/*.test.ts', 'test/compatibility/built.test.ts'])

/** What computes gets as many processes as a small machine has cores; what waits for others, one more. */
const PARTS: Record<string, { files: string[]; processes: number }> = {
  unit: { files: UNIT, processes: 2 },
  process: {
    files: globSync('test/**/*.test.ts', { exclude: [...UNIT, ...END_TO_END] }),
    processes: 3,
  },
  'end-to-end': { files: END_TO_END, processes: 3 },
}

/** Several times what the longest takes. One that waits for ever fails like this, and the others still run. */
const TEST_MS_MAX = 300_000

const part = PARTS[process.argv[2] ?? '']
if (part === undefined) throw new Error(`say which part: ${Object.keys(PARTS).join(', ')}`)
const { processes } = part
// Simulations take longest, and of others long files: like this, all processes end at about the same time.
const weigh = (file: string) => statSync(file).size + (file.includes('simulation/') ? 2 ** 30 : 0)
const files = part.files.sort((one, other) => weigh(other) - weigh(one))

const env = { NODE_COMPILE_CACHE: resolve('node_modules/.cache/compiled'), ...process.env }
const running = Array.from({ length: processes }, (_, index) =>
  once(
    spawn(
      process.execPath,
      [
        // Collecting garbage takes a tenth of the time otherwise.
        '--max-semi-space-size=64',
        '--import=./test/support/stay-alive.ts',
        '--import=./test/support/seed-properties.ts',
        '--test',
        '--test-isolation=none',
        `--test-timeout=${TEST_MS_MAX}`,
        ...files.filter((_, place) => place % processes === index),
      ],
      { stdio: 'inherit', env },
    ),
    'exit',
  ),
)
// They hear Ctrl-C themselves, and end in order.
process.on('SIGINT', () => {})
for (const [exitCode] of await Promise.all(running)) if (exitCode !== 0) process.exitCode = 1
