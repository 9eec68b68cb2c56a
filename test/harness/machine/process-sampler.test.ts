import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { test } from 'node:test'
import { startCommand } from '../../../harness/machine/command.ts'
import { ProcessSampler, readTicksPerSecond } from '../../../harness/machine/process-sampler.ts'

const skip = !existsSync('/proc/self/stat') && 'this system has no /proc'

test('a busy process shows the CPU time it took, and its memory', { skip }, async () => {
  const ticks = await readTicksPerSecond()
  await using busy = await startCommand(
    process.execPath,
    [
      '-e',
      'process.stdin.on("data", () => { for (const start = process.cpuUsage(); process.cpuUsage(start).user < 300e3; ); console.log(2) }); console.log(1)',
    ],
    { stdin: 'pipe' },
  )
  const lines = busy.lines()
  await lines.next()
  const sampler = new ProcessSampler(() => [busy.pid, 2 ** 22], ticks)
  sampler.start()
  busy.stdin?.write('work\n')
  await lines.next()
  sampler.stop()
  const usage = sampler.usageOf(busy)
  assert.ok(usage !== undefined)
  assert.ok(usage.cpuS > 0.2 && usage.cpuS < usage.wallS * 4, JSON.stringify(usage))
  assert.ok(usage.rssBytes > 20_000_000)
  assert.equal(sampler.usageOf({ pid: 2 ** 22 }), undefined, 'nobody has this pid')
  const { usedS = 0, stolenS = -1 } = sampler.machine ?? {}
  assert.ok(usedS > 0 && stolenS >= 0, 'the machine was busy with it')
})

test('a process that has exited keeps its last sample', { skip }, async () => {
  const short = await startCommand(process.execPath, [
    '-e',
    'console.log(1); setInterval(() => {}, 1000)',
  ])
  await short.lines().next()
  const sampler = new ProcessSampler(() => [short.pid], 100)
  sampler.start()
  await short.stop()
  sampler.stop()
  assert.ok((sampler.usageOf(short)?.rssBytes ?? 0) > 0)
})

test('CPU time is finer than the ticks that the kernel counts in', {
  skip: skip || (!existsSync('/proc/self/schedstat') && 'this kernel keeps no schedstat'),
}, async () => {
  await using process = await startCommand(
    globalThis.process.execPath,
    ['-e', 'process.stdin.on("data", () => console.log(2)); console.log(1)'],
    { stdin: 'pipe' },
  )
  const lines = process.lines()
  await lines.next()
  const sampler = new ProcessSampler(() => [process.pid], 100)
  sampler.start()
  // The kernel adds to the CPU time of a process when it sleeps, which may be after its answer was read.
  for (let line = 0; line < 10; line++) {
    process.stdin?.write('work\n')
    await lines.next()
  }
  sampler.stop()
  const { cpuS = 0 } = sampler.usageOf(process) ?? {}
  assert.ok(cpuS > 0, 'lines were read and written')
  assert.notEqual((cpuS * 100) % 1, 0)
})
