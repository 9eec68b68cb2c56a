import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parsePerfScript } from '../../../../analysis/profiles/readers/perf-script.ts'

const sample = (tid, timeS, event, name) =>
  `m ${tid} ${timeS}.0: ${event}\n\t1000 ${name} (/bin/m)\n\n`
const work = (tid, timeS, name) => sample(tid, timeS, '1000000000 cpu-clock: ', name)

test('a period has the samples of its threads, and its part of their waits', () => {
  const text = [
    work(7, 9, 'early'),
    work(7, 11, 'inside'),
    work(8, 11, 'elsewhere'),
    sample(7, 12, '1 mem:0x1000:x: ', 'park'),
    sample(7, 17, '1 sched:sched_switch: prev_pid=7 prev_state=S ==> next_pid=0', 'sleep'),
    'm 7 32.0: PERF_RECORD_SWITCH IN\n',
  ].join('')
  const periods = [10, 30].map((fromS) => ({ tids: [7], fromS, toS: fromS + 10 }))
  const found = parsePerfScript(text, { title: '', periods }).flatMap(({ kind, frames, threads }) =>
    threads.flatMap(({ tid, tree }) =>
      [...tree.frames]
        .slice(1)
        .map((frame, at) => `${kind} ${tid} ${frames[frame].name} ${tree.self[at + 1]}`),
    ),
  )
  assert.deepEqual(found.sort(), [
    'off-cpu 1 park 0',
    'off-cpu 1 sleep 3',
    'off-cpu 2 sleep 2',
    'on-cpu 1 inside 1',
  ])
})
