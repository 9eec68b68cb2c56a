import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ThrottleSampler } from '../../../harness/machine/throttle-sampler.ts'

test('a process gets the throttling of its own group, from the reading after it joined', () => {
  const taken = []
  const sampler = new ThrottleSampler(
    () => [7, 8],
    (pid, throttling) => taken.push({ pid, ...throttling }),
  )
  const sample = (atNs, group, times) => {
    const files = {
      '/proc/7/cgroup': `0::/${group}\n`,
      '/proc/8/cgroup': '0::/free\n',
      '/sys/fs/cgroup/free/cpu.max': 'max 100000\n',
      [`/sys/fs/cgroup/${group}/cpu.max`]: '20000 100000\n',
      [`/sys/fs/cgroup/${group}/cpu.stat`]: `nr_throttled ${times}\nthrottled_usec ${times * 250_000}\n`,
    }
    sampler.sample(atNs, (path) => files[path] ?? '')
  }
  sample(1e9, 'first', 0)
  sample(2e9, 'second', 100)
  sample(3e9, 'second', 102)
  assert.deepEqual(taken, [
    { pid: 7, fromNs: 2e9, toNs: 3e9, throttledNs: 0.5e9, times: 2, cores: 0.2 },
  ])
})
