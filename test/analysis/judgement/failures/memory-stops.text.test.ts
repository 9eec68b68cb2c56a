import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  describeMemoryStops,
  growthSuffix,
  memoryAdvice,
  memoryStopText,
  steepGrowth,
} from '../../../../analysis/judgement/failures/memory-stops.ts'

const MIB = 2 ** 20
const stop = (isCulprit, mib, growthMib = 2) => ({
  isCulprit,
  bytes: mib * MIB,
  growthBytesPerS: growthMib * MIB,
  allMembersBytes: 900 * MIB,
  limit: 'the cgroup',
  limitBytes: 1000 * MIB,
  availableBytes: 100 * MIB,
})
const ROOM = 'the cgroup had only 100 MiB of its 1000 MiB of memory left'
const exit = (members, memory) => ({ members: [...members], memory })

test('a culprit is told its own use and to look for a leak, and any other the use of all members', () => {
  const [culprit, victim] = [stop(true, 500), stop(false, 500)]
  assert.equal(
    memoryStopText(culprit),
    `killed because it grew by 2.00 MiB/s to 500 MiB, and ${ROOM}`,
  )
  assert.equal(memoryStopText(victim), `killed because ${ROOM}, with 900 MiB held by members`)
  assert.match(memoryAdvice(culprit), /leak/)
  assert.match(memoryAdvice(victim), /--nodes/)
})

test('the largest culprit is named, even beside a larger member, and the other culprits are counted', () => {
  const exits = [
    exit('a', stop(true, 200)),
    exit('b', stop(false, 700)),
    exit('c', stop(true, 300)),
    exit('d'),
  ]
  assert.equal(
    describeMemoryStops(exits, 'the base'),
    'member c of the base grew by 2.00 MiB/s to 300 MiB, and was killed together with 1 other before memory ran out',
  )
  assert.match(
    describeMemoryStops(exits.slice(0, 2)),
    /^member a grew .* 200 MiB, and was killed before/,
  )
  assert.equal(describeMemoryStops(exits.slice(3)), undefined)
})

test('without a culprit, the largest process is named as part of a shortage', () => {
  assert.match(
    describeMemoryStops([exit('a', stop(false, 200)), exit('bcd', stop(false, 300, 0))]),
    /^short of memory: .* \(the largest, the process of b and 2 more, held a steady 300 MiB\)$/,
  )
})

test('the steepest growth is named, and the others are counted', () => {
  const growthOf = (...rates) =>
    steepGrowth(
      rates.map((rate, at) => ({
        members: [`m${at}`],
        bytes: 400 * MIB,
        growthBytesPerS: rate * MIB,
        wallS: 100,
      })),
    )[0]
  assert.equal(growthOf(2).message, 'the memory of member m0 grew by 2.00 MiB/s to 400 MiB')
  const { code, message, advice } = growthOf(1, 3, 0.5, 2)
  assert.match(
    `${code} ${message}. ${advice}`,
    /^memory-growth .* m1 grew by 3\.00 MiB\/s .* 2 others .* leak .*--duration/,
  )
})

test('a report mentions growth from 1 MiB a second', () => {
  const growing = (growthPerS) => ({ resources: { rssBytes: { growthPerS } } })
  assert.deepEqual([{}, growing(MIB - 1), growing(MIB)].map(growthSuffix), [
    '',
    '',
    ', growing by 1.00 MiB/s',
  ])
})
