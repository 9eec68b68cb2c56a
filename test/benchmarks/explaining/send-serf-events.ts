/** Runs in a Serf member's namespace and submits user events over RPC faster than gossip can spread them. */
import { connect } from 'node:net'

const RPC_PORT = 7373
const EVENTS = 2000

/** MessagePack for a map of at most 15 short strings and integers. */
function encode(fields: Readonly<Record<string, string | number>>): Buffer {
  const entries = Object.entries(fields)
  const bytes = entries
    .flat()
    .flatMap((value) =>
      typeof value === 'number'
        ? [0xcd, value >> 8, value & 255]
        : [0xda, value.length >> 8, value.length & 255, ...Buffer.from(value)],
    )
  return Buffer.from([0x80 | entries.length, ...bytes])
}

const socket = connect(RPC_PORT, '127.0.0.1').resume()
socket.write(encode({ Command: 'handshake', Seq: 0 }))
socket.write(encode({ Version: 1 }))
for (let sequence = 1; sequence <= EVENTS; sequence++) {
  socket.write(encode({ Command: 'event', Seq: sequence }))
  socket.write(encode({ Name: `deploy-${sequence}`, Payload: 'x'.repeat(400) }))
}
socket.end()
