import assert from 'node:assert/strict'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { runCommand, startCommand } from '../../../harness/machine/command.ts'
import { PacketReader, type SeenPacket } from '../../../harness/network/packet-reader.ts'
import { VirtualNetwork } from '../../../harness/network/virtual-network.ts'
import type { VirtualHost, VirtualSwitch } from '../../../harness/network/virtual-switch.ts'
import { HELLO } from '../../support/host-programs.ts'
import { echoes, runIn, startEcho } from '../../support/in-host.ts'
import { networkMissing } from '../../support/network-missing.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { twoWires } from '../../support/two-wires.ts'

const skip = await networkMissing()
const HARNESS = fileURLToPath(new URL('../../support/network-harness.ts', import.meta.url))

/** The switch process that forwards a host's packets. */
function wirePid(enter: VirtualHost['enter']): number {
  return Number(/\/proc\/(\d+)\//.exec(enter('true', []).args.join(' '))?.[1])
}

function isAlive(pid: number): boolean {
  return (
    existsSync(`/proc/${pid}/stat`) && !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  )
}

/** Waits until the switch has seen the packets that a fault is to drop. */
async function untilCut(
  fault: Awaited<ReturnType<VirtualNetwork['disturb']>>,
  packets: number,
): Promise<void> {
  while ((await fault.counts()).cut < packets) await sleep(10)
}

describe('a virtual network', { skip }, () => {
  test('carries UDP and TCP between hosts that all use the same port', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 })
    const [one, other] = [await network.addHost(), await network.addHost()]
    await using _ = await startEcho(other)
    assert.equal(await runIn(one, [...HELLO, other.address]), 'hello by UDP, hello by TCP')
    const usage = await network.usage()
    assert.ok(usage.packets >= 7)
    assert.ok((usage.heldMs?.p50 ?? 0) > 0)
    assert.deepEqual([usage.lost, usage.overrun, usage.unreachable], [0, 0, 0])
    assert.equal((await network.usage()).packets, 0)
  })

  test('drops by protocol and size, and takes an interface down and up', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 })
    const [one, other] = [await network.addHost(), await network.addHost()]
    await using _ = await startEcho(other)
    const send = (payloadBytes: number) =>
      runIn(one, [
        '-e',
        `const socket = require('node:dgram').createSocket('udp4')
        socket.send(Buffer.alloc(${payloadBytes}), 1, '${other.address}', (error) => {
          console.log(error?.code ?? 'sent')
          socket.close()
        })`,
      ])
    const filters = [
      await network.disturb({ protocol: 'tcp', cut: true }),
      await network.disturb({ protocol: 'udp', largerThanBytes: 128, cut: true }),
    ]
    // IP and UDP headers add 28 bytes.
    await send(100)
    assert.equal((await network.usage()).lost, 0)
    await send(101)
    await untilCut(filters[1], 1)
    assert.equal((await network.usage()).lost, 1)
    for (const filter of filters) await filter.end()

    const first = await network.disturb({ to: one.address, interfaceDown: true })
    const second = await network.disturb({ to: one.address, interfaceDown: true })
    await first.end()
    assert.equal(await send(1), 'ENETUNREACH')
    await second.end()
    assert.equal(await runIn(one, [...HELLO, other.address]), 'hello by UDP, hello by TCP')
  })

  test('cuts one direction and heals it again', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 })
    const [one, other] = [await network.addHost(), await network.addHost()]
    await using _ = await startEcho(other)
    const cut = await network.disturb({ from: other.address, to: one.address, cut: true })
    assert.deepEqual(await echoes(one, other, { count: 3 }), [])
    await untilCut(cut, 3)
    assert.ok((await cut.end()) > cut.atNs)
    assert.equal((await echoes(one, other, { count: 3, awaited: 3 })).length, 3)
  })

  test('applies at least the configured delay, on a link and for a slow receiver', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 })
    const [one, other] = [await network.addHost(), await network.addHost()]
    await using _ = await startEcho(other)
    await network.disturb({ delayMs: 20 })
    await network.disturb({ to: other.address, starvedMs: 100 })
    const answers = await echoes(one, other, { count: 20, awaited: 20 })
    assert.deepEqual(
      answers.map(([number]) => number),
      Array.from({ length: 20 }, (_, number) => number),
    )
    assert.ok(answers.every(([, tookMs]) => tookMs >= 140))
    assert.equal((await network.usage()).delayed, 40)
  })

  test('loses the same packets again with the same seed', async () => {
    /** `awaited` is the number of echoes that the seed lets through. */
    const arrived = async (seed: number, awaited: number) => {
      await using network = await VirtualNetwork.open({ seed })
      const [one, other] = [await network.addHost(), await network.addHost()]
      await using _ = await startEcho(other)
      await network.disturb({ loss: 0.3 })
      return (await echoes(one, other, { count: 100, awaited })).map(([number]) => number)
    }
    const first = await arrived(1, 46)
    assert.equal(first.length, 46)
    assert.deepEqual(await arrived(1, 46), first)
    assert.notDeepEqual(await arrived(2, 45), first)
  })

  test('captures every packet, and reports those beyond the file’s limit', async () => {
    await using folder = await temporaryFolder()
    const packetsPath = join(folder.path, 'packets.pcapng')
    const counted = async (packetBytesMax?: number) => {
      await using network = await VirtualNetwork.open({ seed: 1, packetsPath, packetBytesMax })
      const [one, other] = [await network.addHost(), await network.addHost()]
      await using _ = await startEcho(other)
      await network.disturb({ from: one.address, delayMs: 5 })
      await echoes(one, other, { count: 10, awaited: 10 })
      return network.usage()
    }
    assert.equal((await counted()).unrecorded, 0)
    const file = readFileSync(packetsPath, 'latin1')
    assert.equal(file.split('delayed by 5.0').length - 1, 10)
    assert.ok(file.includes('10.77.0.1') && file.includes('10.77.0.2'))
    const { packets, unrecorded } = await counted(400)
    assert.ok(unrecorded > 0 && unrecorded < packets)
    assert.ok(readFileSync(packetsPath).length < 1000)
  })

  test('passes every packet to the callback, whether or not it is kept in the file', async () => {
    await using folder = await temporaryFolder()
    const packetsPath = join(folder.path, 'packets.pcapng')
    const ways: (5 | 0 | null)[] = []
    const startNs = Number(process.hrtime.bigint())
    const onPacket = ({ sentNs, arrivesNs }: SeenPacket) => {
      ways.push(arrivesNs === null ? null : arrivesNs - sentNs < 5e6 ? 0 : 5)
      assert.ok(startNs < sentNs && sentNs < Number(process.hrtime.bigint()), `sent at ${sentNs}`)
    }
    {
      const options = { seed: 1, packetsPath, packetBytesMax: 400, onPacket }
      await using network = await VirtualNetwork.open(options)
      const [one, other] = [await network.addHost(), await network.addHost()]
      await using _ = await startEcho(other)
      const delay = await network.disturb({ delayMs: 5 })
      await echoes(one, other, { count: 10, awaited: 10 })
      await delay.end()
      const cut = await network.disturb({ from: other.address, cut: true })
      await echoes(one, other, { count: 10 })
      await untilCut(cut, 10)
    }
    assert.deepEqual(ways.slice(0, 20), Array(20).fill(5))
    // A stall of the machine can hold up a packet that has no delay, so the others are only counted.
    assert.deepEqual([ways.length, ways.filter((way) => way === null).length], [40, 10])
    assert.ok(readFileSync(packetsPath).length < 1000)
  })

  test('spans machines, and reports packets between them like any others', async () => {
    await using folder = await temporaryFolder()
    const packetsPath = join(folder.path, 'packets.pcapng')
    const seen: SeenPacket[] = []
    const onPacket = (packet: SeenPacket) => void seen.push(packet)
    {
      await using network = await VirtualNetwork.open({ seed: 1, packetsPath, onPacket }, twoWires)
      const [one, other] = [await network.addHost(), await network.addHost()]
      assert.deepEqual([one.wire, other.wire], [0, 1])
      await using _ = await startEcho(other)
      assert.equal(await runIn(one, [...HELLO, other.address]), 'hello by UDP, hello by TCP')
      await network.disturb({ to: other.address, delayMs: 30, starvedMs: 30 })
      const answers = await echoes(one, other, { count: 10, awaited: 10 })
      assert.equal(answers.length, 10)
      assert.ok(answers.every(([, tookMs]) => tookMs >= 60))
      const cut = await network.disturb({ from: one.address, to: other.address, cut: true })
      assert.deepEqual(await echoes(one, other, { count: 3 }), [])
      await untilCut(cut, 3)
      assert.ok((await cut.end()) > cut.atNs)
      const { lost, delayed, overrun } = await network.usage()
      assert.deepEqual([lost, delayed, overrun], [3, 10, 0])
    }
    const tookMs = seen.map(({ sentNs, arrivesNs }) =>
      arrivesNs === null ? null : (arrivesNs - sentNs) / 1e6,
    )
    assert.equal(tookMs.filter((ms) => ms === null).length, 3)
    assert.equal(tookMs.filter((ms) => ms !== null && ms >= 60).length, 10)
    const kept: (readonly [number, number | null])[] = []
    const packet = ({ sentNs, arrivesNs }: SeenPacket) => void kept.push([sentNs, arrivesNs])
    new PacketReader().take(readFileSync(packetsPath), { packet })
    assert.equal(kept.length, seen.length)
    assert.equal(kept.filter(([, arrivesNs]) => arrivesNs === null).length, 3)
  })

  test('respects the capture’s size limit across machines, and records what was omitted', async () => {
    await using folder = await temporaryFolder()
    const packetsPath = join(folder.path, 'packets.pcapng')
    let unrecorded = 0
    {
      const options = { seed: 1, packetsPath, packetBytesMax: 4000 }
      await using network = await VirtualNetwork.open(options, twoWires)
      const [one, other] = [await network.addHost(), await network.addHost()]
      await using _ = await startEcho(other)
      assert.equal((await echoes(one, other, { count: 100, awaited: 100 })).length, 100)
      unrecorded = (await network.usage()).unrecorded
    }
    const leftOut = new Map<number, number>()
    const statistics = (block: Buffer) =>
      void leftOut.set(block.readUInt32LE(8), Number(block.readBigUInt64LE(24)))
    const file = readFileSync(packetsPath)
    new PacketReader().take(file, { statistics })
    assert.ok(3000 < file.length && file.length < 5000, `${file.length} bytes`)
    assert.deepEqual([...leftOut.keys()].sort(), [0, 1])
    assert.equal((leftOut.get(0) ?? 0) + (leftOut.get(1) ?? 0), unrecorded)
  })

  test('continues after losing a machine, and rejects new hosts assigned to it', async () => {
    const wire = (isLost: boolean): VirtualSwitch => ({
      failed: new Promise<never>(() => {}),
      packets: Readable.from([]),
      isHere: false,
      isLost,
      ask: async () => {
        if (isLost) throw new Error('out of reach')
        return null as never
      },
      forward: async () => '',
      toHarnessClock: (timeNs) => timeNs,
      clockBoundNs: 0,
      [Symbol.asyncDispose]: async () => {},
    })
    const open = (...areLost: boolean[]) =>
      VirtualNetwork.open({ seed: 1 }, async () => areLost.map(wire))
    await using some = await open(true, false, false)
    await assert.rejects(some.addHost(), /lost .* host 10\.77\.0\.1/)
    await using none = await open(true, true)
    await assert.rejects(none.addHost(), /lost .* every machine/)
  })

  test('keeps the order of packets between machines, whatever their delays', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 }, twoWires)
    const [one, other] = [await network.addHost(), await network.addHost()]
    await using _ = await startEcho(other)
    await network.disturb({ delayMs: 20, jitterMs: 10 })
    const numbers = (await echoes(one, other, { count: 300, awaited: 300 })).map(
      ([number]) => number,
    )
    assert.deepEqual(
      numbers,
      Array.from({ length: 300 }, (_, number) => number),
    )
    await network.disturb({ reordering: 0.5 })
    const mixed = (await echoes(one, other, { count: 100, awaited: 100 })).map(([number]) => number)
    assert.equal(mixed.length, 100)
    assert.notDeepEqual(
      mixed,
      mixed.toSorted((first, second) => first - second),
    )
  })

  test('lets members reach a harness port, exempt from conditions and statistics', async () => {
    const server = createServer((_, response) => response.end('received')).listen(0, '127.0.0.1')
    await once(server, 'listening')
    try {
      await using network = await VirtualNetwork.open({ seed: 1 })
      const host = await network.addHost()
      await network.disturb({ cut: true })
      const address = await network.forward((server.address() as AddressInfo).port)
      const ask = `fetch('http://${address}').then((it) => it.text()).then(console.log)`
      assert.equal(await runIn(host, ['-e', ask]), 'received')
      assert.equal((await network.usage()).packets, 0)
    } finally {
      server.close()
    }
  })

  test('rejects invalid conditions', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 })
    const { address } = await network.addHost()
    await assert.rejects(network.disturb({ to: `${address}:9000`, cut: true }), /there is no host/)
    await assert.rejects(network.disturb({ loss: 5 }), /a fraction from 0 to 1/)
  })

  test('reports the forwarding delay of tunnelled packets on either machine', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 }, twoWires)
    const [one, other] = [await network.addHost(), await network.addHost()]
    await using _ = await startEcho(other)
    await network.disturb({ from: other.address, cut: true })
    for (const { enter } of [one, other]) {
      await network.usage()
      process.kill(wirePid(enter), 'SIGSTOP')
      try {
        // The sender waits 300 ms for an echo before it exits.
        await echoes(one, other, { count: 1, patienceMs: 300 })
      } finally {
        process.kill(wirePid(enter), 'SIGCONT')
      }
      let { heldMs } = await network.usage()
      while (heldMs === null) ({ heldMs } = await sleep(10).then(() => network.usage()))
      assert.ok(heldMs.p99 > 10, `held for ${heldMs.p99} ms`)
    }
  })

  test('reports a failure of the switch, and rejects later requests', async () => {
    await using network = await VirtualNetwork.open({ seed: 1 })
    const host = await network.addHost()
    const cut = await network.disturb({ cut: true })
    process.kill(wirePid(host.enter), 'SIGKILL')
    await assert.rejects(network.failed, /virtual switch exited/)
    await assert.rejects(cut.end(), /virtual switch exited/)
  })

  test('is gone with everything in it when its harness is killed', async () => {
    const harness = await startCommand(process.execPath, [HARNESS], { stdin: 'pipe', bound: true })
    const { value } = await harness.lines().next()
    const { heard, pids } = JSON.parse(value ?? '{}')
    assert.equal(heard, 'hello by UDP, hello by TCP')
    assert.ok(pids.every(isAlive))
    const children = readFileSync(`/proc/${harness.pid}/task/${harness.pid}/children`, 'utf8')
    const all = [...pids, ...children.trim().split(' ').map(Number)]
    assert.ok(all.length >= 2)
    harness.signal('SIGKILL')
    await harness.exited
    while (all.some(isAlive)) await sleep(10)
  })

  for (const forwarding of ['kernel', 'switch']) {
    test(`needs no root: ${forwarding}`, async () => {
      // In a user namespace, root can become an unprivileged user.
      const asUser = [
        '--map-user=1000',
        '--map-group=1000',
        '--',
        process.execPath,
        HARNESS,
        forwarding,
      ]
      const { stdout, stderr } = await runCommand('unshare', asUser)
      assert.equal(stderr, '')
      const { heard, uid, path } = JSON.parse(stdout)
      assert.deepEqual([heard, uid, path], ['hello by UDP, hello by TCP', 1000, forwarding])
    })
  }
})
