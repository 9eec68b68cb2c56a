import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { test } from 'node:test'
import { listenersOf, portOwner } from '../../../harness/machine/port-owner.ts'
import { quietPorts } from '../../support/quiet-ports.ts'

test('the owner of a UDP port is found', async () => {
  const socket = createSocket('udp4')
  socket.bind(await quietPorts(), '127.0.0.1')
  await once(socket, 'listening')
  const owner = await portOwner(socket.address().port)
  socket.close()
  assert.equal(owner?.pid, process.pid)
  assert.equal(owner?.protocol, 'udp')
  assert.match(owner?.command ?? '', /node/)
})

test('the owner of a TCP port is found, also when it listens on IPv6', async () => {
  const server = createServer().listen(await quietPorts(), '::')
  await once(server, 'listening')
  const owner = await portOwner((server.address() as { port: number }).port)
  server.close()
  assert.deepEqual([owner?.pid, owner?.protocol], [process.pid, 'tcp'])
})

test('an unused port has no owner', async () => {
  const socket = createSocket('udp4')
  socket.bind(await quietPorts(), '127.0.0.1')
  await once(socket, 'listening')
  const { port } = socket.address()
  await new Promise<void>((resolve) => socket.close(resolve))
  assert.equal(await portOwner(port), undefined)
})

test('every listener is found, and no connection', async (t) => {
  const servers = Array.from({ length: 30 }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const ports = servers.map((server) => (server.address() as { port: number }).port)
  const client = connect(ports[0] as number, '127.0.0.1')
  await once(client, 'connect')
  t.after(() => {
    client.destroy()
    for (const server of servers) server.close()
  })
  const listeners = (await listenersOf('self')).filter(({ protocol }) => protocol === 'tcp')
  const found = listeners.map(({ port }) => port).filter((port) => ports.includes(port))
  assert.deepEqual(found.sort(), ports.sort())
})
