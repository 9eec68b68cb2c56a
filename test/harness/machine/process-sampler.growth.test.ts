import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { startCommand } from '../../../harness/machine/command.ts'
import { ProcessSampler } from '../../../harness/machine/process-sampler.ts'
import { pidsOfTree } from '../../../harness/machine/process-tree.ts'

const skip = !existsSync('/proc/self/stat') && 'this system has no /proc'
/** The shell's child opens three descriptors for each line that it reads. */
const LEAK = `bash -c 'echo; while read; do exec {a}</dev/null {b}</dev/null {c}</dev/null; echo; done'; true`

/** The resources of a member that leaks three descriptors a second, when its samples are these numbers of seconds apart. */
async function sampleLeak(context, gapsS) {
  await using member = await startCommand('sh', ['-c', LEAK], { stdin: 'pipe', wholeTree: true })
  const lines = member.lines()
  await lines.next()
  // A recent scan of /proc is reused, and may be older than the child.
  while (pidsOfTree(member.pid).length < 2) await sleep(10)
  let nowNs = 0n
  context.mock.timers.enable({ apis: ['setInterval'] })
  context.mock.method(process.hrtime, 'bigint', () => nowNs)
  const sampler = new ProcessSampler(() => [member.pid], 100)
  sampler.start()
  for (const gapS of gapsS) {
    for (let second = 0; second < gapS; second++) {
      member.write('\n')
      await lines.next()
      nowNs += 1_000_000_000n
    }
    context.mock.timers.tick(1000)
  }
  sampler.stop()
  context.mock.reset()
  return sampler.usageOf(member).resources
}

test("a leak in a member's child process is sampled", { skip }, async (context) => {
  const { descriptors, threads } = await sampleLeak(context, [1, 1, 1, 1, 1, 1])
  assert.deepEqual([descriptors.growthPerS, threads], [3, { max: 2, growthPerS: 0 }])
})

test('a late second sample does not thin out the following ones', { skip }, async (context) => {
  const { descriptors } = await sampleLeak(context, [8, 1, 1, 1, 1, 1])
  assert.equal(descriptors.growthPerS, 3)
})
