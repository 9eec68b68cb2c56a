/** Tests the native loop: sockets, alarms and libuv all get their turn, and no alarm fires early. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { describe, type TestContext, test } from 'node:test'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { bindUdp } from '../../../../agent/transport/linux/bind-udp.ts'
import { FAST_PATH_MISSING, linuxThread } from '../../../support/linux-thread.ts'

type Watched = {
  readonly port: number
  /** When the thread woke for each read. */
  readonly awakeMs: number[]
  readonly send: () => void
}

/** If each round waited for libuv's periodic turn, they would take over eight minutes together. */
const ROUNDS = 100
const WITHOUT_WAITING = { timeout: 120_000 }

const nowMs = (): number => linuxThread().nowMs()

/** A socket that keeps the loop running to the end of the test; `readable` is called after it was read. */
function watched(t: TestContext, readable: () => void = () => {}): Watched {
  const thread = linuxThread()
  const { loop, receiving } = thread
  const socket = bindUdp('127.0.0.1', 0, thread)
  const awakeMs: number[] = []
  loop.watch(socket.fd, (atMs) => {
    awakeMs.push(atMs)
    receiving.release(receiving.receive(socket.fd))
    readable()
  })
  loop.start()
  const sender = createSocket('udp4')
  t.after(() => {
    loop.unwatch(socket.fd)
    socket.close()
    sender.close()
  })
  return { port: socket.port, awakeMs, send: () => sender.send('x', socket.port, '127.0.0.1') }
}

/** Sets an alarm to `dueMs`, and resolves with the time at which it fired. */
function rung(dueMs: number): Promise<number> {
  const { loop } = linuxThread()
  return new Promise((resolve) => {
    const alarm = loop.alarm(() => {
      loop.letLibuvRun()
      resolve(nowMs())
    })
    alarm.set(dueMs)
  })
}

/** Runs the loop until the condition holds. */
async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await rung(nowMs() + 5)
}

test('a long turn is reported as a stall', { skip: FAST_PATH_MISSING }, async (t) => {
  const { loop, stalls } = linuxThread()
  if (stalls === undefined) return t.skip('this kernel keeps no scheduler statistics')
  watched(t)
  await rung(nowMs() + 1)
  const dueMs = nowMs() + 1
  let endMs = Number.NaN
  const alarm = loop.alarm(() => {
    endMs = nowMs() + 3
    while (nowMs() < endMs);
  })
  alarm.set(dueMs)
  await until(() => nowMs() > endMs)
  await rung(nowMs() + 1)
  const stall = stalls
    .take()
    .stalls.find(({ fromMs, toMs }) => fromMs <= endMs - 3 && toMs >= endMs)
  assert.ok(stall !== undefined && stall.ranMs > 0)
})

describe('an alarm', { skip: FAST_PATH_MISSING }, () => {
  test('never fires early, at any fraction of a millisecond', async (t) => {
    watched(t)
    for (const waitMs of [0, 0.0001, 0.05, 0.3, 0.999, 1.5, 2.2, 7.7, 30.1]) {
      const dueMs = nowMs() + waitMs
      assert.ok((await rung(dueMs)) >= dueMs, `${waitMs} ms`)
    }
  })

  test('fires for a time in the past, but not synchronously', async (t) => {
    watched(t)
    let isDone = false
    const { loop } = linuxThread()
    const ringing = new Promise<boolean>((resolve) => {
      const alarm = loop.alarm(() => {
        loop.letLibuvRun()
        resolve(isDone)
      })
      alarm.set(nowMs() - 5)
    })
    isDone = true
    assert.equal(await ringing, true)
  })

  test('fires only at the new time after rescheduling', async (t) => {
    watched(t)
    const rings: number[] = []
    const startMs = nowMs()
    for (const laterMs of [2, 30]) {
      const moved = linuxThread().loop.alarm(() => rings.push(nowMs() - startMs))
      moved.set(startMs + 10)
      moved.set(startMs + laterMs)
    }
    await rung(startMs + 40)
    assert.equal(rings.length, 2)
    const [soon = Number.NaN, later = Number.NaN] = rings
    assert.ok(soon >= 2 && later >= 30)
  })

  test('does not fire after cancellation, and can be set again', async (t) => {
    watched(t)
    let rings = 0
    const alarm = linuxThread().loop.alarm(() => rings++)
    alarm.set(nowMs() + 3)
    alarm.set(Number.POSITIVE_INFINITY)
    await rung(nowMs() + 20)
    assert.equal(rings, 0)
    alarm.set(nowMs() + 1)
    await rung(nowMs() + 10)
    assert.equal(rings, 1)
  })

  test('fires in order of due time, and may set itself while firing', async (t) => {
    watched(t)
    const { loop } = linuxThread()
    const order: string[] = []
    const startMs = nowMs()
    const dueMs = { third: 9, first: 1, second: 5 }
    for (const [name, ms] of Object.entries(dueMs)) {
      loop.alarm(() => order.push(name)).set(startMs + ms)
    }
    const again = loop.alarm(() => {
      order.push('again')
      if (order.filter((name) => name === 'again').length < 3) again.set(nowMs() + 0.5)
    })
    again.set(startMs + 10)
    await until(() => order.length >= 6)
    assert.deepEqual(order, ['first', 'second', 'third', 'again', 'again', 'again'])
  })

  test('that is late fires after the datagrams that arrived before it', async (t) => {
    const order: string[] = []
    const { send } = watched(t, () => order.push('datagram'))
    const alarm = linuxThread().loop.alarm(() => order.push('alarm'))
    const dueMs = nowMs() + 10
    const ringing = rung(dueMs + 10)
    alarm.set(dueMs)
    send()
    // The send call itself is libuv's, a turn later.
    await nextTurn()
    const untilMs = nowMs() + 15
    while (nowMs() < untilMs);
    await ringing
    assert.deepEqual(order, ['datagram', 'alarm'])
  })
})

describe('datagrams that an alarm sends', { skip: FAST_PATH_MISSING }, () => {
  /** A `HeldSend` that records the calls made to it. */
  const noted = (order: string[], name: string) => ({
    send: () => void order.push(`${name} sent`),
    report: () => void order.push(`${name} reported`),
  })

  test('are held back only while alarms fire', () => {
    assert.equal(linuxThread().loop.holdBack(noted([], 'a')), false)
  })

  test('are sent once, after all alarms have fired', async (t) => {
    watched(t)
    const { loop } = linuxThread()
    const order: string[] = []
    const held = noted(order, 'a')
    const dueMs = nowMs() + 2
    for (const name of ['one', 'two']) {
      loop
        .alarm(() => {
          order.push(name)
          assert.equal(loop.holdBack(held), true)
        })
        .set(dueMs)
    }
    await rung(dueMs + 10)
    assert.deepEqual(order, ['one', 'two', 'a sent', 'a reported'])
  })

  test('leave at once when another socket needs the room', async (t) => {
    watched(t)
    const { loop } = linuxThread()
    const order: string[] = []
    const dueMs = nowMs() + 2
    for (const name of ['a', 'b']) {
      const held = noted(order, name)
      loop
        .alarm(() => {
          loop.makeRoomFor(held)
          order.push(name)
          loop.holdBack(held)
        })
        .set(dueMs)
    }
    await rung(dueMs + 10)
    assert.deepEqual(order, ['a', 'a sent', 'a reported', 'b', 'b sent', 'b reported'])
  })

  test('leave before libuv gets its turn', async (t) => {
    watched(t)
    const { loop } = linuxThread()
    const order: string[] = []
    const held = noted(order, 'a')
    const alarm = loop.alarm(() => {
      loop.holdBack(held)
      loop.letLibuvRun()
      setImmediate(() => order.push('libuv'))
    })
    alarm.set(nowMs() + 2)
    while (!order.includes('libuv')) await nextTurn()
    assert.deepEqual(order, ['a sent', 'a reported', 'libuv'])
  })

  test('postpone deferred work until a datagram arrives', async (t) => {
    const order: string[] = []
    const { port } = watched(t, () => order.push('datagram'))
    const thread = linuxThread()
    const { loop, sending, socketAddresses } = thread
    const sender = bindUdp('127.0.0.1', 0, thread)
    t.after(() => sender.close())
    const to = socketAddresses.of(`127.0.0.1:${port}`)
    assert.ok(to !== undefined)
    const held = {
      send: () => {
        order.push('sent')
        sending.add(1, to.pointer, to.sizeBytes)
        sending.send(sender.fd, assert.fail)
      },
      report: () => {},
    }
    const alarm = loop.alarm(() => {
      loop.holdBack(held)
      loop.defer(() => order.push('deferred'))
    })
    alarm.set(nowMs() + 2)
    await until(() => order.length === 3)
    assert.deepEqual(order, ['sent', 'datagram', 'deferred'])
  })

  test('postpone deferred work only briefly if nothing arrives', WITHOUT_WAITING, async (t) => {
    watched(t)
    const { loop } = linuxThread()
    loop.alarm(() => {}).set(nowMs() + 3_600_000)
    for (let round = 0; round < ROUNDS; round++) {
      const order: string[] = []
      await new Promise<void>((resolve) => {
        const alarm = loop.alarm(() => {
          loop.holdBack(noted(order, 'a'))
          loop.defer(() => {
            order.push('deferred')
            loop.letLibuvRun()
            resolve()
          })
        })
        alarm.set(nowMs() + 2)
      })
      assert.deepEqual(order, ['a sent', 'a reported', 'deferred'])
    }
  })

  test('postpone deferred work only once', async (t) => {
    watched(t)
    const { loop } = linuxThread()
    const order: string[] = []
    let rings = 0
    const alarm = loop.alarm(() => {
      loop.holdBack(noted(order, `${++rings}`))
      if (rings === 1) loop.defer(() => order.push('deferred'))
      if (rings < 4) alarm.set(nowMs() + 0.2)
    })
    alarm.set(nowMs() + 2)
    await until(() => order.includes('4 reported'))
    assert.ok(order.includes('deferred'))
    assert.ok(order.indexOf('deferred') < order.indexOf('3 sent'), order.join(', '))
  })
})

describe('the loop', { skip: FAST_PATH_MISSING }, () => {
  test(
    'wakes up for a datagram, however far away the next alarm is',
    WITHOUT_WAITING,
    async (t) => {
      const { loop } = linuxThread()
      const { send, awakeMs } = watched(t, () => loop.letLibuvRun())
      loop.alarm(() => {}).set(nowMs() + 3_600_000)
      const startMs = nowMs()
      for (let round = 1; round <= ROUNDS; round++) {
        send()
        while (awakeMs.length < round) await nextTurn()
      }
      assert.ok(awakeMs.every((atMs) => startMs <= atMs && atMs <= nowMs()))
    },
  )

  test('wakes up for a message of another thread', WITHOUT_WAITING, async (t) => {
    watched(t)
    const code = `
      const { parentPort } = require('node:worker_threads')
      parentPort.on('message', (number) => parentPort.postMessage(number + 1))`
    const worker = new Worker(code, { eval: true })
    t.after(() => worker.terminate())
    for (let number = 0; number < ROUNDS; number++) {
      worker.postMessage(number)
      assert.deepEqual(await once(worker, 'message'), [number + 1])
    }
  })

  test('lets libuv’s timers fire, although seconds late', { timeout: 60_000 }, async (t) => {
    watched(t)
    const startMs = nowMs()
    await sleep(10)
    const waitedMs = nowMs() - startMs
    assert.ok(waitedMs >= 9, `${waitedMs} ms`)
  })

  test('runs deferred work after the pending datagrams and alarms', async (t) => {
    const { loop } = linuxThread()
    const order: string[] = []
    const read = (name: string) => (): void => {
      order.push(name)
      loop.letLibuvRun()
      loop.defer(() => {
        order.push(`after ${name}`)
        if (name === 'one') loop.defer(() => order.push('later'))
      })
    }
    const sockets = [watched(t, read('one')), watched(t, read('two'))]
    const sender = createSocket('udp4').unref()
    t.after(() => sender.close())
    for (const { port } of sockets) sender.send('x', port, '127.0.0.1')
    while (order.length < 5) await nextTurn()
    assert.deepEqual(order.toSorted(), ['after one', 'after two', 'later', 'one', 'two'])
    assert.ok(order.indexOf('one') < order.indexOf('after one'))
    assert.ok(order.indexOf('after one') < order.indexOf('later'))
  })

  test('ends with the last socket, and can be started again', WITHOUT_WAITING, async (t) => {
    const thread = linuxThread()
    const { loop } = thread
    const socket = bindUdp('127.0.0.1', 0, thread)
    loop.watch(socket.fd, () => {})
    loop.start()
    await nextTurn()
    loop.unwatch(socket.fd)
    socket.close()
    // libuv has the thread for itself: its timers are not late.
    for (let timer = 0; timer < ROUNDS; timer++) await sleep(1)
    watched(t)
    const dueMs = nowMs() + 5
    assert.ok((await rung(dueMs)) >= dueMs)
  })
})
