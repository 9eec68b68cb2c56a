import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findProgram } from '../../../harness/machine/command.ts'
import { findProcess, parsePs } from '../../../harness/machine/ps.ts'

test('ps shows this process as Node knows it', {
  skip: findProgram('ps') === undefined && 'needs ps',
}, () => {
  const { pid, parentPid, uid, startS } = findProcess(process.pid)
  assert.deepEqual([pid, parentPid, uid], [process.pid, process.ppid, process.geteuid()])
  assert.ok(Math.abs(startS - performance.timeOrigin / 1000) < 60)
})

test('a day of the month may be padded, and a user id negative', () => {
  assert.deepEqual(
    parsePs('  501     1   501    -2 Ss+  Fri Jan  2 00:00:10 1970     /bin/a -b\n'),
    [
      {
        pid: 501,
        parentPid: 1,
        groupId: 501,
        uid: -2,
        state: 'S',
        startS: 86_410,
        words: ['/bin/a', '-b'],
      },
    ],
  )
})
