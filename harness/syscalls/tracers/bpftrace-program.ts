/**
 * Generates the program that bpftrace runs. It records when each system call began and ended, its result, and the first
 * bytes of the UDP datagrams that it carried. Of a call on any other socket, it records no data.
 *
 * Printing each call as it ends would wake bpftrace every time, which doubled the RTT of the fast transport. Calls are
 * therefore buffered in two sets of kernel maps that swap every second: one is filled while the other is printed.
 * To check: `swimbench overhead --arm bpftrace` shows the current cost of tracing.
 *
 * The format of a capture:
 *
 *     # …                                the header, see `analysis/syscalls/readers/capture-header.ts`
 *     @even[CALL]: 1                     a call without datagrams; or @odd[…]
 *     @even_data[CALL, DATAGRAM]: 1      a datagram of a call; or @odd_data[…]
 *     @seen: N                           the last line: the number of calls that the capture should hold
 */
import type { OpenDescriptor } from './open-descriptors.ts'

/**
 * Struct layout on all 64-bit Linux machines: the offsets of msghdr.msg_iov and mmsghdr.msg_len, and mmsghdr's size.
 */
const IOV_OFFSET = 16
const LENGTH_OFFSET = 56
const MESSAGE_BYTES = 64
/** The number of datagrams recorded per call. The call's result still counts all of them. */
const DATAGRAMS_RECORDED = 4
/** The 8-byte words recorded per datagram. This is enough for Serf's acks, whose sequence number comes last. */
const DATA_WORDS = 20
const ADDRESS_WORDS = 3
const WORD_BYTES = 8
const [AF_INET6, SOCK_DGRAM, IPPROTO_UDP, MSG_TRUNC] = [10, 2, 17, 0x20]
/** How many calls a line of the header lists. */
const CALLS_PER_LINE = 24

/** The first line of a capture begins with this. */
export const CAPTURE_MARK = '# swimbench bpftrace 2'

/** The calls that carry datagrams, and what their second argument points to. */
const CALLS_BY_POINTEE = {
  buffer: ['sendto', 'recvfrom'],
  message: ['sendmsg', 'recvmsg'],
  messages: ['sendmmsg', 'recvmmsg'],
}

type Pointee = keyof typeof CALLS_BY_POINTEE

export type BpftraceRequest = {
  readonly pids: readonly number[]
  /** Names by number, of all calls of this architecture. */
  readonly names: ReadonlyMap<number, string>
  /** The calls to record; undefined means all. */
  readonly wanted: ReadonlySet<string> | undefined
  readonly descriptors: readonly OpenDescriptor[]
  /** The clock that the installed bpftrace reads as `nsecs`. */
  readonly clock: 'monotonic' | 'boot'
}

export function bpftraceProgram(request: BpftraceRequest): string {
  const { pids, names, wanted, clock } = request
  const now = clock === 'monotonic' ? 'nsecs(monotonic)' : 'nsecs'
  const calls = [...names].filter(([, name]) => wanted?.has(name) ?? true)
  const pidCondition = pids.length === 1 ? `pid == ${pids[0]}` : '@watched[pid]'
  const numbers = calls.map(([number]) => number)
  const callCondition = wanted === undefined ? '1' : isAnyOf(numbers)
  const watched = pids.length === 1 ? [] : pids.map((pid) => `@watched[${pid}] = 1;`)
  return [
    'BEGIN {',
    '@odds = 0;',
    ...watched,
    ...headerOf(request, calls).map((line) => `printf("${line}\\n");`),
    '}',
    `tracepoint:raw_syscalls:sys_enter /${pidCondition}/ {`,
    // The timestamp is read first, so that the statements after it do not delay it.
    `$from = ${now}; $id = (int64)args->id;`,
    ...findDatagram(calls),
    `if (${callCondition}) { @call[tid] = ($from, args->args[0], $pointer, args->args[4], $id); }`,
    '}',
    // A call that had begun before the tool attached has no start time, and is left out.
    `tracepoint:raw_syscalls:sys_exit /${pidCondition}/ {`,
    `$to = ${now}; $result = (int64)args->ret; $id = (int64)args->id; $call = @call[tid];`,
    'if ($call.0 != 0) {',
    'delete(@call[tid]);',
    // A call that ended before this probe was attached leaves a stale entry, which must not be paired with the exit of
    // another call. The exit event of rt_sigreturn has no call number (-1).
    'if ($id == $call.4 || $id == -1) {',
    '$id = $call.4; @seen = count();',
    ...recordCall(calls),
    '}',
    '}',
    '}',
    'interval:s:1 {',
    `if (@odds == 0) { @odds = 1; ${print('even')} } else { @odds = 0; ${print('odd')} }`,
    '}',
    // bpftrace prints what is left in the other maps when it ends.
    `END { clear(@call); clear(@odds); ${watched.length === 0 ? '' : 'clear(@watched);'} }`,
  ].join('\n')
}

function headerOf({ clock, descriptors }: BpftraceRequest, calls: Calls): string[] {
  const lines = [`${CAPTURE_MARK} clock=${clock}`]
  for (let from = 0; from < calls.length; from += CALLS_PER_LINE) {
    const lineCalls = calls.slice(from, from + CALLS_PER_LINE)
    lines.push(`# calls ${lineCalls.map(([number, name]) => `${number}=${name}`).join(' ')}`)
  }
  const safeDescriptors = descriptors.filter(({ what }) => SAFE_IN_PROGRAM.test(what))
  return [...lines, ...safeDescriptors.map(({ pid, fd, what }) => `# fd ${pid} ${fd} ${what}`)]
}

/** Text that is safe inside a string literal of the program, and that printf does not interpret. */
const SAFE_IN_PROGRAM = /^[\w:[\]./>-]+$/

type Calls = readonly (readonly [number, string])[]

function numbersOf(calls: Calls, names: readonly string[]): number[] {
  return calls.flatMap(([number, name]) => (names.includes(name) ? [number] : []))
}

/** The statements that set `$pointer` to the second argument of a call if the kernel has its socket as UDP, and otherwise to zero. */
function findDatagram(calls: Calls): string[] {
  const numbers = numbersOf(calls, Object.values(CALLS_BY_POINTEE).flat())
  return [
    '$pointer = (uint64)0;',
    `if (${isAnyOf(numbers)}) {`,
    `$file = *(uint64*)kptr((uint64)curtask->files->fdt->fd + ${WORD_BYTES} * (args->args[0] & 0xffffffff));`,
    '$socket = ((struct socket*)((struct file*)$file)->private_data)->sk;',
    `if ($socket->sk_type == ${SOCK_DGRAM}) { if ($socket->sk_protocol == ${IPPROTO_UDP}) { $pointer = args->args[1]; } }`,
    // With this flag, the result of recvfrom can exceed its buffer.
    `if ((${isAnyOf(numbersOf(calls, ['recvfrom']))}) && (args->args[3] & ${MSG_TRUNC}) != 0) {`,
    `if (args->args[2] < ${DATA_WORDS * WORD_BYTES}) { $pointer = (uint64)0; } }`,
    '}',
  ]
}

/** The statements that record a call in the map for its kind. */
function recordCall(calls: Calls): string[] {
  const branches = (['buffer', 'message', 'messages'] as const).flatMap((pointee) => {
    const numbers = numbersOf(calls, CALLS_BY_POINTEE[pointee])
    return numbers.length === 0
      ? []
      : [`if ($result > 0 && $call.2 != 0 && (${isAnyOf(numbers)})) { ${datagrams(pointee)} } else`]
  })
  return branches.length === 0 ? [add('', CALL_KEY)] : [...branches, `{ ${add('', CALL_KEY)} }`]
}

const CALL_KEY = ['pid', 'tid', '$id', '$call.0', '$to', '$result', '(int64)$call.1']

function datagrams(pointee: Pointee): string {
  const find = (message: number): string =>
    `$message = $call.2 + ${message * MESSAGE_BYTES}; $name = *(uint64*)uptr($message);` +
    `$iov = *(uint64*)uptr($message + ${IOV_OFFSET}); $data = *(uint64*)uptr($iov);` +
    `$room = *(uint64*)uptr($iov + ${WORD_BYTES});`
  if (pointee === 'buffer')
    return `$data = $call.2; $name = $call.3; $room = (uint64)$result; ${datagram(0, '$result')}`
  if (pointee === 'message') return `${find(0)} ${datagram(0, '$result')}`
  return Array.from({ length: DATAGRAMS_RECORDED }, (_, message) => {
    const size = `$size = (int64)*(uint32*)uptr($message + ${LENGTH_OFFSET});`
    return `if ($result > ${message}) { ${find(message)} ${size} ${datagram(message, '$size')} }`
  }).join(' ')
}

/** The statement that records one datagram as a fixed number of words, and the size of its first buffer for `trimDatagram`. */
function datagram(index: number, size: string): string {
  const word = (condition: string, pointer: string, at: number): string =>
    `(${condition} ? *(uint64*)uptr(${pointer} + ${at * WORD_BYTES}) : (uint64)0)`
  const address = Array.from({ length: ADDRESS_WORDS }, (_, at) => word('$name != 0', '$name', at))
  const data = Array.from({ length: DATA_WORDS }, (_, at) =>
    word(`${size} > ${at * WORD_BYTES}`, '$data', at),
  )
  return add('_data', [...CALL_KEY, `(int64)${index}`, size, ...address, ...data, '$room'])
}

/**
 * Turns a line of the output into one of the capture. It clears the bytes after the end of a datagram, its first buffer and its
 * address, which may be left over from anything that the process has read. The program has no stack to spare for this.
 */
export function trimDatagram(line: string): string {
  const [, map, key] = /^(@\w+_data)\[([-\d, ]*)/.exec(line) ?? []
  if (map === undefined || key === undefined) return line
  // A killed bpftrace leaves an incomplete line.
  if (!line.endsWith(']: 1')) return ''
  const fields = key.split(', ')
  const head = fields.splice(0, CALL_KEY.length + 2)
  const keptBytes = Math.min(Number(head.at(-1)), Number(fields.pop()))
  const words = BigUint64Array.from(fields, BigInt)
  const bytes = Buffer.from(words.buffer)
  const dataAt = ADDRESS_WORDS * WORD_BYTES
  if (bytes[0] !== AF_INET6) bytes.subarray(WORD_BYTES, dataAt).fill(0)
  bytes.subarray(dataAt + keptBytes).fill(0)
  return `${map}[${[...head, ...words].join(', ')}]: 1`
}

function add(suffix: string, key: readonly string[]): string {
  const value = `[${key.join(', ')}] = 1;`
  return `if (@odds == 0) { @even${suffix}${value} } else { @odd${suffix}${value} }`
}

function print(parity: 'even' | 'odd'): string {
  return ['', '_data']
    .map((suffix) => `print(@${parity}${suffix}); clear(@${parity}${suffix});`)
    .join(' ')
}

function isAnyOf(numbers: readonly number[]): string {
  return numbers.map((number) => `$id == ${number}`).join(' || ') || '0'
}
