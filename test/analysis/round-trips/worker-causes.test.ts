import assert from 'node:assert/strict'
import { test } from 'node:test'
import { handingStack, UNSEEN_THREADS } from '../../../analysis/round-trips/handing-stack.ts'
import { withWorkersCharged } from '../../../analysis/round-trips/worker-causes.ts'

const script = (name: string) => ({ name, file: 'ringd.cjs', layer: 'script' })
const native = (name: string, file = 'ringd', layer = 'own') => ({ name, file, layer })
const crypto = (name: string) => ({ name, file: 'node:internal/crypto/pbkdf2', layer: 'node' })
const DERIVING = [script('derive'), crypto('pbkdf2')]

const work = (stack: object[], handedBy: object[] = []) => ({
  activity: 'works',
  stack,
  handedBy,
  timeS: 0.005,
})
/** Each time is a round trip of its own. */
const namesAfter = (...times: object[]) =>
  withWorkersCharged(times.map((time) => ({ times: [time] })) as never).flatMap((trip) =>
    trip.times.map(({ stack }) => stack.map(({ name }) => name).join(' ')),
  )

test('work is handed over by a call to a pool or a child, and not by any call', () => {
  const spawning = [native('check'), native('system', 'libc.so.6', 'stdlib')]
  for (const stack of [DERIVING, spawning]) assert.deepEqual(handingStack(stack as never), stack)
  for (const stack of [[script('check')], [script('derive'), crypto('pbkdf2Sync')]])
    assert.equal(handingStack(stack as never), undefined)
})

test('time without a stack goes to the usual caller, or else keeps its own row', () => {
  const unseen = work([UNSEEN_THREADS])
  assert.deepEqual(
    namesAfter(unseen, work([UNSEEN_THREADS], DERIVING), unseen),
    Array(3).fill('derive pbkdf2'),
  )
  assert.deepEqual(namesAfter(unseen, unseen, unseen), Array(3).fill(UNSEEN_THREADS.name))
})

test("a worker keeps the program's functions, and a child's go to the function that started it", () => {
  const caller = [native('check')]
  const times = [work([native('merge')], caller), work([native('execute_command', 'bash')], caller)]
  // The profiler sees these threads, so a step without a sample was missed by chance.
  assert.deepEqual(namesAfter(...times, work([UNSEEN_THREADS], caller)), ['merge', 'check'])
})
