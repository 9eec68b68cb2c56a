/** A common interface to both transports, so that the same tests run against each. */
import type { TestContext } from 'node:test'
import { monotonicClock } from '../../agent/runtime/clock.ts'
import { openLinuxTransport } from '../../agent/transport/linux/linux-transport.ts'
import { openNodeTransport } from '../../agent/transport/node-transport.ts'
import type { Transport } from '../../agent/transport/transport.ts'
import { clusterKeys } from '../../agent/wire/cluster-keys.ts'
import { FAST_PATH_MISSING, linuxThread } from './linux-thread.ts'
import { quietPorts } from './quiet-ports.ts'
import { RecordingReceiver } from './recording-receiver.ts'

export type Kind = {
  readonly name: 'dgram' | 'ffi'
  /** The reason to skip this transport's tests, or false. */
  readonly skip: string | false
  open(host: string, port: number): Promise<Transport>
  /** Lets promises and timers of the test run. */
  readonly letTestRun: () => void
}

export type Side = {
  readonly transport: Transport
  readonly told: RecordingReceiver
  readonly address: string
}

export const { nowMs } = monotonicClock()
const KEY = clusterKeys('test').streams

export const DGRAM: Kind = {
  name: 'dgram',
  skip: false,
  open: (host, port) =>
    openNodeTransport({ host, port, datagramBytesMax: 1400, nowMs, streamKey: KEY }),
  letTestRun: () => {},
}

export const FFI: Kind = {
  name: 'ffi',
  skip: FAST_PATH_MISSING,
  open: (host, port) => openLinuxTransport(linuxThread(), host, port, KEY),
  letTestRun: () => linuxThread().loop.letLibuvRun(),
}

export const KINDS: readonly Kind[] = [DGRAM, FFI]

/** Opens a transport on a free port that records what it receives. It is closed when the test ends. */
export async function side(
  t: TestContext,
  kind: Kind,
  host = '127.0.0.1',
  port = 0,
): Promise<Side> {
  const told = new RecordingReceiver(kind.letTestRun)
  const transport = await kind.open(host, port)
  t.after(() => transport.close())
  transport.start(told)
  if (kind === FFI) linuxThread().loop.start()
  const shown = host.includes(':') ? `[${host}]` : host
  return { transport, told, address: `${shown}:${transport.port}` }
}

/** A transport that has been closed. The kernel gives its port to no other socket, not even to one that connects to it. */
export async function goneSide(t: TestContext, kind: Kind, host?: string): Promise<Side> {
  const gone = await side(t, kind, host, await quietPorts())
  await gone.transport.close()
  return gone
}

/** Queues a datagram, which is sent by the next `flush` at the latest. */
export function give({ transport }: Side, text: string, to: string): void {
  const { buffer, byteOffset, byteLength } = transport.buffer()
  const sizeBytes = Buffer.from(buffer, byteOffset, byteLength).write(text, 'latin1')
  transport.send(sizeBytes, to)
}

export function send(from: Side, text: string, to: string): void {
  give(from, text, to)
  from.transport.flush()
}
