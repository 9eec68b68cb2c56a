/** The profiler inside Python, against the program's own CPU clock. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { launchedFor, variablesFor } from '../../harness/cluster/processes/tool-launch.ts'
import { pythonLaunch } from '../../harness/profiles/python/in-process.ts'
import { runProgram, weightOf } from '../support/python-hook.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

test('the work of threads and tasks is named, and a sleep is no work', async () => {
  const { ownS, work, waits } = await runProgram('python3', 40, true)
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

const REPORT = `
import os, subprocess, sys
def state():
    own = getattr(sys.modules.get("sitecustomize"), "NAME", None)
    print(sys.getprofile() is not None, own, os.environ.get("PYTHONPATH"), flush=True)
state()
if len(sys.argv) == 1:
    subprocess.run([sys.executable, __file__, "child"])
    if os.fork() == 0:
        state()
        os._exit(0)
    os.wait()
`

test("children and the program's own sitecustomize are as without the hook", async () => {
  await using folder = await temporaryFolder()
  const [hook, own, script] = ['hook', 'own', 'report.py'].map((name) => join(folder.path, name))
  for (const path of [hook, own]) mkdirSync(path)
  writeFileSync(join(own, 'sitecustomize.py'), 'NAME = "theirs"\n')
  writeFileSync(script, REPORT)
  const launch = await pythonLaunch(hook)
  const linesOf = (file, ...args) => {
    const command = launchedFor({ start: () => ({ file, args }) }, launch).start({})
    const env = { ...process.env, ...variablesFor(launch) }
    return execFileSync(command.file, command.args, { env, encoding: 'utf8' }).trim().split('\n')
  }
  const expected = (rest) => [`True ${rest}`, `False ${rest}`, `False ${rest}`]
  assert.deepEqual(
    linesOf('env', `PYTHONPATH=${own}`, 'python3', script),
    expected(`theirs ${own}`),
  )
  assert.deepEqual(linesOf('python3', script), expected(`None ${process.env.PYTHONPATH ?? 'None'}`))
  assert.equal(readdirSync(hook).filter((name) => name.endsWith('.samples')).length, 2)
})

test('a process ends before it changes a file outside the view, but may use temporary ones', async () => {
  await using folder = await temporaryFolder()
  const [hook, view, log] = ['hook', 'view', 'old.log'].map((name) => join(folder.path, name))
  for (const path of [hook, view]) mkdirSync(path)
  writeFileSync(log, 'timed')
  writeFileSync(join(hook, 'view'), view)
  const env = { ...process.env, ...variablesFor(await pythonLaunch(hook)), TMPDIR: folder.path }
  const harmless =
    'import tempfile; tempfile.NamedTemporaryFile(); open("own", "w"); print(1, flush=True)'
  for (const change of ['open("../old.log", "w")', 'import os; os.replace("own", "../old.log")']) {
    const script = `${harmless}; ${change}; print(2)`
    const { stdout } = spawnSync('python3', ['-c', script], { cwd: view, env, encoding: 'utf8' })
    const read = (path) => readFileSync(path, 'utf8')
    assert.deepEqual([stdout, read(log), read(join(hook, 'refused'))], ['1\n', 'timed', log])
  }
})
