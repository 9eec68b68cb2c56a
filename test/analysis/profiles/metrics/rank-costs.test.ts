import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rankCosts } from '../../../../analysis/profiles/metrics/rank-costs.ts'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { originOf } from '../../../../analysis/stacks/code-origin.ts'
import type { Profile } from '../../../../analysis/stacks/profile.ts'

const LIST = 'github.com/hashicorp/memberlist'
const folded = (text: string): Profile =>
  parseFolded(text, { title: '', kind: 'on-cpu', counts: 'samples', hasThreads: false })

const CHARGED: Readonly<Record<string, string>> = {
  'main.listen (m);runtime.mallocgc (m);clear_page_[k]': 'main.listen',
  'main.listen (m);runtime.mallocgc (m);runtime.gcAssistAlloc (m)': 'garbage collection',
  'thread_native_entry (libjvm.so);VM_SerialCollectForAllocation::doit (libjvm.so)':
    'garbage collection',
  '<tokio::runtime::driver::Driver>::park (m)': 'thread scheduling',
  'main.ack (m);log.Printf (m);runtime.futexsleep (m)': 'logging',
  'main.ack (m);log.Printf (m);main.slowWriter (m)': 'main.slowWriter',
  [`main.main (m);${LIST}.encode (m);compress/lzw.NewWriter (m)`]: `${LIST}.encode`,
  'runtime.sysmon (m);runtime.usleep (m);__x64_sys_nanosleep_[k]': 'thread scheduling',
  'tick (m);clock_nanosleep (libc.so.6);finish_task_switch_[k]': 'waking for a timer',
  'loop (m);epoll_wait (libc.so.6);finish_task_switch_[k]': 'thread scheduling',
  'ack (m);sendto (libc.so.6);__napi_poll_[k]': 'ack',
  'main;send_ping;sendto;udp_sendmsg': 'send_ping',
  'ack (/a/m.js:1);stringify': 'ack',
  'ack (/a/m.js:1);log (node:internal/console/constructor:1)': 'logging',
  'emit (node:events:1);next (node_modules/@a/b/c.js:1);parse (node:url:1)': '@a/b',
  'doSend (node:dgram:1);send': 'system calls',
  '(program)': 'Node.js itself',
  'ack (/a/m.py);info (/usr/lib/python3.11/logging/__init__.py)': 'logging',
  'ack (/a/m.py);poll (/a/m.py)': 'poll',
  'loads (/usr/lib/python3.12/json.py);_PyEval (libpython3.12.so)': 'loads',
  'deflate_slow (libz.so.1);clear_page_[k]': 'deflate_slow',
  'start_thread (libc.so.6);worker (libdb.so.1);merge (libdb.so.1);memcpy (libc.so.6)': 'merge',
  'main (m);sendto (libc.so.6);__x64_sys_sendto_[k]': 'the system call sendto',
  'ack (m);__dprintf_chk (libc.so.6)': 'logging',
  'Member.ack ([jvm]);java.io.PrintStream.println ([jvm])': 'logging',
  '<module> (/a/m.py);run (/usr/lib/python3.11/asyncio/events.py)': 'the event loop',
  '_PyEval_EvalFrameDefault (python3.11);PyDict_GetItem (python3.11)': 'the Python interpreter',
  'main;_PyEval_EvalFrameDefault': 'the Python interpreter',
  'call_stub;Interpreter': 'the Java interpreter',
}

test('each stack counts for what its author can change', () => {
  const charged = Object.keys(CHARGED).map((stack) => [
    stack,
    rankCosts(folded(`${stack} 1`))[0]?.name,
  ])
  assert.deepEqual(Object.fromEntries(charged), CHARGED)
})

test('an activity adds up over its callers, and names one that has most of it', () => {
  const rank = (inProbe: number) =>
    rankCosts(
      folded(`main.a;log.Print 30\nmain.b;log.Print ${inProbe}\nmain.a 20\n(idle) 900`),
    ).map(({ name, weight, share, caller }) => [name, weight, share, caller?.name])
  assert.deepEqual(rank(50), [
    ['logging', 80, 0.8, 'main.b'],
    ['main.a', 20, 0.2, undefined],
  ])
  assert.deepEqual(rank(30)[0], ['logging', 60, 0.75, undefined])
})

test('a stack without the program counts for the innermost library function outside an activity', () => {
  const at = (name: string) => `${name} (/go/pkg/mod/x@v1.0.0/x.go)`
  const [stream, compact] = [at('a.io/db.stream'), at('a.io/db.compact')]
  const profile = folded(`${stream};${compact};fmt.Sprintf;runtime.mallocgc 40
${stream};${compact};${at('github.com/ugorji/go/codec.Encode')} 10
${at(`${LIST}.handleUser`)};${at('a.io/db.NotifyMsg')};runtime.memmove 20
${at(`${LIST}.handleUser`)};${at('a.io/metrics.Count')} 15
main.save;${compact} 8
${stream};${compact};log.Printf 7`)
  assert.deepEqual(
    rankCosts(profile).map(({ name, weight }) => [name, weight]),
    [
      ['a.io/db.compact', 50],
      ['a.io/db.NotifyMsg', 20],
      [`${LIST}.handleUser`, 15],
      ['main.save', 8],
      ['logging', 7],
    ],
  )
})

test('time asleep counts for the function that slept', () => {
  const profile = folded('ack (m);nanosleep (libc.so.6) 9')
  assert.equal(rankCosts({ ...profile, kind: 'off-cpu' })[0]?.name, 'ack')
})

test('a type argument decides neither the owner nor the activity of a function', () => {
  const view = viewOf(
    folded(`main.list;slices.Clone[go.shape.[]*${LIST}.Node] 60
${LIST}.gossip 10
main.keep[go.shape.*go.uber.org/zap.Logger] 30`),
  )
  assert.equal(view.gossipLibrary?.share, 0.1)
  assert.equal(view.activities, undefined)
  assert.deepEqual([view.costs?.[0]?.name, view.costs?.[0]?.share], ['main.list', 0.6])
  assert.equal(originOf('slices.pdqsort[go.shape.int]', ''), 'stdlib')
  assert.equal(
    originOf('<alloc::vec::Vec<<T as app::Id>::Key> as core::ops::Drop>::drop', 'app'),
    'stdlib',
  )
  assert.equal(originOf('<alloc::vec::Vec<u8> as app::Encode>::encode', 'app'), 'own')
})
