/** The profiler inside Python, against the program's own CPU clock. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { launchedFor, variablesFor } from '../../harness/cluster/processes/tool-launch.ts'
import { pythonLaunch } from '../../harness/profiles/python/hook-launch.ts'
import { programOf, runProgram, weightOf } from '../support/python-hook.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

test('the work of threads and tasks is named, and a sleep is no work', async () => {
  const { ownS, work, waits, isHookedAround } = await runProgram('python3', 40, true)
  assert.deepEqual(isHookedAround, ['ready False', 'done False'])
  assert.ok(weightOf(work, /early_thread;early_work\b/) > 0)
  // These two make few calls, so their own clock includes nothing of the hook.
  for (const name of ['one_call', 'loop']) {
    const ratio = weightOf(work, new RegExp(`;timed;${name}\\b`)) / ownS[name]
    assert.ok(ratio > 0.5 && ratio < 1.2, `${name}: ${ratio}`)
  }
  assert.ok(weightOf(work, /Thread\.run;timed;small_calls|run;timed;small_calls/) > 0)
  assert.ok(weightOf(work, /;empty_calls\b/) < ownS.empty_calls / 2)
  assert.ok(weightOf(work, /;sleeper\b/) < 1.5 * ownS.sleeper + 0.001)
  assert.ok(weightOf(waits, /;sleeper;__se_sys_clock_nanosleep$/) > 40 * 0.001)
  assert.equal(weightOf(work, /start_loop;.*in_task/), 0)
})

/** Prints what a program, its child and its fork can see of the hook, and then the number of their threads. */
const REPORT = `
import os, signal, subprocess, sys, threading
def state():
    own = getattr(sys.modules.get("sitecustomize"), "NAME", None)
    seen = [sys.getprofile(), own, os.environ.get("PYTHONPATH"), sys.path, threading.active_count(), os.listdir("/proc/self/fd")]
    # The hook's thread would take this signal if it did not block it, and the process would end.
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    os.kill(os.getpid(), signal.SIGUSR1)
    print(seen, signal.sigwait([signal.SIGUSR1]), "threads:", len(os.listdir("/proc/self/task")), flush=True)
state()
if len(sys.argv) == 1:
    subprocess.run([sys.executable, __file__, "child"])
    if os.fork() == 0:
        state()
        os._exit(0)
    os.wait()
`

test('a program and its children see nothing of the dormant hook but its thread', async () => {
  await using folder = await temporaryFolder()
  const [hook, own] = ['hook', 'own'].map((name) => join(folder.path, name))
  for (const path of [hook, own]) mkdirSync(path)
  writeFileSync(join(own, 'sitecustomize.py'), 'NAME = "theirs"\n')
  writeFileSync(join(folder.path, 'report.py'), REPORT)
  const python = execFileSync('python3', [
    '-c',
    'import sys; print(sys.executable, end="")',
  ]).toString()
  const report = `${python} ${folder.path}/report.py 2>&1`
  writeFileSync(join(folder.path, 'start.sh'), `PYTHONPATH=\${PYTHONPATH:-${own}} ${report}`)
  const outputOf = (program, launch) => {
    const { file, args } = launchedFor(program, launch).start({})
    const env = { ...process.env, ...variablesFor(launch) }
    return execFileSync(file, args, { env, cwd: folder.path, encoding: 'utf8' })
  }
  for (const [threads, ...words] of [
    [2, 'sh', '-c', report],
    [2, 'env', `PYTHONPATH=${own}`, 'sh', '-c', report],
    [2, 'sh', '-c', `PYTHONPATH=$PYTHONPATH:${own} ${report}`],
    [1, 'sh', join(folder.path, 'start.sh')],
  ]) {
    const program = programOf(...words)
    const expected = outputOf(program, {}).replace('threads: 1', `threads: ${threads}`)
    assert.equal(outputOf(program, await pythonLaunch(hook, program)), expected)
  }
})
