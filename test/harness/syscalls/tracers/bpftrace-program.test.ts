import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  bpftraceProgram,
  CAPTURE_MARK,
  trimDatagram,
} from '../../../../harness/syscalls/tracers/bpftrace-program.ts'

const names = new Map([
  [0, 'read'],
  [44, 'sendto'],
  [299, 'recvmmsg'],
])
const request = { pids: [12], names, wanted: undefined, descriptors: [], clock: 'boot' as const }

describe('the bpftrace program', () => {
  test('watches the processes that it was given, and no others', () => {
    const one = bpftraceProgram(request)
    assert.match(one, /sys_enter \/pid == 12\/ \{/)
    assert.match(one, /sys_exit \/pid == 12\/ \{/)
    const two = bpftraceProgram({ ...request, pids: [12, 345] })
    assert.match(two, /BEGIN \{[^}]*@watched\[12\] = 1;\s*@watched\[345\] = 1;/)
    assert.match(two, /sys_enter \/@watched\[pid\]\/ \{/)
    assert.match(two, /sys_exit \/@watched\[pid\]\/ \{/)
  })

  test('names the clock that it reads', () => {
    const program = bpftraceProgram({ ...request, clock: 'monotonic' })
    assert.ok(program.includes(`${CAPTURE_MARK} clock=monotonic`))
    assert.ok(program.includes('= nsecs(monotonic);'))
    assert.doesNotMatch(program, /nsecs;/)
  })

  test('records the requested calls by number, and lists their names', () => {
    const program = bpftraceProgram({ ...request, wanted: new Set(['sendto', 'nosuch']) })
    assert.ok(program.includes('printf("# calls 44=sendto\\n");'))
    assert.ok(program.includes('if ($id == 44) { @call[tid] ='))
    assert.doesNotMatch(program, /299/)
    assert.ok(bpftraceProgram(request).includes('# calls 0=read 44=sendto 299=recvmmsg'))
  })

  test('leaves no bytes after a datagram, its first buffer or its address', () => {
    const line = (words: string): string => `@odd_data[1, 1, 44, 5, 6, 9, 3, 0, 9, ${words}]: 1`
    const all = 2n ** 64n - 1n
    assert.equal(trimDatagram(line('2, -1, -1, -1, -1, -1, 99')), line(`2, 0, 0, ${all}, 255, 0`))
    assert.equal(trimDatagram(line('10, 7, 8, -1, -1, -1, 2')), line('10, 7, 8, 65535, 0, 0'))
    assert.equal(trimDatagram(line('2, -1, -1, -1').slice(0, -4)), '')
  })

  test('lists descriptors, except those whose text could break out of a string', () => {
    const descriptors = ['UDP:[[::1]:9000]', '/tmp/%s"); exit(); printf("', '/tmp/a b'].map(
      (what, fd) => ({ pid: 12, fd, what }),
    )
    const program = bpftraceProgram({ ...request, descriptors })
    assert.deepEqual(program.match(/# fd .*/g), ['# fd 12 0 UDP:[[::1]:9000]\\n");'])
  })
})
