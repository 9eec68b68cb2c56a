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
import { quietPorts } from '../support/quiet-ports.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

describe('the baseline RTT program in C', { skip: C_COMPILER_MISSING }, () => {
  test('makes the requested number of round trips', async () => {
    await using folder = await temporaryFolder()
    const program = await compileCProgram(folder.path)
    const startMs = performance.now()
    const rttS = await probeInC(program, 1, 20)
    const tookS = (performance.now() - startMs) / 1000
    assert.equal(rttS.length, 20)
    assert.ok(rttS.every((seconds) => seconds > 0))
    assert.ok(rttS.reduce((sum, seconds) => sum + seconds) < tookS)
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
    // A port of the kernel's choice could be the one that the echo server has given up.
    const target = { port, from: await quietPorts(), datagram }
    // It is long enough for the echo server to get a CPU on a busy machine.
    const heard = await floodFromC(program, target, { ...load, durationS: 3 })
    assert.ok(heard.answered > 0 && heard.answeredPerSecond > 0)
    echo.stdin?.end()
    await echo.exited
    const unheard = await floodFromC(program, target, load)
    assert.equal(unheard.answered, 0)
  })
})
