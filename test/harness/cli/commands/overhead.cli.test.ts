/** `swimbench overhead` with runs from the mock executor. */
import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import type { Overhead } from '../../../../analysis/overhead/overhead-document.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { mockContext, withRtt } from '../../../support/mock-executor.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const FAST = ['--nodes', '2', '--duration', '500ms', '--warmup', '0', '--probe-interval', '50ms']
const ARGS = ['overhead', ...FAST, '--leave', '100ms', '--arm', 'spans-on']
const { executor } = mockContext(() => withRtt(100e-6))
const cache = await temporaryFolder()
const environment = { XDG_CACHE_HOME: cache.path }
after(() => cache[Symbol.asyncDispose]())

describe('swimbench overhead', () => {
  test('reports the cost of spans, with progress on stderr', async () => {
    const { code, stdout, stderr } = await cliInProcess(
      [...ARGS, '--rounds', '1', '--seed', '5', '--full'],
      { executor },
    )
    assert.equal(code, 0, stderr)
    assert.match(
      stdout,
      /^Instrumentation overhead\n2 agents · a probe every 50 ms · 1 round of 500 ms/,
    )
    assert.match(stdout, /^RTT p50\n +typical +× spans off/m)
    assert.match(stdout, /^ {2}spans on +[\d.]+ [µm]s +[\d.]+ +too few runs$/m)
    assert.match(stdout, /at\s+least\s+3/)
    assert.match(stderr, /^2 runs, about \d+(?:\.\d+)? s; seed 5\n/)
    assert.match(stderr, /^round 1 of 1, spans \w+: RTT p50 [\d.]+ [µm]s; about .* left$/m)
    assert.doesNotMatch(stderr, /measuring/)
  })

  test('prints the finished runs and exits with 130 when interrupted', async () => {
    let isTold = false
    const { code, stdout, stderr } = await cliInProcess([...ARGS, '--rounds', '500', '--json'], {
      executor,
      environment,
      onOutput: ({ stderr: soFar }, kill) => {
        if (isTold || !/^round 1 of 500/m.test(soFar)) return
        isTold = true
        kill('SIGINT')
      },
    })
    assert.equal(code, 130, stderr)
    const { outcome, rounds, arms } = JSON.parse(stdout) as Overhead
    assert.deepEqual([outcome, rounds], ['interrupted', 500])
    assert.equal(arms.flatMap(({ runs }) => runs).length, 1)
  })

  test('refuses unknown values', async () => {
    const { code, stderr } = await cliInProcess(['overhead', '--arm', 'gdb'])
    assert.equal(code, 2)
    assert.match(stderr, /--arm does not accept "gdb"/)
  })
})
