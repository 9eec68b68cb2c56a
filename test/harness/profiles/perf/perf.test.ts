/** perf on running agents: JavaScript and kernel function names, and off-CPU time. */
import assert from 'node:assert/strict'
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { describe, test } from 'node:test'
import { openTarget } from '../../../../harness/capture/target/target.ts'
import { startCommand } from '../../../../harness/machine/command.ts'
import { perf } from '../../../../harness/profiles/perf/perf.ts'
import { startChatting } from '../../../support/chatting-process.ts'
import { assertAgentIsSeen, backendMissing, watchAgent } from '../../../support/profiled-agent.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const signal = new AbortController().signal

/** Passes for a JVM by its memory map. Like one, it handles SIGQUIT. */
const LIKE_A_JVM = `
import mmap, os, signal, sys, time
signal.signal(signal.SIGQUIT, lambda *_: os._exit(3))
library = mmap.mmap(os.open(sys.argv[1], os.O_RDWR), 0)
print(os.getpid(), flush=True)
while True: time.sleep(0.001)`

describe('the perf backend', { skip: await backendMissing(perf) }, () => {
  test('sees an agent of ours by name, the kernel below it, and what its threads wait for', async () => {
    await watchAgent(perf, { isOffCpu: true }, async (watching) => {
      const { watched, functions, target, folder, stoppedS } = watching
      assertAgentIsSeen(functions)
      assert.ok(functions.some((one) => one.startsWith('[kernel]:')))
      const [onCpu] = watched.profiles
      assert.equal(onCpu?.kind, 'on-cpu')
      assert.ok(onCpu?.threads.some(({ name }) => name === 'protocol'))
      assert.ok(existsSync(`${folder}/perf.data`))
      assert.deepEqual(
        watched.raw.map(({ name }) => name),
        [`perf-${target.pid}.map`],
      )
      assert.deepEqual(
        [folder, '/tmp'].map((one) => existsSync(`${one}/perf-${target.pid}.map`)),
        [true, false],
      )
      assert.equal((await target.agent?.report())?.members.dead, 0, 'it answers')

      const offCpu = watched.profiles.find(({ kind }) => kind === 'off-cpu')
      const protocol = offCpu?.threads.find(({ name }) => name === 'protocol')
      assert.ok(protocol !== undefined)
      const waitedS = protocol.tree.self.reduce((all, one) => all + one, 0)
      // An agent mostly waits, and no thread can wait for longer than the capture lasted.
      assert.ok(waitedS > 0.5 && waitedS < stoppedS, `${waitedS} s`)
    })
  })

  test('watches a process that was not started for it, and says that names are missing', async () => {
    await using folder = await temporaryFolder()
    const { process: chatting, chat } = await startChatting()
    await using _ = chatting
    const target = await openTarget({ pid: chatting.pid }, { join: [], signal })
    const options = { frequencyHz: 997, isOffCpu: false, folder: folder.path, signal }
    await using watch = await perf.watch(target, options)
    await chat(80)
    const { warnings, raw } = await watch.stop()
    assert.ok(warnings.some(({ code }) => code === 'javascript-unnamed'))
    assert.deepEqual(raw, [])
    await chat()
  })

  test('asks a running JVM for a fresh map only if its attach socket is open', async () => {
    await using folder = await temporaryFolder()
    const library = `${folder.path}/libjvm.so`
    writeFileSync(library, 'x')
    await using jvm = await startCommand('python3', ['-c', LIKE_A_JVM, library])
    const pid = Number((await jvm.lines().next()).value)
    const target = await openTarget({ pid }, { join: [], signal })
    const profile = async () => {
      const options = { frequencyHz: 97, isOffCpu: false, folder: folder.path, signal }
      await using watch = await perf.watch(target, options)
      return await watch.stop()
    }
    const { warnings } = await profile()
    const advice = warnings.find(({ code }) => code === 'java-unnamed')?.advice
    assert.ok(advice?.includes(`jcmd ${pid} Compiler.perfmap`), advice)
    assert.ok(target.isAlive())

    const map = `/tmp/perf-${pid}.map`
    using cleanup = new DisposableStack()
    cleanup.defer(() => rmSync(map, { force: true }))
    writeFileSync(map, '10 10 stale\n')
    await using _ = createServer((socket) => {
      writeFileSync(map, '10 10 fresh\n')
      socket.resume().end('0\n')
    }).listen(`/tmp/.java_pid${pid}`)
    assert.equal((await profile()).raw[0]?.content, '10 10 fresh\n')
    assert.ok(existsSync(map), "the user's map stays")
  })

  test('keeps the samples of a process that exited', async () => {
    await using folder = await temporaryFolder()
    const { process: chatting, chat } = await startChatting()
    await using _ = chatting
    const target = await openTarget({ pid: chatting.pid }, { join: [], signal })
    const options = { frequencyHz: 997, isOffCpu: false, folder: folder.path, signal }
    await using watch = await perf.watch(target, options)
    await chat(80)
    chatting.signal('SIGKILL')
    await chatting.exited
    const { profiles, warnings } = await watch.stop()
    assert.ok(profiles.some(({ threads }) => threads.length > 0))
    assert.ok(warnings.every(({ code }) => code !== 'perf'))
  })
})
