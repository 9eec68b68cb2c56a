import assert from 'node:assert/strict'
import { test } from 'node:test'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseJvmStacks } from '../../../../analysis/profiles/readers/jvm-stacks.ts'
import { parsePerfScript } from '../../../../analysis/profiles/readers/perf-script.ts'
import { withSubjectAsOwn } from '../../../../harness/profiles/symbols/own-code.ts'

const STACKS = `[main tid=7];app.Member.main_[0];app.Member.hash_[i] 5
[io 1 tid=8];java.lang.Thread.run_[0];app.Member$$Lambda$3.0x00007f01.run_[j];libc.so.6\`sendto;do_syscall_64_[k];udp_sendmsg_[k] 3
[io 2 tid=9];java.lang.Thread.run_[0];app.Member$$Lambda$9.0x00007f55.run_[1];io.netty.Loop.poll_[j] 2
`

test('threads are merged, and library and kernel time is charged to the own caller', () => {
  const profile = withSubjectAsOwn(parseJvmStacks(STACKS, 1, 20), '')
  const { shown, layers, ownFunctions, problems } = viewOf(profile)
  assert.deepEqual([shown, problems], [null, []])
  assert.deepEqual(
    layers.map(({ layer, self }) => [layer, self]),
    [
      ['own', 0.5],
      ['kernel', 0.3],
      ['library', 0.2],
      ['stdlib', 0],
    ],
  )
  assert.deepEqual(
    ownFunctions?.map(({ name, share }) => [name, share]),
    [
      ['app.Member.hash', 0.5],
      ['app.Member$$Lambda.run', 0.5],
    ],
  )
  assert.deepEqual(
    profile.frames.slice(0, 2).map(({ tiers }) => tiers),
    [{ interpreted: 5 }, { inlined: 5 }],
  )
})

test("perf's frames from a JVM, Python, vmlinux and a kernel module get their layers", () => {
  const [profile] = parsePerfScript(
    `java 7 1.0: 1000000 cpu-clock:
\tffffffffc0000010 nft_do_chain ([nf_tables])
\tffffffff81000010 udp_sendmsg (/usr/lib/debug/boot/vmlinux-6.1.0-18-amd64)
\t7f10 py::Member.probe:/srv/member.py (/tmp/perf-7.map)
\t7f20 int[] app.Member.hash(int, java.lang.String) (/tmp/perf-7.map)
\t7f30 Interpreter (/tmp/perf-7.map)
\t7f40 Ljava/lang/Thread;.run(Ljava/lang/String;)V (/tmp/perf-7.map)
`,
    { title: '' },
  )
  assert.deepEqual(
    profile?.frames.map(({ name, layer }) => `${name} ${layer}`),
    [
      'java.lang.Thread.run stdlib',
      'Interpreter stdlib',
      'app.Member.hash native',
      'Member.probe own',
      'udp_sendmsg kernel',
      'nft_do_chain kernel',
    ],
  )
})

test('a sample that stands for missed intervals has their time, and still counts once', () => {
  const stack = '[main tid=7];app.Member.main_[0];app.Member.hash_[i]'
  const other = '[main tid=7];app.Member.main_[0]'
  const { threads } = parseJvmStacks(`${stack} 5\n${other} 2\n`, 1000, 1, `${stack} 20000000\n`)
  const [{ tree }] = threads
  assert.deepEqual([...tree.samples].filter(Boolean).sort(), [2, 5])
  assert.deepEqual([...tree.self].filter(Boolean).sort(), [0.002, 0.02])
})
