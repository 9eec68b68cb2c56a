import assert from 'node:assert/strict'
import { test } from 'node:test'
import { wholeWork } from '../../../../analysis/profiles/round-trips/typical-work.ts'

const frame = (name, file, layer) => ({ name, file, line: 0, layer, isWaiting: false, tiers: {} })
const own = (name) => frame(name, 'member', 'own')
const libc = (name) => frame(name, 'libc.so.6', 'stdlib')
const time = (samples, ...stack) => ({
  role: 'peer',
  activity: 'works',
  stack: [own('main'), ...stack],
  samples,
  timeS: samples / 1e4,
})

test('sleeping and sending count for no function of the whole work', () => {
  const work = wholeWork([
    time(50, own('pause_a_while'), libc('clock_nanosleep')),
    time(30, own('send_heartbeat'), libc('sendto')),
    time(20, own('merge_lists'), libc('memcpy')),
  ])
  const percent = (share) => Math.round(100 * share)
  assert.deepEqual(
    work.costs.map((cost) => [cost.function.name, percent(cost.share)]),
    [['merge_lists', 20]],
  )
  assert.deepEqual([work.schedulingShare, work.packetsShare].map(percent), [50, 30])
  assert.equal(wholeWork([]), undefined)
})
