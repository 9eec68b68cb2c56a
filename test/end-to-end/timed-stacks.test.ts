/** The stacks of real members inside periods, against the times that the members themselves wrote down. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Target } from '../../harness/capture/target/target.ts'
import { findProgram, startCommand } from '../../harness/machine/command.ts'
import { UserError } from '../../harness/machine/errors.ts'
import { readThreads } from '../../harness/machine/process-info.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { jvmEnvironment } from '../../harness/profiles/jvm/attach.ts'
import { downloadLibrary } from '../../harness/profiles/jvm/download.ts'
import { timedJvm } from '../../harness/profiles/jvm/timed-jvm.ts'
import { timedPython } from '../../harness/profiles/python/timed-python.ts'
import { buildMember, readTruth } from '../support/late-acks.ts'
import { periodWeights } from '../support/period-weights.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const ACKS = 1500
const OPTIONS = { frequencyHz: 1000, isOffCpu: true, folder: '', signal: NEVER }
const CASES = [
  { language: 'jvm', plant: 'sleep', profiler: timedJvm, needs: ['javac', 'mvn'] },
  { language: 'jvm', plant: 'work', profiler: timedJvm, needs: ['javac', 'mvn'] },
  { language: 'python', plant: 'sleep', profiler: timedPython, needs: ['py-spy'] },
]

const targetOf = (pid: number) => ({ memberPids: () => [[pid]] }) as unknown as Target

for (const { language, plant, profiler, needs } of CASES) {
  const canRun = process.getuid?.() === 0 && needs.every((name) => findProgram(name))
  const skip = !canRun && `needs root, and ${needs.join(' and ')}`
  test(`a planted ${plant} is sampled at the time when it ran (${language})`, {
    skip,
  }, async () => {
    if (language === 'jvm') await downloadLibrary(() => {})
    await using built = await temporaryFolder()
    await using truth = await temporaryFolder()
    await using socket = createSocket('udp4').bind(0, '127.0.0.1')
    await once(socket, 'listening')
    const seed = `127.0.0.1:${socket.address().port}`
    const [file = '', ...args] = buildMember(language, built.path)
    await using member = await startCommand(
      file,
      [...args, '127.0.0.1:0', seed, plant, truth.path],
      { environment: jvmEnvironment() },
    )
    const [, { port }] = await once(socket, 'message')
    const tids = readThreads(member.pid).map(({ tid }) => tid)
    // Odd periods are the plants, and even ones are as long but earlier. On a busy machine py-spy's clock can be some
    // milliseconds off, so its periods are wider.
    const marginS = language === 'python' ? 0.005 : 0
    const periods = () =>
      readTruth(truth.path).flatMap(({ fromS, toS }) =>
        [0, 0.025].map((earlierS) => ({
          tids,
          fromS: fromS - earlierS - marginS,
          toS: toS - earlierS + marginS,
        })),
      )

    await using watch = await profiler.watch(targetOf(member.pid), { ...OPTIONS, periods })
    for (let sequence = 0; sequence < ACKS; sequence++) {
      socket.send(`ping ${sequence} ${seed}`, port, '127.0.0.1')
      await sleep(2)
    }
    const { profiles } = await watch.stop()

    const found = profiles
      .flatMap((profile) => Object.keys(periodWeights(profile)))
      .filter((stack) => /answer_?pings;(Member\.)?planted/i.test(stack))
    const inside = found.filter((stack) => Number.parseInt(stack, 10) % 2 === 1)
    assert.ok(inside.length > 0.75 * found.length, `${inside.length} of ${found.length}`)
  })
}

test('a process of another runtime is refused', async () => {
  for (const profiler of [timedJvm, timedPython])
    await assert.rejects(profiler.watch(targetOf(process.pid), OPTIONS), UserError)
})
