/** Minimized inputs that once broke a decoder. fuzzing.test.ts replays them as regression tests. */
import type { Swelling } from './inputs.ts'
import type { TargetName } from './targets.ts'

export type KnownInput = {
  readonly name: TargetName
  readonly what: string
  /** Latin-1 text: one character per byte. */
  readonly input: string | Swelling
}

export const FINDINGS: readonly KnownInput[] = [
  {
    name: 'strace',
    what: 'a time of day after more hours than there will ever be',
    input: `${'9'.repeat(400)}:40:46.222025 close(3) = 0\n`,
  },
  {
    name: 'strace',
    what: 'a gap of more seconds than there will ever be',
    input: `(+ ${'9'.repeat(400)}.222025) close(3) = 0\n`,
  },
  {
    name: 'strace',
    what: 'a call that took longer than there will ever be time',
    input: `close(3) = 0 <${'9'.repeat(400)}.000012>\n`,
  },
  {
    name: 'strace',
    what: 'one that took as many seconds as a number holds, and more nanoseconds',
    input: `close(3) = 0 <${'9'.repeat(302)}.000012>\n`,
  },
  {
    name: 'bpftrace',
    what: 'one long line that is nothing',
    input: { head: '', units: ['W9'], tail: '\n' },
  },
  {
    name: 'strace',
    what: 'a socket with many arrows and no end',
    input: { head: 'write(5<UDP:[', units: ['->'], tail: '>, "x", 1) = 1\n' },
  },
  {
    name: 'strace',
    what: 'datagrams with brackets that nothing closes',
    input: {
      head: 'sendmmsg(5, [',
      units: ['{msg_hdr={msg_name=<"x"}, '],
      tail: '], 9, 0) = 999999999\n',
    },
  },
  {
    name: 'strace',
    what: 'torn lines that are full of slashes',
    input: { head: '', units: [`read(${'/'.repeat(1000)}\n`], tail: '' },
  },
  {
    name: 'strace',
    what: 'calls that go on in threads nobody knows',
    input: {
      head: '',
      units: ['77 read(3, <unfinished ...>\n', '<... write resumed>) = 0\n'],
      tail: '',
      counts: 0,
    },
  },
  {
    name: 'perf-trace',
    what: 'a duration of nothing but blanks',
    input: { head: '1.5 (', units: [' '], tail: 'x' },
  },
  {
    name: 'probe-table',
    what: 'a quote that nothing closes',
    input: { head: 'x"\n', units: ['a,b,1.0,1.0,0.1,acked\n'], tail: '' },
  },
  {
    name: 'samples',
    what: 'a number that ends in a letter',
    input: { head: '', units: ['1'], tail: 'x' },
  },
  {
    name: 'samples',
    what: 'lists in lists in lists',
    input: `[${'['.repeat(20_000)}${']'.repeat(20_000)}]`,
  },
  {
    name: 'swim-rs',
    what: 'round trips that are never closed',
    input: { head: '', units: ['Received ACK seq=1 from a (RTT: '], tail: '' },
  },
  {
    name: 'swim-rs',
    what: 'statistics in statistics',
    input: { head: '', units: ['RTT: min='], tail: '' },
  },
  {
    name: 'perf-script',
    what: 'a function of very many pieces',
    input: { head: 'a 1 1.0: 5 cpu-clock: \n\t12 f', units: ['.cold'], tail: 'x (/bin/a)\n' },
  },
  {
    name: 'perf-stat',
    what: 'a thread with a number that no kernel gives',
    input: 'a-55555555555555550,1,,instructions,1,100.00,,',
  },
  {
    name: 'prof-log',
    what: 'a state that every object has',
    input: '{"code":[],"ticks":[{"tm":1,"vm":"__proto__","s":[]}]}',
  },
  {
    name: 'prof-log',
    what: 'functions that are lists in lists in lists',
    input: `{"code":[],"ticks":[{"tm":1,"s":${'['.repeat(20_000)}${']'.repeat(20_000)}}]}`,
  },
  {
    name: 'cpu-profile',
    what: 'half a hit',
    input: '{"nodes":[{"id":1,"hitCount":1.5}]}',
  },
  {
    name: 'probe-table',
    what: 'a time that is finer than any in a table',
    input: 'a,b,1.0,18.1489143895,0.1,acked',
  },
  {
    name: 'view-table',
    what: 'a time that no clock reaches',
    input: '1111111111111111111111,a,b,alive,1,joined,',
  },
  {
    name: 'perf-script',
    what: 'a period that is no number any more',
    input: `a 1 1.0: ${'9'.repeat(400)} cpu-clock: `,
  },
  { name: 'view-table', what: 'a zero below zero', input: '-0,a,b,alive,1,joined,' },
  {
    name: 'bpftrace',
    what: 'a datagram smaller than none',
    input: `@even_data[12, 13, 299, 1000, 2000, 2, 30, 1, -11400${', 0'.repeat(8)}]: 1`,
  },
]
