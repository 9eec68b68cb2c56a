/** The thresholds of `swimbench run`, on real runs. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { emptyCharts, untunedHeap, useMocks } from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const FAST_RUN = [
  ...['--probe-interval', '50ms', '--base-port', '0', '--warmup', '0'],
  ...['--no-bare-rtt', '--no-spans'],
]

describe('thresholds of swimbench run', () => {
  test('end the run with 99 when one is missed, and are stored in its record', async () => {
    await using folder = await temporaryFolder()
    const config = join(folder.path, 'swimbench.json')
    // A tenth of a second has enough probes, so only a stall for all of the run could leave too few.
    const content = { options: { duration: '3s', nodes: 3 }, thresholds: ['rtt.p50<10s'] }
    await writeFile(config, JSON.stringify(content))
    const run = (...args: string[]) =>
      cliInProcess([
        'run',
        '--config',
        config,
        ...FAST_RUN,
        '--out',
        folder.path,
        '--quiet',
        ...args,
      ])
    const met = await run('--json')
    assert.equal(met.code, 0, met.stderr)
    const { thresholds } = JSON.parse(met.stdout) as { thresholds: { isMet: boolean }[] }
    assert.deepEqual(
      thresholds.map(({ isMet }) => isMet),
      [true],
    )
    const missed = await run('--threshold', 'rtt.p50<1ns')
    assert.equal(missed.code, 99)
    assert.match(missed.stdout, /^ {2}rtt\.p50<10s .* ✓ met /m)
    assert.match(missed.stdout, /^ {2}rtt\.p50<1ns .* ✗ missed /m)
    const hopeless = await run('--threshold', 'rtt.p99.9<1s')
    assert.equal(hopeless.code, 2)
    assert.match(hopeless.stderr, /it needs 3,688 samples,[\s\S]*Use --duration \d/)
    const wrong = await run('--threshold', 'rtt.p99<1')
    assert.equal(wrong.code, 2)
    assert.match(wrong.stderr, /1 has no unit for rtt\.p99/)
  })
})
