import assert from 'node:assert/strict'
import { test } from 'node:test'
import { profilesOf, readSamples } from '../../../../analysis/profiles/readers/python-samples.ts'
import { periodWeights } from '../../../support/period-weights.ts'

const US = 1000
const NODES = [
  'node\t1\t0\tserve.<locals>.handle\t/app/member.py',
  'node\t2\t1\tsocket.recvfrom\t<built-in>',
  'node\t3\t1\tserve.<locals>.handle.<locals>.<listcomp>\t/app/member.py',
  'node\t4\t1\tgenerator.send\t<built-in>',
]
const time = (node, fromUs, toUs, steps, waitedUs) =>
  ['time', node, 71, fromUs * US, toUs * US, steps, waitedUs * US].join('\t')
const weights = (lines, periods) =>
  profilesOf(readSamples([...NODES, ...lines].join('\n')).stretches, periods).map(periodWeights)

test('a socket call is a system call, and a comprehension belongs to its function', () => {
  const lines = [time(2, 0, 9000, 1, 8950), time(3, 9000, 9200, 4, 0), time(4, 9200, 9250, 1, 0)]
  assert.deepEqual(weights([...lines, 'time\t1\t71\t9250']), [
    {
      '71 handle': 0.0002,
      '71 handle;__se_sys_recvfrom': 0.00005,
      '71 handle;generator.send': 0.00005,
    },
    { '71 handle;__se_sys_recvfrom': 0.00895 },
  ])
})

test('the cost of a wait without a call is not charged to its function, but preempted work is', () => {
  const [afterLock] = weights([time(1, 0, 5000, 1, 4950)])
  const [preempted] = weights([time(1, 0, 5000, 40, 3000)])
  assert.deepEqual(afterLock, { '71 handle;__se_sys_futex': 0.00005 })
  assert.deepEqual(preempted, { '71 handle': 0.0019, '71 handle;__se_sys_futex': 0.0001 })
})

test('the parts of samples that short periods hold add up', () => {
  const starts = [0, 1000, 2000, 3000, 4000]
  const lines = starts.map((at) => time(4, at, at + 50, 1, 0))
  const periods = starts.map((at) => ({ tids: [71], fromS: at / 1e6, toS: (at + 20) / 1e6 }))
  const [work] = weights(lines, periods)
  assert.deepEqual(Object.values(work), [0.00005, 0.00005])
})
