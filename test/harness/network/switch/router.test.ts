/** A virtual network in which the kernel forwards, and its process only observes. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SeenPacket } from '../../../../harness/network/packet-reader.ts'
import { type NetworkOptions, VirtualNetwork } from '../../../../harness/network/virtual-network.ts'
import type { VirtualHost } from '../../../../harness/network/virtual-switch.ts'
import { HELLO } from '../../../support/host-programs.ts'
import { echoes, runIn, startEcho } from '../../../support/in-host.ts'
import { networkMissing } from '../../../support/network-missing.ts'

/** Sends a megabyte over TCP, and a datagram that needs three fragments. */
const BULK = `const [address] = process.argv.slice(1)
  require('dgram').createSocket('udp4').unref().send(Buffer.alloc(4000), 9000, address)
  require('net').connect(9000, address).end(Buffer.alloc(1e6)).resume()`
/** Sends datagrams to a port that has no listener, as fast as it can. */
const FLOOD = `const udp = require('dgram').createSocket('udp4')
  let left = Number(process.argv[2])
  const send = () => (left-- > 0 ? udp.send('x', 9, process.argv[1], send) : udp.close())
  send()`

/** How many of 50 datagrams seed 1 lets through in both directions, at 30 % loss. */
const SEEDED_ECHOES = 20

async function twoHosts(options: Partial<NetworkOptions> = {}) {
  const resources = new AsyncDisposableStack()
  const network = resources.use(
    await VirtualNetwork.open({ seed: 1, forwarding: 'kernel', ...options }),
  )
  const [one, other] = [await network.addHost(), await network.addHost()]
  resources.use(await startEcho(other))
  const [pid = 0] = network.pids
  return { network, one, other, pid, [Symbol.asyncDispose]: () => resources.disposeAsync() }
}

/** The IPv4 packets and bytes that the host's own kernel has sent, without its IPv6 packets and Ethernet headers. */
async function sentByKernel(host: VirtualHost) {
  const files =
    "['dev', 'dev_snmp6/eth0'].map((name) => fs.readFileSync('/proc/net/' + name, 'utf8'))"
  const text = await runIn(host, ['-p', `${files}.join('')`])
  const [bytes, packets] = /eth0:(.*)/.exec(text)[1].trim().split(/\s+/).slice(8).map(Number)
  const ipv6 = (name: string) => Number(new RegExp(`Ip6Out${name}\\s+(\\d+)`).exec(text)[1])
  return { packets: packets - ipv6('Requests'), bytes: bytes - 14 * packets - ipv6('Octets') }
}

describe('forwarding by the kernel', { skip: await networkMissing(), concurrency: true }, () => {
  test('a resting observer reads nothing until it is asked, or until its ring fills up', async () => {
    let seen = 0
    const woken = Promise.withResolvers<void>()
    await using hosts = await twoHosts({ onPacket: () => ++seen > 2000 && woken.resolve() })
    const send = (count: number) => runIn(hosts.one, ['-e', FLOOD, hosts.other.address, `${count}`])
    await hosts.network.rest()
    await send(100)
    await sleep(250)
    assert.equal(seen, 0)
    assert.ok((await hosts.network.usage()).packets >= 100)
    await hosts.network.rest()
    await send(3000)
    await woken.promise
  })

  test('carries UDP and TCP while the observer is stopped, which then sees every packet', async () => {
    const seen: SeenPacket[] = []
    let packets = 0
    {
      await using hosts = await twoHosts({ onPacket: (packet) => seen.push(packet) })
      process.kill(hosts.pid, 'SIGSTOP')
      const replies = await runIn(hosts.one, [...HELLO, hosts.other.address]).finally(() =>
        process.kill(hosts.pid, 'SIGCONT'),
      )
      const resumedNs = Number(process.hrtime.bigint())
      assert.equal(replies, 'hello by UDP, hello by TCP')
      const usage = await hosts.network.usage()
      assert.deepEqual(
        [usage.forwarding, usage.heldMs, usage.unobserved],
        ['kernel', { p50: 0, p99: 0, max: 0 }, 0],
      )
      packets = usage.packets
      await hosts.network[Symbol.asyncDispose]()
      assert.ok(seen[0].sentNs < seen[1].sentNs && seen[1].sentNs < resumedNs)
    }
    assert.ok(packets >= 7 && seen.length >= packets)
    assert.ok(seen.every(({ sentNs, arrivesNs }) => arrivesNs === sentNs))
  })

  test('does not wake the observer for packets', async () => {
    await using hosts = await twoHosts()
    const status = `/proc/${hosts.pid}/task/${hosts.pid}/status`
    const wakeUps = () =>
      Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(readFileSync(status, 'utf8'))[1])
    const wakeUpsBesideTimer = async () => {
      const [before, beganMs] = [wakeUps(), performance.now()]
      const sending = { count: 300, gapMs: 2, awaited: 300, patienceMs: 0 }
      assert.equal((await echoes(hosts.one, hosts.other, sending)).length, 300)
      return wakeUps() - before - (performance.now() - beganMs) / 100
    }
    // On a busy machine the observer also waits for its compiler threads. Packets would wake it in every round.
    let extra = await wakeUpsBesideTimer()
    for (let round = 1; round < 10 && extra >= 50; round++) extra = await wakeUpsBesideTimer()
    assert.ok(extra < 50, `${extra} wake-ups`)
  })

  for (const forwarding of ['kernel', 'switch'] as const) {
    test(`counts each segment and fragment once, as the sender's kernel does: ${forwarding}`, async () => {
      await using hosts = await twoHosts({ forwarding })
      await runIn(hosts.one, ['-e', BULK, hosts.other.address])
      const expected = await sentByKernel(hosts.one)
      const [{ udp, tcp }] = await hosts.network.traffic()
      assert.deepEqual(udp, { packets: 3, bytes: 4000 + 8 + 3 * 20 })
      assert.ok(tcp.packets > 1e6 / 1500)
      assert.ok(Math.abs((udp.bytes + tcp.bytes) / expected.bytes - 1) < 0.001)
      assert.ok(Math.abs(udp.packets + tcp.packets - expected.packets) <= 2)
    })
  }

  test('drops packets for an unknown host without a reply', async () => {
    const seen: SeenPacket[] = []
    {
      await using hosts = await twoHosts({ onPacket: (packet) => seen.push(packet) })
      await runIn(hosts.one, ['-e', FLOOD, '10.77.9.9', 3])
      const { packets, unreachable } = await hosts.network.usage()
      assert.deepEqual([packets, unreachable], [3, 3])
      const snmp = await runIn(hosts.one, ['-p', "fs.readFileSync('/proc/net/snmp', 'utf8')"])
      assert.match(snmp, /^Icmp: 0 /m)
    }
    assert.deepEqual(
      seen.map(({ arrivesNs }) => arrivesNs),
      [null, null, null],
    )
  })

  test('leaves the traffic to and from a gateway out of counts and captures', async () => {
    const seen: SeenPacket[] = []
    {
      await using hosts = await twoHosts({ onPacket: (packet) => seen.push(packet) })
      const [gateway] = (await hosts.network.forward(9)).split(':')
      await runIn(hosts.one, ['-e', FLOOD, gateway, 3])
      assert.equal((await hosts.network.usage()).packets, 0)
    }
    assert.deepEqual(seen, [])
  })

  test('reports the packets that the observer missed', async () => {
    await using hosts = await twoHosts()
    process.kill(hosts.pid, 'SIGSTOP')
    await runIn(hosts.one, ['-e', FLOOD, '10.77.9.9', 9000]).finally(() =>
      process.kill(hosts.pid, 'SIGCONT'),
    )
    const { packets, uncounted, unobserved, overrun } = await hosts.network.usage()
    assert.deepEqual([unobserved, overrun], [uncounted, 0])
    // The hosts' own IPv6 packets may take a few places in the ring.
    assert.ok(packets <= 8192 && packets + uncounted >= 9000 && packets + uncounted < 9020)
  })

  test('hands over to the switch at a fault, which then loses the same packets as from the start', async () => {
    const arrived = async (forwarding: 'kernel' | 'switch') => {
      await using hosts = await twoHosts({ forwarding })
      await hosts.network.disturb({ loss: 0.3 })
      const numbers = (
        await echoes(hosts.one, hosts.other, { count: 50, awaited: SEEDED_ECHOES })
      ).map(([number]) => number)
      const usage = await hosts.network.usage()
      return { numbers, path: usage.forwarding, cause: usage.fallback?.cause }
    }
    const [changed, unchanged] = await Promise.all([arrived('kernel'), arrived('switch')])
    assert.equal(unchanged.numbers.length, SEEDED_ECHOES)

    assert.deepEqual(unchanged.cause, undefined)
    assert.deepEqual(changed, { numbers: unchanged.numbers, path: 'switch', cause: 'conditions' })
  })
})
