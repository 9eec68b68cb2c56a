/** Inference on a machine so busy that an analysis outlasts the packets that make the next one due. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AnalysisPace } from '../../../../harness/cluster/packets/analysis-pace.ts'
import { LiveObserver } from '../../../../harness/cluster/packets/live-observer.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

test('slow analyses are put off, and no cycle is lost', () => {
  const clock = { ns: 0, stepNs: 0 }
  const pace = new AnalysisPace(() => {
    clock.ns += clock.stepNs
    return clock.ns - clock.stepNs
  })
  clock.stepNs = 5e9
  const observer = new LiveObserver({ isOurs: false }, pace)
  const analyzedAtS = new Set<number>()
  let [packetNs, cycles] = [0, 0]
  observer.listen(
    () => {
      analyzedAtS.add(Math.round(packetNs / 1e9))
      cycles += 1
    },
    (host) => host,
  )
  const send = (from: string, to: string, text: string, sentNs: number): void => {
    packetNs = sentNs
    clock.ns = Math.max(clock.ns, sentNs)
    const bytes = ipPacket({ protocol: 'udp', from, to, payload: Buffer.from(text) })
    observer.see({ sentNs, arrivesNs: sentNs, bytes })
  }
  const member = (index: number): string => `10.0.0.${1 + (index % 4)}:9000`
  // At 500 cycles per second, an analysis is due every 4 s.
  for (let at = 0; at < 10_000; at++) {
    const [prober, target] = [member(at), member(at + 1 + (at % 3))]
    send(prober, target, `ping ${at}`, at * 2e6)
    send(target, prober, `ack ${at}`, at * 2e6 + 1e5)
  }
  assert.deepEqual([...analyzedAtS], [4, 19])
  assert.equal(cycles, 19 * 500)
  assert.equal(observer.coverage, 1)
})

test('clusters that catch up at once are analyzed in separate turns of the event loop', async () => {
  let turn = 0
  const count = (): void => {
    turn++
    counting = setImmediate(count)
  }
  let counting = setImmediate(count)
  const observers = Array.from({ length: 4 }, () => new LiveObserver({ isOurs: false }))
  const turns = await Promise.all(observers.map((one) => one.catchUp().then(() => turn)))
  clearImmediate(counting)
  assert.equal(new Set(turns).size, observers.length)
})
