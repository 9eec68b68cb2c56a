import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { startCommand } from '../../../harness/machine/command.ts'
import { readProcess } from '../../../harness/machine/process-info.ts'
import { ProcessSampler } from '../../../harness/machine/process-sampler.ts'

const MEMBER = 'echo $$; exec sleep 60'
/** Each runs its arguments. */
const WRAPPERS = {
  child: '"$@"; exit',
  'grandchild in a pipeline': `sh -c '"$@" | cat' sh "$@"; exit`,
  'child with its own session and no environment': 'env -i setsid "$@" & wait',
  'orphan with its own session': '(setsid "$@" &); sleep 60',
  'orphan with no environment': '(env -i "$@" &); sleep 60',
  'supervised child': 'while :; do "$@"; done',
}

const isStopped = (pid: number) => /\) T /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
const isGone = (pid: number) => readProcess(pid)?.isZombie ?? true

function wrapped(wrapper: string, member = ['sh', '-c', MEMBER]) {
  return startCommand('sh', ['-c', wrapper, 'sh', ...member], { wholeTree: true, stdin: 'pipe' })
}

async function eventually(condition: () => boolean): Promise<void> {
  for (let tries = 0; tries < 2000 && !condition(); tries++) await sleep(10)
  assert.ok(condition())
}

describe('a process tree', { skip: process.platform !== 'linux' }, () => {
  for (const [name, wrapper] of Object.entries(WRAPPERS)) {
    test(`pause, resume and kill reach a wrapper's ${name}, and no other tree`, async () => {
      await using command = await wrapped(wrapper)
      await using other = await wrapped(wrapper)
      const pid = Number((await command.lines().next()).value)
      const otherPid = Number((await other.lines().next()).value)
      command.signal('SIGSTOP')
      await eventually(() => isStopped(pid))
      command.signal('SIGCONT')
      await eventually(() => !isStopped(pid))
      command.signal('SIGKILL')
      await command.exited
      assert.deepEqual([isGone(pid), isGone(otherPid), isStopped(otherPid)], [true, false, false])
      other.signal('SIGKILL')
    })
  }

  test('is killed when its root exits', async () => {
    await using command = await wrapped('setsid "$@" & read line; exit 3')
    const pid = Number((await command.lines().next()).value)
    command.stdin?.end()
    assert.deepEqual([(await command.exited).code, isGone(pid)], [3, true])
  })

  test('lets a child leave gracefully after SIGTERM has ended the wrapper', async () => {
    const member = `trap 'sleep 0.2; echo left; exit' TERM; echo ready; while :; do sleep 0.05; done`
    await using command = await wrapped(WRAPPERS.child, ['sh', '-c', member])
    const lines = command.lines()
    await lines.next()
    command.signal('SIGTERM')
    assert.equal((await lines.next()).value, 'left')
  })

  test('is sampled as a whole, including children that have exited', async () => {
    const member = `const held = Buffer.alloc(100e6, 1)
      console.log('ready')
      fs.readSync(0, held, 0, 1)
      for (const start = process.cpuUsage(); process.cpuUsage(start).user < 200e3; ) held.fill(2)`
    await using command = await wrapped('"$@"; echo done; sleep 60', [
      process.execPath,
      '-e',
      member,
    ])
    const lines = command.lines()
    await lines.next()
    await sleep(110)
    const sampler = new ProcessSampler(() => [command.pid], 100)
    sampler.start()
    command.stdin?.write('\n')
    await lines.next()
    sampler.stop()
    const { cpuS = 0, rssBytes = 0 } = sampler.usageOf(command) ?? {}
    assert.ok(cpuS > 0.15, `${cpuS} s`)
    assert.ok(rssBytes > 100e6, `${rssBytes} bytes`)
  })

  // Pausing scans the tree, and so tells the guard of the child. Otherwise the guard has to find it.
  for (const isPaused of [false, true]) {
    test(`does not outlive a killed harness, ${isPaused ? 'paused' : 'running'} and without its environment`, async () => {
      const script = `
        import { startCommand } from '${import.meta.resolve('../../../harness/machine/command.ts')}'
        const args = ['-c', 'env -i setsid sh -c "$0" & wait', '${MEMBER}']
        const command = await startCommand('sh', args, { wholeTree: true })
        const { value } = await command.lines().next()
        if (${isPaused}) command.signal('SIGSTOP')
        console.log(value)`
      await using harness = await startCommand(process.execPath, [
        '--input-type=module',
        '-e',
        script,
      ])
      const pid = Number((await harness.lines().next()).value)
      await eventually(() => isStopped(pid) === isPaused)
      harness.signal('SIGKILL')
      await eventually(() => isGone(pid))
    })
  }
})
