/** Minimized inputs that once broke a decoder. fuzzing.test.ts replays them as regression tests. */
import type { Swelling } from './inputs.ts'
import type { TargetName } from './targets.ts'

export type KnownInput = {
  readonly name: TargetName
  readonly what: string
  /** Latin-1 text: one character per byte. */
  readonly input: string | Swelling
}

export const KNOWN_INPUTS: readonly KnownInput[] = [
  {
    name: 'strace',
    what: 'a time of day whose hours overflow',
    input: `${'9'.repeat(400)}:40:46.222025 close(3) = 0\n`,
  },
  {
    name: 'strace',
    what: 'a relative time that overflows',
    input: `(+ ${'9'.repeat(400)}.222025) close(3) = 0\n`,
  },
  {
    name: 'strace',
    what: 'a call duration that overflows',
    input: `close(3) = 0 <${'9'.repeat(400)}.000012>\n`,
  },
  {
    name: 'strace',
    what: 'a call duration that overflows only in nanoseconds',
    input: `close(3) = 0 <${'9'.repeat(302)}.000012>\n`,
  },
  {
    name: 'bpftrace',
    what: 'one long unrecognized line',
    input: { head: '', units: ['W9'], tail: '\n' },
  },
  {
    name: 'strace',
    what: 'an unterminated socket description with many arrows',
    input: { head: 'write(5<UDP:[', units: ['->'], tail: '>, "x", 1) = 1\n' },
  },
  {
    name: 'strace',
    what: 'datagrams with unclosed brackets',
    input: {
      head: 'sendmmsg(5, [',
      units: ['{msg_hdr={msg_name=<"x"}, '],
      tail: '], 9, 0) = 999999999\n',
    },
  },
  {
    name: 'strace',
    what: 'truncated lines full of slashes',
    input: { head: '', units: [`read(${'/'.repeat(1000)}\n`], tail: '' },
  },
  {
    name: 'strace',
    what: 'calls that resume in unknown threads',
    input: {
      head: '',
      units: ['77 read(3, <unfinished ...>\n', '<... write resumed>) = 0\n'],
      tail: '',
      counts: 0,
    },
  },
  {
    name: 'perf-trace',
    what: 'a duration of only spaces',
    input: { head: '1.5 (', units: [' '], tail: 'x' },
  },
  {
    name: 'probe-table',
    what: 'an unclosed quote',
    input: { head: 'x"\n', units: ['a,b,1.0,1.0,0.1,acked\n'], tail: '' },
  },
  {
    name: 'samples',
    what: 'a number that ends in a letter',
    input: { head: '', units: ['1'], tail: 'x' },
  },
  {
    name: 'samples',
    what: 'deeply nested arrays',
    input: `[${'['.repeat(20_000)}${']'.repeat(20_000)}]`,
  },
  {
    name: 'swim-rs',
    what: 'unterminated RTT values',
    input: { head: '', units: ['Received ACK seq=1 from a (RTT: '], tail: '' },
  },
  {
    name: 'swim-rs',
    what: 'repeated RTT statistics on one line',
    input: { head: '', units: ['RTT: min='], tail: '' },
  },
  {
    name: 'perf-script',
    what: 'a function name with very many suffixes',
    input: { head: 'a 1 1.0: 5 cpu-clock: \n\t12 f', units: ['.cold'], tail: 'x (/bin/a)\n' },
  },
  {
    name: 'perf-stat',
    what: 'an impossibly large thread id',
    input: 'a-55555555555555550,1,,instructions,1,100.00,,',
  },
  {
    name: 'prof-log',
    what: 'a VM state named __proto__',
    input: '{"code":[],"ticks":[{"tm":1,"vm":"__proto__","s":[]}]}',
  },
  {
    name: 'prof-log',
    what: 'a stack of deeply nested arrays',
    input: `{"code":[],"ticks":[{"tm":1,"s":${'['.repeat(20_000)}${']'.repeat(20_000)}}]}`,
  },
  {
    name: 'cpu-profile',
    what: 'a fractional hit count',
    input: '{"nodes":[{"id":1,"hitCount":1.5}]}',
  },
  {
    name: 'probe-table',
    what: 'a time with more decimals than the table writes',
    input: 'a,b,1.0,18.1489143895,0.1,acked',
  },
  {
    name: 'view-table',
    what: 'an impossibly large time',
    input: '1111111111111111111111,a,b,alive,1,joined,',
  },
  {
    name: 'perf-script',
    what: 'a sample period that overflows',
    input: `a 1 1.0: ${'9'.repeat(400)} cpu-clock: `,
  },
  { name: 'view-table', what: 'negative zero', input: '-0,a,b,alive,1,joined,' },
  {
    name: 'bpftrace',
    what: 'a negative datagram size',
    input: `@even_data[12, 13, 299, 1000, 2000, 2, 30, 1, -11400${', 0'.repeat(8)}]: 1`,
  },
  {
    name: 'log',
    what: 'an unclosed list of two-digit numbers',
    input: `{"MESSAGE":[${'32,'.repeat(40)}32TAMP"\n`,
  },
  {
    name: 'secrets',
    what: 'a list of two-digit numbers that is too long for a key',
    input: `[${'11, '.repeat(40)}11]`,
  },
]
