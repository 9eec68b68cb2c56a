/** V8's profiler in running processes: its samples, and that it leaves nothing behind. */
import assert from 'node:assert/strict'
import fs, { readFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Watch } from '../../../../harness/capture/record-capture.ts'
import { openTarget } from '../../../../harness/capture/target/target.ts'
import { withHiddenInspector } from '../../../../harness/cluster/processes/tool-launch.ts'
import { type RunningCommand, startCommand } from '../../../../harness/machine/command.ts'
import { maskLog } from '../../../../harness/machine/credentials.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { noteInspectorIds } from '../../../../harness/machine/inspector-ids.ts'
import { boundSockets, heldBy } from '../../../../harness/machine/port-owner.ts'
import { takePorts } from '../../../../harness/machine/ports.ts'
import { readThreads } from '../../../../harness/machine/process-info.ts'
import type { Profiled } from '../../../../harness/profiles/backend.ts'
import { BACKENDS, chooseProfiler } from '../../../../harness/profiles/backends.ts'
import { inspector } from '../../../../harness/profiles/inspector/inspector.ts'
import { NoInspectorError } from '../../../../harness/profiles/inspector/inspector-port.ts'
import { InspectorSession } from '../../../../harness/profiles/inspector/inspector-session.ts'
import { ON_ANY_PORT } from '../../../../harness/profiles/inspector/node-process.ts'
import { listenedSignals } from '../../../../harness/profiles/inspector/signal-listeners.ts'
import { startChatting } from '../../../support/chatting-process.ts'
import { networkMissing } from '../../../support/network-missing.ts'
import { assertAgentIsSeen, functionsOf, watchAgent } from '../../../support/profiled-agent.ts'

const signal = new AbortController().signal
const HOT = 'function spin() { let x = 0; for (let i = 0; i < 1e5; i++) x += i; return x }'

async function startNode(script: string, options: readonly string[]): Promise<RunningCommand> {
  const args = [...options, '-e', `${script}; console.log('up')`]
  const running = await startCommand(process.execPath, args)
  await running.lines().next()
  return running
}

async function watch(pid: number): Promise<Watch<Profiled>> {
  const target = await openTarget({ pid }, { join: [], signal })
  return inspector.watch(target, { frequencyHz: 997, isOffCpu: false, folder: '', signal })
}

async function listening(pid: number): Promise<number> {
  const held = await heldBy(pid, await boundSockets())
  return held.filter(({ protocol, isListening }) => protocol === 'tcp' && isListening).length
}

test('of the members with the default port, one in each network namespace is profiled', {
  skip: await networkMissing(),
}, async () => {
  await using resources = new AsyncDisposableStack()
  const node = [process.execPath, '-e', "console.log('up'); setInterval(() => {}, 1000)"]
  const pids: number[] = []
  for (const [file, ...args] of [node, node, ['unshare', '-rn', ...node]]) {
    const running = resources.use(await startCommand(file, args))
    await running.lines().next()
    pids.push(running.pid)
  }
  const target = { pid: pids[0], members: () => pids.map((pid) => ({ pid })) }
  assert.deepEqual(inspector.members(target), [[pids[0]], [pids[2]]])
})

describe('the inspector backend', () => {
  test('sees protocol and transport of a running agent by name, in its own thread', async () => {
    await watchAgent(inspector, {}, async ({ watched, functions, target }) => {
      assertAgentIsSeen(functions)
      assert.deepEqual(watched.warnings, [])
      assert.deepEqual(watched.raw.map(({ name }) => name).sort(), [
        'main.cpuprofile',
        'protocol.cpuprofile',
      ])
      const [profile] = watched.profiles
      const protocol = profile?.threads.find(({ name }) => name === 'protocol')
      const tids = target.threads().filter(({ name }) => name === 'protocol')
      assert.deepEqual(
        tids.map(({ tid }) => tid),
        [protocol?.tid],
      )
      // The agent listens only for state syncs now: its inspector is closed again.
      assert.equal(await listening(target.pid), 1)
      assert.ok(target.isAlive())
      assert.equal((await target.agent?.report())?.members.dead, 0, 'it answers')
    })
  })

  test('needs no flags of the process, and has closed its port before it samples', async () => {
    const { process: chatting, chat } = await startChatting()
    await using _ = chatting
    const watching = await watch(chatting.pid)
    assert.equal(await listening(chatting.pid), 0)
    await chat()
    const { profiles, warnings } = await watching.stop()
    assert.deepEqual(warnings, [])
    assert.ok(profiles[0] !== undefined && functionsOf(profiles[0]).length > 0)
    assert.deepEqual(
      profiles[0].threads.map(({ name }) => name),
      ['main'],
    )
    assert.equal(await listening(chatting.pid), 0)
    await chat()
  })

  test('samples a main thread that never yields', async () => {
    const script = `${HOT}; require('node:fs').writeSync(1, 'up\\n'); for (;;) spin()`
    await using running = await startNode(script, [ON_ANY_PORT])
    const { profiles, warnings } = await (await watch(running.pid)).stop()
    assert.deepEqual([profiles.length, warnings], [1, []])
  })

  test("takes a member's hidden id from its output, each time, and masks it there", async () => {
    const [port] = await takePorts('127.0.0.1', 0, 1)
    const { nodeOptions } = withHiddenInspector({ nodeOptions: [`--inspect-port=${port}`] })
    await using running = await startNode('setInterval(() => {}, 1000)', nodeOptions)
    running.readStderr(noteInspectorIds)
    for (const _time of [1, 2]) {
      await using session = await InspectorSession.open({ pid: running.pid, isOurs: true }, signal)
      assert.equal((await fetch(`http://127.0.0.1:${port}/json/list`)).status, 404)
      assert.deepEqual(await session.release(), [])
    }
    assert.equal(
      maskLog(running.stderrTail).split('\n')[0],
      `Debugger listening on ws://127.0.0.1:${port}/***`,
    )
    assert.equal(await listening(running.pid), 0)
  })

  test('leaves an inspector open that was open before', async () => {
    const [port] = await takePorts('127.0.0.1', 0, 1)
    const options = [`--inspect=127.0.0.1:${port}`]
    await using running = await startNode(`${HOT}; setInterval(spin, 1)`, options)
    const watching = await watch(running.pid)
    const { profiles, warnings } = await watching.stop()
    assert.deepEqual([profiles.length, warnings], [1, []])
    assert.equal(await listening(running.pid), 1)
  })

  test('finds an open inspector whose port the system chose, or a separate argument gives', async () => {
    const [port] = await takePorts('127.0.0.1', 0, 1)
    const server = `require('node:http').createServer((_, response) => response.end()).listen(0)`
    for (const options of [['--inspect=0'], ['--inspect', '--inspect-port', `${port}`]]) {
      await using running = await startNode(`${server}; ${HOT}; setInterval(spin, 1)`, options)
      const { profiles, warnings } = await (await watch(running.pid)).stop()
      assert.deepEqual([profiles.length, warnings], [1, []])
      assert.equal(await listening(running.pid), 2)
    }
  })

  test('warns of an inspector that an earlier tool left open', async () => {
    const [port] = await takePorts('127.0.0.1', 0, 1)
    const script = `require('node:inspector').open(); ${HOT}; setInterval(spin, 1)`
    await using running = await startNode(script, [`--inspect-port=${port}`])
    const { warnings } = await (await watch(running.pid)).stop()
    assert.deepEqual(
      warnings.map(({ code }) => code),
      ['inspector-open'],
    )
  })

  test('gets the reply to every call, however soon it comes', async () => {
    await using running = await startNode('setInterval(() => {}, 1000)', [ON_ANY_PORT])
    // Replies race with the bridge's own code most often while that is still cold.
    for (const _session of [1, 2, 3, 4]) {
      await using session = await InspectorSession.open({ pid: running.pid, isOurs: true }, signal)
      for (let call = 0; call < 300; call++)
        assert.deepEqual(await session.main?.call('Profiler.enable'), {})
    }
  })

  test('leaves no thread in the process after swimbench is killed', async () => {
    await using running = await startNode('setInterval(() => {}, 1000)', [ON_ANY_PORT])
    const module = import.meta.resolve(
      '../../../../harness/profiles/inspector/inspector-session.ts',
    )
    await using profiler = await startNode(
      `const { InspectorSession } = await import('${module}')
      await InspectorSession.open({ pid: ${running.pid}, isOurs: false }, new AbortController().signal)`,
      ['--input-type=module'],
    )
    const hasBridge = (): boolean =>
      readThreads(running.pid).some(({ name }) => name === 'swimbench')
    assert.ok(hasBridge(), profiler.stderrTail)
    profiler.signal('SIGKILL')
    const deadline = AbortSignal.timeout(30_000)
    while (hasBridge()) await sleep(20, undefined, { signal: deadline })
    assert.equal(running.exit, undefined)
  })

  test('closes the inspector if swimbench is killed right after its signal', async () => {
    await using running = await startNode('setInterval(() => {}, 1000)', [ON_ANY_PORT])
    const module = import.meta.resolve('../../../../harness/profiles/inspector/inspector-port.ts')
    await using profiler = await startNode(
      `const { openInspector } = await import('${module}')
      const kill = process.kill
      process.kill = (pid, signal) => kill(pid, signal) && signal === 'SIGUSR1' && kill(process.pid, 'SIGKILL')
      await openInspector({ pid: ${running.pid}, isOurs: false }, new AbortController().signal)`,
      ['--input-type=module'],
    )
    assert.equal((await profiler.exited).signal, 'SIGKILL')
    const deadline = AbortSignal.timeout(30_000)
    while (!running.stderrTail.includes('Debugger listening') || (await listening(running.pid)) > 0)
      await sleep(20, undefined, { signal: deadline })
    assert.equal(running.exit, undefined)
  })

  test('samples workers that start while it watches', async () => {
    // The worker loops long enough to be sampled, however busy the machine is.
    const busy = `${HOT}; let left = 1000; setInterval(() => { spin(); if (--left === 0) console.log('done') }, 1)`
    const script = `process.stdin.once('data', () => new (require('node:worker_threads').Worker)(${JSON.stringify(busy)}, { eval: true, name: 'late' })); console.log('up')`
    await using running = await startCommand(process.execPath, [ON_ANY_PORT, '-e', script], {
      stdin: 'pipe',
    })
    const lines = running.lines()
    await lines.next()
    const watching = await watch(running.pid)
    running.stdin?.write('go\n')
    await lines.next()
    const { profiles } = await watching.stop()
    const late = profiles[0]?.threads.find(({ name }) => name === 'late')
    assert.ok(late !== undefined)
    assert.ok(functionsOf(profiles[0] ?? { frames: [] }).some((one) => one.endsWith(':spin')))
  })

  test('does not keep a finished process from exiting, and keeps the samples of its main thread', async () => {
    const script = `${HOT}; const timer = setInterval(spin, 1); process.stdin.on('data', () => { clearInterval(timer); process.stdin.destroy() })`
    const running = await startCommand(
      process.execPath,
      [ON_ANY_PORT, '-e', `${script}; console.log('up')`],
      { stdin: 'pipe' },
    )
    await using _ = running
    await running.lines().next()
    const watching = await watch(running.pid)
    running.stdin?.write('end\n')
    while (watching.ended === undefined) await sleep(10)
    const { profiles } = await watching.stop()
    assert.equal((await running.exited).code, 0)
    assert.ok(profiles.length > 0)
  })

  test('has no samples from a killed process, and does not wait for it', async () => {
    await using running = await startNode(`${HOT}; setInterval(spin, 1)`, [ON_ANY_PORT])
    const watching = await watch(running.pid)
    running.signal('SIGKILL')
    await running.exited
    const { profiles } = await watching.stop()
    assert.deepEqual(profiles, [])
  })

  test('refuses a process that is not Node', async () => {
    await using sleeping = await startCommand('sleep', ['60'])
    await assert.rejects(watch(sleeping.pid), (error: UserError) => {
      assert.match(error.message, /is not Node\.js: it runs sleep/)
      assert.match(error.suggestion ?? '', /--backend perf/)
      return true
    })
    assert.equal(sleeping.exit, undefined)
  })

  test('does not send SIGUSR1 to a process that would die of it', async () => {
    await using running = await startNode('setInterval(() => {}, 1000)', ['--disable-sigusr1'])
    await assert.rejects(watch(running.pid), /does not open its inspector on a signal/)
    assert.equal(running.exit, undefined)
  })

  test('does not send SIGUSR1 to a program that listens for it', async () => {
    const script = `setInterval(() => {}, 1000)
      process.on('SIGUSR1', () => process.exit(7)).on('SIGHUP', () => {}).on('SIGUSR2', process.abort).off('SIGUSR2', process.abort)
      process.on('SIGTERM', () => process.exit(0))`
    await using running = await startNode(script, [ON_ANY_PORT])
    assert.deepEqual(listenedSignals(running.pid), new Set([1, 10, 15]))
    await assert.rejects(watch(running.pid), NoInspectorError)
    // Signals are handled in the order of their arrival.
    running.signal('SIGTERM')
    assert.equal((await running.exited).code, 0)
  })

  test('signals neither a named process nor a member that listens for SIGUSR2, if the memory is unreadable', async (t) => {
    const script = "setInterval(() => {}, 1000); process.on('SIGUSR2', () => {})"
    await using running = await startNode(script, [ON_ANY_PORT])
    const { pid } = running
    const { openSync } = fs
    const open = t.mock.method(fs, 'openSync', (path, ...rest) => {
      if (path === `/proc/${pid}/mem`) throw new Error('EACCES')
      return openSync(path, ...rest)
    })
    syncBuiltinESMExports()
    t.after(() => {
      open.mock.restore()
      syncBuiltinESMExports()
    })
    await assert.rejects(InspectorSession.open({ pid, isOurs: true }, signal), NoInspectorError)
    await assert.rejects(InspectorSession.open({ pid, isOurs: false }, signal), /cannot be read/)
    assert.equal(await listening(pid), 0)
  })

  test('has an option for any port that the workers of node:cluster accept', async () => {
    const script = `const cluster = require('node:cluster')
      cluster.setupPrimary({ exec: '/dev/null', execArgv: process.execArgv.slice(0, 1) })
      cluster.fork().on('online', () => process.exit(0)).on('exit', () => process.exit(1))`
    await using running = await startNode(script, [ON_ANY_PORT])
    assert.equal((await running.exited).code, 0)
  })

  test('is chosen only for a member that opens it on a signal', async () => {
    for (const [options, backend] of [
      [[], 'inspector'],
      [['--disable-sigusr1'], 'perf'],
    ] as const) {
      await using running = await startNode('setInterval(() => {}, 1000)', options)
      assert.equal((await chooseProfiler(running.pid, BACKENDS.perf, assert.fail)).name, backend)
    }
  })

  test("names the process that holds the inspector's port", async () => {
    await using first = await startNode('setInterval(() => {}, 1000)', ['--inspect=127.0.0.1:0'])
    const [held] = (await heldBy(first.pid, await boundSockets())).filter(
      ({ protocol }) => protocol === 'tcp',
    )
    assert.ok(held !== undefined)
    const options = [`--inspect-port=${held.port}`]
    await using second = await startNode('setInterval(() => {}, 1000)', options)
    await assert.rejects(watch(second.pid), (error: UserError) => {
      assert.match(error.message, new RegExp(`port ${held.port} is held by process ${first.pid} `))
      assert.match(error.suggestion ?? '', /--inspect-port=0/)
      return true
    })
    assert.equal(second.exit, undefined)
  })

  test('leaves a stopped process as it is', async () => {
    await using running = await startNode('setInterval(() => {}, 1000)', [ON_ANY_PORT])
    running.signal('SIGSTOP')
    try {
      while (!/\) T /.test(readFileSync(`/proc/${running.pid}/stat`, 'utf8'))) await sleep(5)
      await assert.rejects(watch(running.pid), (error) => {
        return error instanceof UserError && /is stopped and cannot answer/.test(error.message)
      })
    } finally {
      running.signal('SIGCONT')
    }
  })
})
