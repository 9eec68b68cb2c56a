import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { openBareSocket } from '../../../agent/bare-rtt/bare-socket.ts'
import { openBareProber } from '../../../agent/bare-rtt/prober.ts'
import { bareEcho, FFI_MISSING } from '../../support/bare-echo.ts'

const HOST = '127.0.0.1'

describe('the baseline RTT prober', { skip: FFI_MISSING }, () => {
  test('makes as many round trips as asked for, each after the gap', async () => {
    await using echo = await bareEcho()
    const prober = openBareProber(HOST, `${HOST}:${echo.port}`, false)
    if (!prober.ok) assert.fail(prober.reason)
    const beganMs = performance.now()
    const { rttNs, lost } = prober.value.probe(2, 20)
    const tookMs = performance.now() - beganMs
    prober.value.close()
    assert.equal(rttNs.length + lost, 20)
    assert.ok(rttNs.every((ns) => Number.isSafeInteger(ns) && ns > 0))
    const answeredMs = rttNs.reduce((sum, ns) => sum + ns, 0) / 1e6
    assert.ok(tookMs >= 20 * 2 + answeredMs)
  })

  test('throws instead of waiting forever if there is no reply', () => {
    const silent = openBareSocket(HOST)
    if (!silent.ok) assert.fail(silent.reason)
    assert.throws(() => openBareProber(HOST, `${HOST}:${silent.value.port}`, false), /echo process/)
    silent.value.close()
  })
})
