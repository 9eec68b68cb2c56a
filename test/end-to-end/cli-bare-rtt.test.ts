/** `swimbench bare-rtt` as a user runs it, and the baseline RTT that a run records. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Distribution } from '../../analysis/records/run-record.ts'
import { FFI_MISSING } from '../support/bare-echo.ts'
import { cli } from '../support/cli.ts'
import { interruptAt } from '../support/interrupt-at.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { OTHER_PLATFORM } from '../support/other-platform.ts'
import { runShort, shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedHeap)

const SHORT = ['bare-rtt', '--gap', '10ms', '--duration', '500ms']

describe('swimbench bare-rtt', { skip: FFI_MISSING }, () => {
  test('prints a human-readable summary', async () => {
    const { code, stdout, stderr } = await cli([...SHORT, '--full'])
    assert.equal(code, 0, stderr)
    assert.match(stdout, /^Baseline RTT\ntwo processes, no protocol, one round trip every 10 ms$/m)
    assert.match(stdout, /^ {2}p50 +[\d.]+ [µm]s +[\d.]+ [µm]s … [\d.]+ [µm]s$/m)
  })

  test('prints JSON', async () => {
    const { code, stdout } = await cli([...SHORT, '--json'])
    assert.equal(code, 0)
    const { gapS, rtt, lost } = JSON.parse(stdout) as {
      gapS: number
      rtt: Distribution
      lost: number
    }
    assert.deepEqual([gapS, rtt.count + lost], [0.01, 50])
  })

  test('exits with 130 on Ctrl-C', async () => {
    const { code, stdout, stderr } = await cli(['bare-rtt', '--duration', '1h'], {
      onOutput: interruptAt(/Ctrl-C.*\n/),
    })
    assert.equal(code, 130)
    assert.equal(stdout, '')
    assert.match(stderr, /error: interrupted/)
  })
})

test('swimbench bare-rtt names the missing requirement when it cannot measure', async () => {
  const { code, stderr } = await cli(SHORT, { environment: { NODE_OPTIONS: OTHER_PLATFORM } })
  assert.equal(code, 1)
  assert.match(stderr, /sunos is not Linux/)
  assert.match(stderr, /Linux 5\.11 or later/)
})

test('a run records the baseline RTT before and after the measurement', {
  skip: FFI_MISSING,
}, async () => {
  await using base = await temporaryFolder()
  const { bareRtt, outcome } = await runShort(shortRun(base.path, { bareRtt: true }))
  assert.equal(outcome, 'complete')
  assert.equal(bareRtt?.gapS, 0.05)
  assert.ok(bareRtt.before?.p50 && bareRtt.after?.p50)
})
