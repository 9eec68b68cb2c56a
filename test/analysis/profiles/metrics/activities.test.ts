import assert from 'node:assert/strict'
import { test } from 'node:test'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseFolded } from '../../../../analysis/profiles/readers/folded.ts'

const LIST = 'github.com/hashicorp/memberlist'
const DELEGATE = 'github.com/hashicorp/serf/serf.(*delegate).NotifyMsg'

function view(stacks, file = 'serf') {
  const lines = Object.entries(stacks).map(([stack, count]) => {
    const frames = stack.split(';').map((name) => (name.endsWith(')') ? name : `${name} (${file})`))
    return `t-1;${frames.join(';')} ${count}`
  })
  return viewOf(
    parseFolded(lines.join('\n'), {
      title: '',
      kind: 'on-cpu',
      counts: 'samples',
      hasThreads: true,
    }),
  )
}

const SERF = view({
  'runtime.gcBgMarkWorker;runtime.scanobject': 200,
  [`${LIST}.decode;runtime.mallocgc;runtime.gcAssistAlloc;runtime.scanobject`]: 70,
  [`${LIST}.decode;runtime.mallocgc`]: 130,
  [`${LIST}.(*Memberlist).gossip;syscall.Syscall6;do_syscall_64 ([kernel]);kmalloc ([kernel])`]: 500,
  [`${LIST}.(*Memberlist).handleUser;${DELEGATE}`]: 100,
})

test('each sample counts for one activity, and a collection within an allocation is a collection', () => {
  assert.deepEqual(SERF.activities, [
    { activity: 'system calls', share: 0.5 },
    { activity: 'garbage collection', share: 0.27 },
    { activity: 'memory allocation', share: 0.13 },
  ])
})

test("the gossip library is charged with what it calls, except the program's callbacks", () => {
  const { name, share, functions } = SERF.gossipLibrary
  assert.deepEqual([name, share], ['memberlist', 0.7])
  assert.deepEqual(
    functions.map((one) => [one.name, one.share]),
    [
      [`${LIST}.(*Memberlist).gossip`, 0.5],
      [`${LIST}.decode`, 0.2],
    ],
  )
})

test("a script's function is not mistaken for libc's", () => {
  assert.equal(view({ 'poll;free': 100 }, 'member.js').activities, undefined)
  assert.equal(view({ 'main;free': 100 }, 'libc.so.6').activities[0].activity, 'memory allocation')
})

test("a program's own work is no activity because of a similar name", () => {
  const activityOf = (stack, file) => view({ [stack]: 100 }, file).activities?.[0].activity
  assert.equal(activityOf('poll;member::merge_state'), undefined)
  assert.equal(activityOf('main;poll', 'libc.so.6'), 'system calls')
  assert.equal(activityOf('poll;__x64_sys_poll ([kernel])'), 'system calls')
  assert.equal(activityOf('ring::lookup'), undefined)
  assert.equal(activityOf('ring::aead::open_within'), 'cryptography')
})

test("Go's preemption enters through newstack, and allocates nothing", () => {
  const { activities } = view({
    'runtime.newstack;runtime.gopreempt_m;runtime.schedule': 75,
    'runtime.newstack;runtime.copystack': 25,
  })
  assert.deepEqual(activities, [
    { activity: 'thread scheduling', share: 0.75 },
    { activity: 'memory allocation', share: 0.25 },
  ])
})
