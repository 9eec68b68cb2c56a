import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { Inbox, InFlight } from '../../../../harness/network/conditions/in-flight.ts'

/** Advances time in steps, and records when each packet is delivered. */
function takeAll(inFlight: InFlight<number>): { readonly packet: number; readonly atMs: number }[] {
  const taken: { packet: number; atMs: number }[] = []
  for (;;) {
    const atMs = inFlight.nextMs()
    if (atMs === Number.POSITIVE_INFINITY) return taken
    const due = inFlight.takeDue(atMs)
    if (due !== undefined) taken.push({ packet: due.packet, atMs: due.atMs })
  }
}

describe('packets in flight', () => {
  test('are delivered at their arrival time, and not before', () => {
    const inFlight = new InFlight<string>()
    const inbox = new Inbox<string>()
    inFlight.add('late', inbox, 20)
    inFlight.add('early', inbox, 10)
    assert.equal(inFlight.nextMs(), 10)
    assert.equal(inFlight.takeDue(9.9), undefined)
    assert.equal(inFlight.takeDue(10)?.packet, 'early')
    assert.equal(inFlight.takeDue(10), undefined)
    assert.equal(inFlight.takeDue(30)?.packet, 'late')
  })

  test('reach a slow receiver late and in order', async () => {
    const arrivals = fc.uniqueArray(fc.nat({ max: 1000 }), { minLength: 1 })
    await fc.assert(
      fc.property(arrivals, fc.integer({ min: 1, max: 500 }), (times, starvedMs) => {
        const inbox = new Inbox<number>()
        inbox.starve(starvedMs, 0)
        const inFlight = new InFlight<number>()
        for (const atMs of times) inFlight.add(atMs, inbox, atMs)
        assert.deepEqual(
          takeAll(inFlight),
          times.toSorted((a, b) => a - b).map((packet) => ({ packet, atMs: packet + starvedMs })),
        )
      }),
    )
  })

  test('queue for a slow receiver until the fault ends, and are not overtaken', () => {
    const inbox = new Inbox<string>()
    inbox.starve(1e9, 0)
    const inFlight = new InFlight<string>()
    inFlight.add('first', inbox, 10)
    inFlight.add('second', inbox, 20)
    assert.equal(inFlight.takeDue(100), undefined)
    inbox.starve(0, 100)
    assert.equal(inbox.isOpen, false)
    inFlight.add('third', inbox, 100)
    assert.deepEqual(
      [1, 2, 3, 4].map(() => inFlight.takeDue(100)?.packet),
      ['first', 'second', 'third', undefined],
    )
    assert.equal(inbox.isOpen, true)
  })

  test('to other members are not held up by a slow receiver', () => {
    const [starved, well] = [new Inbox<string>(), new Inbox<string>()]
    starved.starve(500, 0)
    const inFlight = new InFlight<string>()
    inFlight.add('for the starved', starved, 1)
    inFlight.add('for another', well, 2)
    assert.equal(inFlight.takeDue(2)?.packet, 'for another')
    assert.equal(inFlight.nextMs(), 501)
  })
})
