/** Checks the C program that provides the baseline RTT for the fast-path benchmark. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  compileCProgram,
  floodFromC,
  probeInC,
  skippedInC,
  startCEcho,
} from '../benchmarks/rtt/c-program.ts'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

describe('the baseline RTT program in C', { skip: C_COMPILER_MISSING }, () => {
  test('makes the requested number of round trips', async () => {
    await using folder = await temporaryFolder()
    const program = await compileCProgram(folder.path)
    const rttS = await probeInC(program, 1, 20)
    assert.equal(rttS.length, 20)
    assert.ok(rttS.every((seconds) => seconds > 0 && seconds < 1))
  })

  test('counts the wake-ups that it misses', async () => {
    await using folder = await temporaryFolder()
    const program = await compileCProgram(folder.path)
    const skipped = await skippedInC(program, { gapMs: 1, count: 50, isRealtime: false })
    assert.ok(Number.isInteger(skipped) && skipped >= 0)
    // No process can wake up a million times a second.
    const everything = await skippedInC(program, { gapMs: 0.001, count: 20_000, isRealtime: false })
    assert.ok(everything > 0)
  })

  test('counts the answers to a flood, and none once the echo server has exited', async () => {
    await using folder = await temporaryFolder()
    const program = await compileCProgram(folder.path)
    const { echo, port } = await startCEcho(program)
    await using _ = echo
    const datagram = Uint8Array.from({ length: 15 }, (_, index) => index)
    const load = { window: 16, durationS: 0.2 }
    const target = { port, from: 0, datagram }
    const { answered, answeredPerSecond } = await floodFromC(program, target, load)
    assert.ok(answered > 0 && answeredPerSecond > 0)
    echo.stdin?.end()
    await echo.exited
    const unheard = await floodFromC(program, target, load)
    assert.equal(unheard.answered, 0)
  })
})
