import assert from 'node:assert/strict'
import { describe, it } from 'node:test'
import { findCpuQuota } from '../../../harness/machine/cpu-quota.ts'

describe('the CPU quota', () => {
  const quotaIn = (groups: string, files: Record<string, string>) => {
    const quota = findCpuQuota((path) =>
      path === '/proc/self/cgroup' ? groups : files[path.replace('/sys/fs/cgroup/', '')],
    )
    return quota && [quota.cores, quota.throttledS()]
  }

  it('is the tightest among the ancestors in cgroup v2', () => {
    const files = {
      'a/b/cpu.max': 'max 100000\n',
      'a/cpu.max': '150000 100000\n',
      'a/cpu.stat': 'throttled_usec 250000\n',
      'cpu.max': '400000 100000\n',
    }
    assert.deepEqual(quotaIn('0::/a/b\n', files), [1.5, 0.25])
  })

  it('is at the mount point in a cgroup v1 container, unless unlimited', () => {
    const groups = '3:cpuset:/\n2:cpu,cpuacct:/docker/1\n0::/\n'
    const files = {
      'cpu/cpu.cfs_period_us': '100000\n',
      'cpu/cpu.stat': 'throttled_time 2000000000\n',
    }
    assert.deepEqual(quotaIn(groups, { ...files, 'cpu/cpu.cfs_quota_us': '50000\n' }), [0.5, 2])
    assert.equal(quotaIn(groups, { ...files, 'cpu/cpu.cfs_quota_us': '-1\n' }), undefined)
  })
})
