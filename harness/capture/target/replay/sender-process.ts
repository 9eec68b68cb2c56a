/**
 * A process in a member's network namespace that sends one request for each line of its input, and ends with that input.
 * It ignores replies and errors, because the harness sees in the packets what was answered.
 */
import { createSocket } from 'node:dgram'
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { hostOf, portOf } from '../../../../analysis/readers/packets/address.ts'
import { SENDER_PORTS, type SendOrder } from './send-order.ts'

const REPLY_MS_MAX = 500
/** By target. Each has had the reply to its last request. */
const idleConnections = new Map<string, Socket>()
let socketCount = 0

function nextPort(): number {
  return SENDER_PORTS.first + (socketCount++ % SENDER_PORTS.count)
}

function sendDatagram({ to }: SendOrder, payload: Buffer): void {
  const socket = createSocket('udp4').on('error', () => {})
  const timer = setTimeout(() => socket.close(), REPLY_MS_MAX)
  socket.once('message', () => {
    clearTimeout(timer)
    socket.close()
  })
  socket.bind(nextPort(), () => socket.send(payload, portOf(to), hostOf(to)))
}

function sendOverTcp({ to, reusesConnection }: SendOrder, payload: Buffer): void {
  const idle = idleConnections.get(to)
  idleConnections.delete(to)
  const socket = idle?.writable ? idle : openConnection(to)
  socket.once('data', () => {
    if (reusesConnection && !idleConnections.has(to)) idleConnections.set(to, socket)
    else socket.end()
  })
  socket.write(payload)
}

function openConnection(to: string): Socket {
  const socket = connect({
    host: hostOf(to),
    port: portOf(to),
    localPort: nextPort(),
    noDelay: true,
  })
  socket.setTimeout(REPLY_MS_MAX, () => socket.destroy())
  return socket.on('data', () => {}).on('error', () => {})
}

process.stdout.write('ready\n')
for await (const line of createInterface({ input: process.stdin })) {
  const order = JSON.parse(line) as SendOrder
  const send = order.protocol === 'udp' ? sendDatagram : sendOverTcp
  send(order, Buffer.from(order.base64, 'base64'))
}
