import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { test } from 'node:test'
import { findProgram } from '../../../harness/machine/command.ts'
import { listSockets } from '../../../harness/machine/lsof.ts'
import { boundSockets } from '../../../harness/machine/port-owner.ts'

test('lsof shows the same sockets as /proc', {
  skip: findProgram('lsof') === undefined && 'needs lsof',
}, async () => {
  await using udp = createSocket('udp4').bind(0, '127.0.0.1')
  await once(udp, 'listening')
  await using tcp = createServer().listen(0, '0.0.0.0')
  await once(tcp, 'listening')
  const listed = await listSockets(process.pid)
  const inProc = await boundSockets()
  for (const [protocol, socket] of Object.entries({ udp, tcp })) {
    const isIt = (one) => one.protocol === protocol && one.port === socket.address().port
    assert.deepEqual(listed.find(isIt), { ...inProc.find(isIt), pid: process.pid })
  }
})
