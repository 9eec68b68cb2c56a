/** Small recordings in the formats of async-profiler and py-spy. */

type Field = number | string

function encode(field: Field): number[] {
  if (typeof field === 'string') return [3, Buffer.byteLength(field), ...Buffer.from(field)]
  return field < 128 ? [field] : [128 + (field % 128), ...encode(Math.floor(field / 128))]
}

/** Its size is padded to two bytes. */
function event(fields: readonly Field[]): number[] {
  const body = fields.flatMap(encode)
  const size = body.length + 2
  return [128 + (size % 128), size >> 7, ...body]
}

/** Thread 700 runs at 1 s, and sleeps from 2 to 5 s. Two more samples show the profiler itself, and a wall-clock sample of work. */
export function jfrRecording(): Buffer {
  const samples = [
    [101, 1e9, 700, 1, 0],
    [101, 1.1e9, 700, 3, 0],
    [119, 1.2e9, 700, 1, 1, 1, 0],
    [119, 2e9, 700, 2, 2, 31, 3e9],
  ].flatMap(event)
  const pool = (type: number, ...constants: Field[][]): Field[] => [
    type,
    constants.length,
    ...constants.flat(),
  ]
  const [answer, park, handler] = [
    [1, 12, 0, 0],
    [2, 0, 0, 4],
    [3, 0, 0, 4],
  ] as const
  const pools = [
    pool(25, [2, 'STATE_SLEEPING']),
    pool(22, [700, 'main', 700, 'main', 1]),
    pool(26, [1, 0, 1, ...answer], [2, 0, 2, ...park, ...answer], [3, 0, 1, ...handler]),
    pool(28, [1, 1, 2, 0, 0, 0], [2, 2, 4, 0, 256, 0], [3, 2, 5, 0, 256, 0]),
    pool(21, [1, 0, 1, 1, 0], [2, 0, 3, 0, 0]),
    pool(30, [1, 1]),
    pool(
      31,
      [1, 'app/Member'],
      [2, 'answer'],
      [3, 'libjvm.so'],
      [4, 'park'],
      [5, 'WallClock::signalHandler'],
    ),
  ]
  const header = Buffer.alloc(68)
  const file = Buffer.from([
    ...header,
    ...samples,
    ...event([1, 0, 0, 0, 1, pools.length, ...pools.flat()]),
  ])
  file.write('FLR')
  file.writeBigUInt64BE(BigInt(file.length), 8)
  file.writeBigUInt64BE(BigInt(header.length + samples.length), 16)
  return file
}

/** Thread 71 is in `answer` from 2 to 3 s. The other thread has only an address, as before Python 3.11. */
export const PY_SPY_TRACE = JSON.stringify(
  [
    [16, 1e6, 'B', 'thread (71): MainThread'],
    [16, 1e6, 'B', 'main'],
    [32, 1e6, 'B', 'thread (0x20)'],
    [32, 1e6, 'B', 'probe'],
    [16, 2e6, 'E', 'main'],
    [16, 2e6, 'B', 'main'],
    [16, 2e6, 'B', 'answer'],
    [16, 3e6, 'E', 'answer'],
  ].map(([tid, ts, ph, name]) => ({ tid, ts, ph, name, args: { filename: '/srv/member.py' } })),
)
