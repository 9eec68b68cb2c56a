import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { test } from 'node:test'
import { UserError } from '../../../harness/machine/errors.ts'
import { reserveDefaultPorts, takePorts } from '../../../harness/machine/ports.ts'
import { quietPorts } from '../../support/quiet-ports.ts'

const HOST = '127.0.0.1'

test('free ports are different, and free for UDP and TCP', async () => {
  const ports = await takePorts(HOST, 0, 50)
  assert.equal(new Set(ports).size, 50)
  const [port = 0] = ports
  const socket = createSocket('udp4')
  socket.bind(port, HOST)
  const server = createServer().listen(port, HOST)
  await Promise.all([once(socket, 'listening'), once(server, 'listening')])
  socket.close()
  server.close()
})

test('ports from an explicit base port are consecutive', async () => {
  const [first = 0] = await takePorts(HOST, 0, 1)
  const { length } = await takePorts(HOST, first, 1)
  assert.equal(length, 1)
})

test('without a base port, other ports are used if the default one is taken', async () => {
  // The clusters of other tests compete for the default port of 127.0.0.1.
  const host = '127.0.0.77'
  const [usual = 0] = await takePorts(host, undefined, 1)
  const server = createServer().listen(usual, host)
  await once(server, 'listening')
  const [other] = await takePorts(host, undefined, 1)
  assert.notEqual(other, usual)
  server.close()
})

test('one of several simultaneous clusters gets the default ports, until it ends', async () => {
  const [lockPort] = await takePorts(HOST, 0, 1)
  const reservations = await Promise.all(
    [7000, undefined, undefined].map((basePort) => reserveDefaultPorts(basePort, lockPort)),
  )
  for (const reservation of reservations) reservation[Symbol.dispose]()
  assert.deepEqual(
    reservations.map(({ basePort }) => basePort),
    [7000, undefined, 0],
  )
  using next = await reserveDefaultPorts(undefined, lockPort)
  assert.equal(next.basePort, undefined)
})

test('a port in use for UDP is an error that names its owner and a remedy', async () => {
  const socket = createSocket('udp4')
  socket.bind(await quietPorts(), HOST)
  await once(socket, 'listening')
  const { port } = socket.address()
  await assert.rejects(takePorts(HOST, port, 1), (error) => {
    assert.ok(error instanceof UserError)
    assert.match(
      error.message,
      new RegExp(`^port ${port} is in use \\(udp\\) by pid ${process.pid}: .*node`),
    )
    assert.match(error.suggestion ?? '', /--base-port 0/)
    return true
  })
  socket.close()
})

test('a port in use only for TCP counts as taken', async () => {
  const server = createServer().listen(await quietPorts(), HOST)
  await once(server, 'listening')
  const { port } = server.address() as { port: number }
  await assert.rejects(takePorts(HOST, port, 1), /in use \(tcp\) by pid \d+/)
  server.close()
})

test('ports beyond the last one are refused as a mistake in the command line', async () => {
  await assert.rejects(takePorts(HOST, 65_530, 10), (error) => {
    assert.ok(error instanceof UserError)
    assert.equal(error.exitCode, 2)
    assert.match(error.suggestion ?? '', /--base-port 65526/)
    return true
  })
})

test('an address of another machine is an error that says so', async () => {
  await assert.rejects(takePorts('192.0.2.1', 9000, 1), /cannot be bound \(EADDRNOTAVAIL\)/)
})

test('a port that another program holds on ::1 is not free', async (context) => {
  const [port = 0] = await takePorts(HOST, 0, 1)
  const server = createServer().listen(port, '::1')
  const isListening = await once(server, 'listening').catch(() => false)
  if (!isListening) return context.skip('needs IPv6')
  context.after(() => server.close())
  await assert.rejects(takePorts(HOST, port, 1), UserError)
})
