/** The portable transport, through Node's own sockets: node:dgram and node:net on one port. */
import { DatagramSocket } from './datagram-socket.ts'
import { listen } from './listen.ts'
import type { Transport, TransportOptions } from './transport.ts'

/** Listens; rejects with a `BindError` that says what to do. */
export async function openNodeTransport(options: TransportOptions): Promise<Transport> {
  const { host, port, datagramBytesMax, nowMs, streamKey } = options
  const { datagrams, streams } = await listen(host, port, streamKey, (addresses) =>
    DatagramSocket.bind(host, port, { addresses, datagramBytesMax, nowMs }),
  )
  return {
    name: 'dgram',
    host,
    port: datagrams.port,
    start: (receiver) => {
      datagrams.start(receiver)
      streams.start(receiver)
    },
    buffer: () => datagrams.buffer(),
    send: (sizeBytes, to) => datagrams.send(sizeBytes, to),
    // `send` sends at once.
    flush: () => true,
    streams: () => streams,
    close: async () => {
      await Promise.all([datagrams.close(), streams.close()])
    },
  }
}
