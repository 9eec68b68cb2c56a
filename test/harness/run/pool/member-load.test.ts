import assert from 'node:assert/strict'
import { describe, it, test } from 'node:test'
import { delayLimits, judgeCpuDelay } from '../../../../analysis/metrics/cpu-shortage.ts'
import { DelayLog, runQueueDelay } from '../../../../harness/run/pool/member-load.ts'

const LAN = delayLimits({ probeTimeoutS: 0.5, suspicionS: 4 })
const FAST = delayLimits({ probeTimeoutS: 0.02, suspicionS: 0.6 })

type Second = readonly [usedMs: number, waitedMs: number, slices: number]

function isShort(limits: typeof LAN, ...seconds: Second[]): boolean {
  const log = new DelayLog()
  const thread = ([usedMs, waitedMs, slices]: Second) =>
    new Map([
      [1, { usedNs: 1e9 + usedMs * 1e6, waitedNs: 9e9 + waitedMs * 1e6, slices: 7 + slices }],
    ])
  for (const second of seconds)
    log.add(runQueueDelay(thread([0, 0, 0]), thread(second)) ?? assert.fail())
  return judgeCpuDelay(log.delays, limits).isShort
}

describe('CPU shortage', () => {
  const quiet: Second = [1, 2, 20]

  it('derives its limits from the timeouts', () => {
    assert.deepEqual(LAN, { peakS: 0.5, typicalS: 0.25, harnessPeakS: 1 })
    assert.deepEqual(FAST, { peakS: 0.3, typicalS: 0.01 })
  })

  it('is not found in a paused thread, or a busy one that shares its core', () => {
    assert.equal(isShort(LAN, [0, 0, 0]), false)
    assert.equal(isShort(LAN, [400, 600, 130]), false)
  })

  it('allows the harness a longer stall than the switch', () => {
    const stalls = [
      ['switch', 0.7],
      ['harness', 0.7],
      ['harness', 1.1],
    ] as const
    const judged = stalls.map(
      ([source, peakS]) => judgeCpuDelay([{ source, peakS, typicalS: 0 }], LAN).isShort,
    )
    assert.deepEqual(judged, [true, false, true])
  })

  it('is found in a single long stall', () => {
    assert.equal(isShort(LAN, quiet, [1, 700, 5], quiet), true)
  })

  it('is found in short waits only if they persist and the timeouts are short', () => {
    const slow: Second = [1, 200, 10]
    assert.equal(isShort(FAST, quiet, slow, slow), true)
    assert.equal(isShort(FAST, quiet, quiet, slow), false)
    assert.equal(isShort(LAN, slow, slow, slow), false)
  })
})

test('a thread that spins with a fifth of a core has no peak in a serial run, but an idle one that stalls has', () => {
  const before = new Map([[1, { usedNs: 0, waitedNs: 0, slices: 0 }]])
  const peakS = (usedNs: number, slices: number) =>
    runQueueDelay(before, new Map([[1, { usedNs, waitedNs: 8e8, slices }]]), 10)?.peakS.toFixed(2)
  assert.deepEqual([peakS(2e8, 300), peakS(5e6, 20)], ['0.00', '0.75'])
})
