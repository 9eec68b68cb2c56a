import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { parsePySpyStacks } from '../../../../analysis/profiles/readers/py-spy-stacks.ts'
import { findProgram, startCommand } from '../../../../harness/machine/command.ts'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { choosePythonProfiler } from '../../../../harness/profiles/backends.ts'
import { fallsShort, timingWarnings } from '../../../../harness/profiles/python/py-spy.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const STACKS = `thread (71): MainThread;<module> (/srv/a;b (old)/member.py:9);encode (/srv/codec.py:4) 200
thread (71): MainThread;<module> (/srv/a;b (old)/member.py:9);encode (/srv/codec.py:5) 100
thread (72);probe (/srv/probe.py:7) 100
`
/** Like py-spy, it has a second thread, handles Ctrl-C once it has attached, and writes its file only then. */
const STAND_IN = `import os, signal, sys, threading, time
if sys.argv[1] == '--version': print('py-spy 0.4.4')
if sys.argv[1] == 'record':
    def write(*_):
        with open(sys.argv[-1], 'w') as file: file.write(${JSON.stringify(STACKS)})
        os._exit(0)
    signal.signal(signal.SIGINT, write)
    threading.Thread(target=time.sleep, args=[600]).start()
    while True: time.sleep(0.02)
`

function secondsByFunction({ frames, threads }) {
  return threads.flatMap(({ tree }) =>
    tree.frames
      .slice(1)
      .map((frame, at) => [frames[frame].name, Number(tree.self[at + 1].toFixed(6))]),
  )
}

test('sampled time that is far from the CPU time is reported', () => {
  const profile = parsePySpyStacks(STACKS, 1000, 10)
  assert.deepEqual(
    [0.1, 0.3, 0.6, 1, 0].map((usedS) => timingWarnings(profile, usedS).length),
    [1, 0, 0, 1, 0],
  )
})

test('a Python without a perf map gets py-spy, if that is installed and may attach', {
  skip: (process.platform !== 'linux' || findProgram('python3') === undefined) && 'needs python3',
}, async () => {
  await using folder = await temporaryFolder()
  const script =
    'import os, sys, time; print(os.getpid(), sys.executable, flush=True); time.sleep(600)'
  await using python = await startCommand('python3', ['-c', script])
  const [digits, executable] = (await python.lines().next()).value.split(' ')
  const pid = Number(digits)
  const { PATH } = process.env
  using _ = { [Symbol.dispose]: () => Object.assign(process.env, { PATH }) }
  process.env.PATH = `${folder.path}:${PATH}`
  const install = (text) => writeFileSync(join(folder.path, 'py-spy'), text, { mode: 0o755 })

  install('#!/bin/sh\nexit 127')
  assert.equal((await choosePythonProfiler(pid, assert.fail)).name, 'perf')
  install('#!/bin/sh\n[ $1 = dump ] && echo Permission Denied && exit 1\necho py-spy 0.4.4')
  const notes = []
  const refused = await choosePythonProfiler(pid, (note) => notes.push(note))
  assert.deepEqual([refused.name, /Permission Denied/.test(notes.join())], ['perf', true])

  assert.deepEqual(
    [fallsShort([pid], 997), fallsShort([pid], 9973), fallsShort([pid, process.pid])],
    [false, true, true],
  )

  install(`#!${executable}\n${STAND_IN}`)
  const backend = await choosePythonProfiler(pid, assert.fail)
  const options = { frequencyHz: 1000, isOffCpu: false, folder: folder.path, signal: NEVER }
  await using watch = await backend.watch({ pid, memberPids: () => [[pid]] }, options)
  const { profiles } = await watch.stop()
  assert.deepEqual(secondsByFunction(profiles[0]), [
    ['<module>', 0],
    ['encode', 0.3],
    ['probe', 0.1],
  ])

  // Before Python 3.11, py-spy names threads by address, and samples a sleeping one unless it is given --gil.
  const older = STAND_IN.replace(
    '\n',
    "\nif sys.argv[1] == 'dump': print('Thread 0x7F10 (active)')\n",
  ).replace(
    'file.write(',
    "file.write(('' if '--gil' in sys.argv else 'thread (73);reap (a.py:1) 900\\n') + ",
  )
  install(`#!${executable}\n${older}`)
  await using ofOlder = await backend.watch({ pid, memberPids: () => [[pid]] }, options)
  const seen = await ofOlder.stop()
  assert.deepEqual(secondsByFunction(seen.profiles[0]), secondsByFunction(profiles[0]))
  assert.equal(seen.warnings[0].code, 'gil-only')
})
