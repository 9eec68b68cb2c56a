/**
 * Kills commands with SIGKILL at random moments. No process that they started may remain, and a process that they were
 * tracing must keep running. For a longer test: `KILLS=100 SEED=7 node --test test/end-to-end/hard-kills.test.ts`.
 */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { seededRandom } from '../../agent/runtime/random.ts'
import { findProgram, startCommand } from '../../harness/machine/command.ts'
import { isRunnable } from '../../harness/machine/process-info.ts'
import { startChatting } from '../support/chatting-process.ts'
import { ENTRY } from '../support/cli.ts'
import { processesWith } from '../support/processes-with.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const KILLS = Number(process.env['KILLS'] ?? 6)
const SEED = Number(process.env['SEED'] ?? 1)
/** On an idle machine, every command has started its work by this time, and some have finished. */
const LIFE_MS_MAX = 5000
/**
 * The guarantee is two seconds. Only polls that find every remaining process asleep count towards it, so neither their wait
 * for a CPU nor a stall of this test does.
 */
const ASLEEP_MS_MAX = 2000
const POLL_MS = 20
/** Ends the wait for a process that never sleeps. */
const HANG_MS = 15_000

const RUN = ['run', '-n', '3', '--preset', 'local', '--base-port', '0', '--warmup', '200ms']
const TOOLS = ['strace', 'perf', 'bpftrace'].filter((tool) => findProgram(tool) !== undefined)

/** `watched` is the pid of a process that swimbench did not start. */
function commands(watched: number): readonly (readonly string[])[] {
  const pid = ['--pid', String(watched), '--duration', '2s']
  return [
    [...RUN, '--duration', '1s'],
    [...RUN, '--duration', '2s', '--scenario', 'crash', '--no-bare-rtt'],
    [...RUN, '--duration', '2s', '--scenario', 'partition', '--no-bare-rtt'],
    ['cluster', '-n', '3', '--base-port', '0'],
    ['flamegraph', ...pid],
    ['flamegraph', '--backend', '0x', '--duration', '2s'],
    ['perf-stat', ...pid],
    ...TOOLS.flatMap((tool) => [
      ['trace-syscalls', '--tool', tool, ...pid],
      ['trace-syscalls', '--tool', tool, '--duration', '2s'],
    ]),
  ]
}

test(`${KILLS} hard kills leave no process running or stopped`, async (t) => {
  t.diagnostic(`SEED=${SEED}`)
  const random = seededRandom(SEED, 0)
  await using folder = await temporaryFolder()
  const { process: watched, chat } = await startChatting()
  await using _ = watched
  let slowestMs = 0
  let interrupted = 0
  for (let kill = 1; kill <= KILLS; kill++) {
    const all = commands(watched.pid)
    const args = all[Math.floor(random() * all.length)] ?? []
    const lifeMs = Math.round(random() * LIFE_MS_MAX)
    const what = `kill ${kill} with SEED=${SEED}: ${args.join(' ')}, after ${lifeMs} ms`
    const mark = `HARD_KILL=${randomUUID()}`
    const [name = '', value = ''] = mark.split('=')
    const harness = await startCommand(process.execPath, [ENTRY, ...args], {
      cwd: folder.path,
      stdin: 'pipe',
      environment: { [name]: value },
    })
    harness.stdout.resume()
    // Only `cluster` reads this input. It pauses an agent, which then cannot exit by itself.
    harness.stdin?.write('pause 1\nwait 1h\n')
    await sleep(lifeMs)
    // On a busy machine a command may still be loading, so every second kill waits until it has started a process.
    while (kill % 2 === 0 && !harness.exit && processesWith(mark).size < 2) await sleep(POLL_MS)
    if (harness.signal('SIGKILL')) interrupted += 1
    const killedAtMs = performance.now()
    const isOver = () => processesWith(mark).size === 0 && isFree(watched.pid)
    let asleepMs = 0
    while (!isOver() && asleepMs < ASLEEP_MS_MAX && performance.now() - killedAtMs < HANG_MS) {
      if (![...processesWith(mark).keys(), tracerOf(watched.pid)].some(isRunnable))
        asleepMs += POLL_MS
      await sleep(POLL_MS)
    }
    assert.deepEqual([...processesWith(mark)], [], what)
    assert.ok(isFree(watched.pid), `${what}: whom it watched is stopped, or still traced`)
    await chat(2)
    slowestMs = Math.max(slowestMs, performance.now() - killedAtMs)
  }
  t.diagnostic(
    `${interrupted} were at work; the last process was gone after ${slowestMs.toFixed(0)} ms`,
  )
  assert.ok(interrupted > 0)
})

/** 0 if there is none. */
function tracerOf(pid: number): number {
  return Number(/^TracerPid:\s+(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1])
}

function isFree(pid: number): boolean {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return tracerOf(pid) === 0 && !/^State:\s+[Tt]/m.test(status)
}
