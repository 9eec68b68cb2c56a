import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { startCommand } from '../../../harness/machine/command.ts'
import { VirtualNetwork } from '../../../harness/network/virtual-network.ts'
import { runIn } from '../../support/in-host.ts'
import { networkMissing } from '../../support/network-missing.ts'
import { twoWires } from '../../support/two-wires.ts'

const skip = await networkMissing()
const COUNT = 20

/** Prints each datagram, and each stream when it ends. */
const RECEIVE = `
const print = (kind, bytes) => console.log(kind, bytes.toString('hex'))
require('node:dgram').createSocket('udp4').on('message', (bytes) => print('udp', bytes)).bind(1, () =>
  require('node:net').createServer((socket) => {
    const chunks = []
    socket.on('data', (chunk) => chunks.push(chunk)).on('error', () => {})
    socket.on('end', () => print('tcp', Buffer.concat(chunks)))
  }).listen(1, () => console.log('ready')))`

/** Sends small, fragmented and broadcast datagrams, and streams of several segments. */
const SEND = `
const socket = require('node:dgram').createSocket('udp4').bind(async () => {
  socket.setBroadcast(true)
  const to = process.argv[1]
  for (let count = 0; count < ${COUNT}; count++) {
    for (const [size, address] of [[100, to], [4000, to], [100, '10.77.255.255']])
      await new Promise((sent) => socket.send(Buffer.alloc(size, 'abc'), 1, address, sent))
    await new Promise((sent) => require('node:net').connect(1, to).on('error', sent).end(Buffer.alloc(4000, 'abc'), sent))
  }
  process.exit()
})`

describe('damage in a virtual network', { skip }, () => {
  const styles = [
    { style: 'mixed', seed: 0, streams: ['cut', 'whole'] },
    { style: 'changed headers', seed: 1, streams: ['whole'] },
    { style: 'cut headers', seed: 2, streams: ['cut'] },
  ]
  for (const { style, seed, streams } of styles)
    test(`reaches the program in every datagram and stream, and is counted: ${style}`, async () => {
      await using network = await VirtualNetwork.open({ seed })
      const [sender, , receiver] = [
        await network.addHost(),
        await network.addHost(),
        await network.addHost(),
      ]
      const { file, args } = receiver.enter(process.execPath, ['-e', RECEIVE])
      await using program = await startCommand(file, args, { bound: true })
      const lines = program.lines()
      assert.equal((await lines.next()).value, 'ready')
      const udp = await network.disturb({ damage: 1, protocol: 'udp' })
      const tcp = await network.disturb({ damage: 1, protocol: 'tcp' })
      await runIn(sender, ['-e', SEND, receiver.address])
      const received = { udp: [] as Buffer[], tcp: [] as Buffer[] }
      for (let count = 0; count < 4 * COUNT; count++) {
        const [kind, bytes = ''] = String((await lines.next()).value).split(' ')
        received[kind as 'udp' | 'tcp'].push(Buffer.from(bytes, 'hex'))
      }
      for (const bytes of [...received.udp, ...received.tcp]) {
        assert.ok([100, 4000].every((size) => !bytes.equals(Buffer.alloc(size, 'abc'))))
      }
      assert.equal(received.udp.filter(({ length }) => length === 4000).length, COUNT)
      assert.deepEqual(
        new Set(received.tcp.map(({ length }) => (length === 4000 ? 'whole' : 'cut'))),
        new Set(streams),
      )
      // A broadcast has two receivers.
      assert.equal((await udp.counts()).damaged, 4 * COUNT)
      assert.ok(((await tcp.counts()).damaged ?? 0) >= COUNT)
    })

  test("every link of the network ends in one of the network's own namespaces", async () => {
    await using network = await VirtualNetwork.open({ seed: 1 })
    const host = await network.addHost()
    const withAddresses = await runIn(host, [
      '-p',
      "Object.keys(require('node:os').networkInterfaces()).join()",
    ])
    assert.equal(withAddresses, 'lo,eth0')
    // The switch has the other end of the host's link, and no route at all.
    const ofSwitch = (name: string) => readFileSync(`/proc/${network.pids[0]}/net/${name}`, 'utf8')
    assert.match(ofSwitch('dev'), /host10:/)
    assert.deepEqual(ofSwitch('route').trim().split('\n').slice(1), [])
  })

  test('is refused in a network that spans machines', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 }, twoWires)
    await assert.rejects(
      network.disturb({ damage: 0.1 }),
      /damage needs the virtual network of this machine/,
    )
  })
})
