/** Builds parsed system calls directly, and small synthetic captures of a probing member. */
import type {
  Syscall,
  SyscallMessage,
  SyscallSink,
} from '../../analysis/syscalls/readers/syscall.ts'

export type FakeSyscall = {
  readonly tid?: number
  readonly name?: string
  /** All times in this file are in microseconds. */
  readonly atUs?: number
  readonly tookUs?: number
  readonly result?: number
  readonly errno?: string
  readonly fd?: number
  readonly descriptor?: string
  readonly messages?: readonly SyscallMessage[]
}

function fakeSyscall(fake: FakeSyscall = {}): Syscall {
  const { tid = 1, name = 'getpid', atUs = 0, tookUs = 10, errno = '' } = fake
  const { result = errno === '' ? 0 : -1, fd = -1, descriptor = '', messages = [] } = fake
  return {
    tid,
    name,
    startNs: atUs * 1e3,
    durationNs: tookUs * 1e3,
    result,
    errno,
    fd: () => fd,
    descriptor: () => descriptor,
    messages: () => messages,
  }
}

export function feed<Sink extends SyscallSink>(sink: Sink, fakes: readonly FakeSyscall[]): Sink {
  for (const fake of fakes) sink.call(fakeSyscall(fake))
  return sink
}

/** Encodes a text message such as `ping 42`, which `decodeWords` can decode. */
export function words(text: string, peer = '127.0.0.1:9001'): SyscallMessage {
  const bytes = new TextEncoder().encode(text)
  return { peer, bytes, sizeBytes: bytes.length }
}

export function decodeWords(bytes: Uint8Array) {
  const [, kind, sequence] =
    /^(ping|ack|ping-req|gossip)(?: (\d+))?$/.exec(new TextDecoder().decode(bytes)) ?? []
  if (kind === undefined) return undefined
  if (sequence === undefined) return { kind, text: kind }
  return { kind, sequence: Number(sequence), text: `${kind} #${sequence}` }
}

const SOCKET = { fd: 5, descriptor: 'UDP:[127.0.0.1:9000]' }

export function sends(
  text: string,
  fake: FakeSyscall & { readonly peer?: string } = {},
): FakeSyscall {
  const message = words(text, fake.peer)
  return { name: 'sendto', ...SOCKET, result: message.sizeBytes, messages: [message], ...fake }
}

export function receives(
  text: string,
  fake: FakeSyscall & { readonly peer?: string } = {},
): FakeSyscall {
  const message = words(text, fake.peer)
  return { name: 'recvfrom', ...SOCKET, result: message.sizeBytes, messages: [message], ...fake }
}

/**
 * The calls of a Node process that probes two peers. Each cycle sends a ping, waits, receives the ack, and gets EAGAIN
 * on a second read. `rttUs` is the time from the send to the ack.
 */
export function probing(cycles: number, { rttUs = 100, gapUs = 10_000 } = {}): FakeSyscall[] {
  return Array.from({ length: cycles }, (_, index) => {
    const atUs = index * gapUs
    const peer = `127.0.0.1:${9001 + (index % 2)}`
    return [
      sends(`ping ${index}`, { atUs, tookUs: 20, peer }),
      { name: 'epoll_pwait', fd: 3, atUs: atUs + 22, tookUs: rttUs - 40, result: 1 },
      receives(`ack ${index}`, { atUs: atUs + rttUs - 15, tookUs: 15, peer }),
      { name: 'recvfrom', ...SOCKET, atUs: atUs + rttUs + 2, tookUs: 5, errno: 'EAGAIN' },
      {
        name: 'epoll_pwait',
        fd: 3,
        atUs: atUs + rttUs + 10,
        tookUs: gapUs - rttUs - 20,
        result: 0,
      },
    ]
  }).flat()
}

/** The same prober, which also answers one ping from a peer in each period. */
export function probingAndAnswering(cycles: number): FakeSyscall[] {
  const answers = Array.from({ length: cycles }, (_, index) => {
    const atUs = index * 10_000 + (index % 2 === 0 ? 3700 : 6100)
    const peer = `127.0.0.1:${9001 + (index % 2)}`
    return [
      receives(`ping ${index}`, { atUs, peer }),
      sends(`ack ${index}`, { atUs: atUs + 40, peer }),
    ]
  })
  const endUs = ({ atUs = 0, tookUs = 10 }: FakeSyscall) => atUs + tookUs
  return [...probing(cycles), ...answers.flat()].sort((a, b) => endUs(a) - endUs(b))
}

/** A member that answers 40 pings, and spends 2 ms in this call before each ack. */
export function waitingBeforeAcks(name: string, { waiter = 1, sender = 1 } = {}): FakeSyscall[] {
  return Array.from({ length: 40 }, (_, index) => {
    const atUs = index * 100_000
    return [
      receives(`ping ${index}`, { atUs }),
      { name, tid: waiter, atUs: atUs + 20, tookUs: 2000 },
      sends(`ack ${index}`, { tid: sender, atUs: atUs + 2050 }),
      { name: 'poll', atUs: atUs + 2100, tookUs: 97_000 },
    ]
  }).flat()
}
