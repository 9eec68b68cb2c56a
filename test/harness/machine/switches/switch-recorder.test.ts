import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { test } from 'node:test'
import { nowNs } from '../../../../harness/machine/now-ns.ts'
import { SwitchRecorder } from '../../../../harness/machine/switches/switch-recorder.ts'

test('a process that echoes a line runs between the line and its echo', async (context) => {
  using child = spawn('cat')
  const echo = () => Promise.all([once(child.stdout, 'data'), child.stdin.write('line\n')])
  await echo()
  using recorder = new SwitchRecorder(() => [{ address: 'cat', pid: child.pid }])
  await recorder.start()
  if (recorder.failure?.advice || process.platform !== 'linux')
    return context.skip('no perf events')
  // A busy machine can overflow the ring, and the recording may begin while the process still runs.
  for (let attempt = 0; attempt < 50; attempt++) {
    const fromNs = nowNs()
    await echo()
    const period = { fromNs, toNs: nowNs() }
    recorder.read()
    const [first, second] = recorder.log.within('cat', period) ?? []
    if (first?.state !== 'asleep') continue
    assert.deepEqual([second.tid, second.state, second.fromNs], [child.pid, 'running', first.toNs])
    return
  }
  assert.fail(`no wake-up was recorded: ${recorder.failure?.reason}`)
})

test('a child is followed although it starts and exits between two readings', async (context) => {
  using shell = spawn('sh', ['-c', 'while read line; do sh -c "echo \\$\\$"; done'])
  using recorder = new SwitchRecorder(() => [{ address: 'sh', pid: shell.pid }])
  await recorder.start()
  if (recorder.failure?.advice || process.platform !== 'linux')
    return context.skip('no perf events')
  for (let attempt = 0; attempt < 50; attempt++) {
    const fromNs = nowNs()
    const [[childPid]] = await Promise.all([once(shell.stdout, 'data'), shell.stdin.write('\n')])
    const period = { fromNs, toNs: nowNs() }
    recorder.read()
    // A busy machine can overflow the ring.
    const stretches = recorder.log.within('sh', period)
    if (stretches === undefined) continue
    assert.ok(stretches.some(({ tid, state }) => tid === Number(childPid) && state === 'running'))
    return
  }
  assert.fail(`nothing was recorded: ${recorder.failure?.reason}`)
})

test('a failure ends the recording, and is not thrown', async () => {
  using recorder = new SwitchRecorder(() => assert.fail('no members'))
  await recorder.start()
  recorder.read()
  assert.ok(recorder.failure)
  assert.equal(recorder.log.within('cat', { fromNs: 0, toNs: 1 }), undefined)
})
