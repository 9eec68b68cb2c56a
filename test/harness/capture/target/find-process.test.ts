import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { test } from 'node:test'
import { findByAddress } from '../../../../harness/capture/target/find-process.ts'
import { VirtualNetwork } from '../../../../harness/network/virtual-network.ts'
import { networkMissing } from '../../../support/network-missing.ts'
import { holdSocket } from '../../../support/socket-holder.ts'

test('a port means this host or a container, and a virtual host is found only by its address', {
  skip: await networkMissing(),
}, async (t) => {
  const container = await holdSocket(t, { host: '0.0.0.0', apart: true })
  const { port } = container
  await using network = await VirtualNetwork.open({ seed: 1, forwarding: 'kernel' })
  const script = `require('node:dgram').createSocket('udp4').bind(${port}, () => console.log())`
  const startMember = async () => {
    const host = await network.addHost()
    const { file, args } = host.enter(process.execPath, ['-e', script])
    const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    t.after(() => child.kill('SIGKILL'))
    await once(child.stdout, 'data')
    return { address: host.address, pid: child.pid }
  }
  const members = [await startMember(), await startMember()]
  const pidAt = async (host?: string) => (await findByAddress({ host, port }))?.pid
  assert.equal(await pidAt(), container.pid)
  container.child.kill('SIGKILL')
  await once(container.child, 'exit')
  assert.equal(await pidAt(), undefined)
  const here = await holdSocket(t, { host: '0.0.0.0', port })
  assert.equal(await pidAt(), here.pid)
  for (const { address, pid } of members) {
    const found = await findByAddress({ host: address, port })
    assert.deepEqual([found?.pid, found?.address], [pid, `${address}:${port}`])
  }
})
