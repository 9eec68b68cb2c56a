import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { type RunningCommand, runCommand, startCommand } from '../../../harness/machine/command.ts'
import { ToolUnavailableError } from '../../../harness/machine/errors.ts'

function node(script: string): [string, string[]] {
  return [process.execPath, ['-e', script]]
}

/** A zombie, which has exited but has not been waited for, counts as gone. */
function isAlive(pid: number): boolean {
  if (!existsSync(`/proc/${pid}/stat`)) return false
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  return !/\) [ZX] /.test(stat)
}

/** Only Linux exposes the environment that a process started with. */
const NO_GUARD = process.platform !== 'linux'

describe('runCommand', () => {
  test('returns stdout, stderr and the exit code, even for a program that fails', async () => {
    const result = await runCommand(
      ...node('process.stdout.write("out"); process.stderr.write("err"); process.exitCode = 3'),
    )
    assert.equal(result.stdout, 'out')
    assert.equal(result.stderr, 'err')
    assert.equal(result.exit.code, 3)
    assert.equal(result.cutShort, false)
  })

  test('passes arguments on as they are: there is no shell', async () => {
    const { stdout } = await runCommand(process.execPath, [
      '-p',
      'process.argv[1]',
      '$(echo a) "b" ; c',
    ])
    assert.equal(stdout, '$(echo a) "b" ; c\n')
  })

  test('stops a program that takes too long', async () => {
    const result = await runCommand(...node('setInterval(() => {}, 1000)'), { timeoutMs: 200 })
    assert.equal(result.cutShort, true)
    assert.equal(result.exit.signal, 'SIGTERM')
  })

  test('stops a program that writes too much, and keeps what was allowed', async () => {
    const result = await runCommand(
      ...node('for (;;) require("fs").writeSync(1, "x".repeat(4096))'),
      { outputBytesMax: 100_000 },
    )
    assert.equal(result.cutShort, true)
    assert.ok(result.stdout.length <= 100_000)
    assert.match(result.stdout, /^x+$/)
  })

  test('a missing program is an error with installation advice', async () => {
    await assert.rejects(
      runCommand('no-such-program', [], { install: 'apt-get install it' }),
      (error) =>
        error instanceof ToolUnavailableError &&
        error.message === 'no-such-program is not installed' &&
        error.suggestion === 'apt-get install it',
    )
  })

  test('a file that may not be run is not available either', async () => {
    await assert.rejects(runCommand('/etc/passwd', []), ToolUnavailableError)
  })
})

describe('a running command', () => {
  test('yields its stdout as whole lines, however it was chunked', async () => {
    const script = `
      const bytes = Buffer.from('first ü\\nsecond\\n\\nlast without end')
      let at = 0
      const timer = setInterval(() => {
        if (at === bytes.length) return clearInterval(timer)
        require('fs').writeSync(1, bytes.subarray(at, ++at))
      }, 1)`
    const running = await startCommand(...node(script))
    const lines: string[] = []
    for await (const line of running.lines()) lines.push(line)
    assert.deepEqual(lines, ['first ü', 'second', '', 'last without end'])
  })

  test('that ignores SIGTERM is killed when its time is over', async () => {
    const running = await startCommand(
      ...node('process.on("SIGTERM", () => {}); console.log("up"); setInterval(() => {}, 1000)'),
    )
    await running.lines().next()
    const exit = await running.stop(100)
    assert.equal(exit.signal, 'SIGKILL')
    assert.equal(isAlive(running.pid), false)
  })

  test('is gone when the block that uses it is left', async () => {
    let pid = 0
    {
      await using running = await startCommand(...node('setInterval(() => {}, 1000)'))
      pid = running.pid
      assert.equal(isAlive(pid), true)
    }
    assert.equal(isAlive(pid), false)
  })

  test('keeps the end of what it wrote to stderr, not all of it', async () => {
    const running = await startCommand(
      ...node('process.stderr.write("a".repeat(800000) + "the end")'),
    )
    running.stdout.resume()
    await running.exited
    while (!running.stderrTail.endsWith('the end')) await sleep(5)
    assert.ok(running.stderrTail.length <= 64 * 1024)
  })

  test('reports when and how it ended', async () => {
    const beforeNs = Number(process.hrtime.bigint())
    const running = await startCommand(...node('process.kill(process.pid, "SIGKILL")'))
    const exit = await running.exited
    assert.equal(exit.signal, 'SIGKILL')
    assert.equal(exit.code, undefined)
    assert.ok(beforeNs < exit.atNs && exit.atNs <= Number(process.hrtime.bigint()))
    assert.equal(running.signal('SIGTERM'), false)
  })
})

describe('when a process that started others ends', { skip: NO_GUARD }, () => {
  /** A process that starts a shell with its own child, stops both, prints their pids, and then runs `then`. */
  async function starter(then: string, options = {}): Promise<[RunningCommand, number[]]> {
    const module = new URL('../../../harness/machine/command.ts', import.meta.url).href
    const script = `
      import { startCommand } from ${JSON.stringify(module)}
      const args = ['-c', 'sleep 60 & echo $$ $!; wait']
      const child = await startCommand('sh', args, ${JSON.stringify(options)})
      const { value } = await child.lines().next()
      for (const pid of value.split(' ')) process.kill(Number(pid), 'SIGSTOP')
      console.log(value)
      ${then}`
    const running = await startCommand(process.execPath, ['--input-type=module', '-e', script])
    const { value = '' } = await running.lines().next()
    return [running, String(value).split(' ').map(Number)]
  }

  async function areGone(pids: readonly number[]): Promise<boolean> {
    const deadline = performance.now() + 20_000
    while (pids.some(isAlive) && performance.now() < deadline) await sleep(10)
    return !pids.some(isAlive)
  }

  test('by SIGKILL, its descendants end too, even if they are stopped', async () => {
    const [running, pids] = await starter('setInterval(() => {}, 1000)', { bound: true })
    assert.equal(pids.every(isAlive), true)
    running.signal('SIGKILL')
    assert.equal(await areGone(pids), true)
  })

  test('without waiting for them, they end as well', async () => {
    const [, pids] = await starter('process.exit()')
    assert.equal(await areGone(pids), true)
  })

  test('only those marked to outlive it keep running', async () => {
    const [running, pids] = await starter('process.exit()', { outlives: true })
    try {
      await running.exited
      await sleep(1000)
      assert.equal(pids.every(isAlive), true)
    } finally {
      for (const pid of pids) process.kill(pid, 'SIGKILL')
    }
  })
})

test('input for a program that does not read it is dropped instead of filling memory', async () => {
  await using running = await startCommand('sleep', ['60'], { stdin: 'pipe' })
  const mebibyte = 'x'.repeat(2 ** 20)
  const taken = Array.from({ length: 20 }, () => running.write(mebibyte)).filter(Boolean).length
  assert.ok(taken >= 4 && taken <= 6, `${taken} MiB were taken`)
})
