import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { coincide, locate } from '../../../../analysis/explain/locate/locate.ts'
import {
  capture,
  cluster,
  investigated,
  log,
  type Observations,
  tally,
} from '../../../support/investigated.ts'
import { ALIVE, DEAD, REFUTE, SUSPECT } from '../../../support/planted-observations.ts'
import { probe, stream, threshold, times } from '../../../support/thresholds.ts'

const TCP_ONLY = probe('tcp-only')
const TIMEOUT = stream('connect-timeout')

/** The number of symptoms attributed to each member. */
function blamed(observations: Observations, disruptions = []): string {
  const { perMember } = locate(investigated(...observations), disruptions)
  return tally(perMember.map(({ member, symptoms }) => [member, symptoms]))
}

/** Member 5 is suspected at 100 s, declared dead at 105 s, and back at `backS`. */
const outage = (backS: number, back = ALIVE) => [
  ...log(SUSPECT, '1>5 2>5', 100, 0),
  ...log(DEAD, '1>5 2>5', 105, 0),
  ...log(back, '1>5', backS),
]

describe('a burst of failures with several peers', () => {
  const burst = log(SUSPECT, '1>2 1>3 1>4')
  const later = log(SUSPECT, '1>2 '.repeat(30), 500, 30)

  test('is attributed to the member in all of them if there are several logs', () => {
    assert.equal(blamed([cluster(8, 2), burst, later]), '1:3 2:30')
  })

  test('does not single out the writer of the only log', () => {
    assert.equal(blamed([cluster(8, 1), burst, later]), '2:31 3:1 4:1')
  })

  test('needs three peers', () => {
    assert.equal(blamed([cluster(8, 2), burst.slice(0, 2), later]), '2:31 3:1')
  })

  threshold(
    'ends after ten quiet seconds',
    (gapS) => blamed([cluster(8, 2), log(SUSPECT, '1>2 1>3 1>4', 100, gapS), later]),
    { 10: '1:3 2:30', 11: '2:31 3:1 4:1' },
  )
  threshold(
    'must involve that member in nine of ten failures',
    (count) => {
      const own = log(SUSPECT, `1>2 ${'1>3 1>4 '.repeat(4)}`).slice(0, count)
      return blamed([cluster(8, 2), own, log(SUSPECT, '2>7'), later]).startsWith(`1:${count} `)
    },
    { 8: false, 9: true },
  )
})

describe('failures on one link', () => {
  threshold(
    'go to the end that had a fault of its own within 45 s',
    (atS) => blamed([cluster(5), log(TIMEOUT, '1>2 1>3 1>4'), log(SUSPECT, '1>5', atS)]),
    { 147: '1:4', 148: '1:3 5:1' },
  )
  threshold(
    'go to a member with more TCP-only acks around them',
    (count) => {
      const [before, after] = [100, 300].map((atS) => log(TCP_ONLY, '1>2 1>3 1>4', atS))
      return blamed([cluster(5), before, after, log(TCP_ONLY, '1>5 '.repeat(count), 160, 15)])
    },
    { 5: '1:11', 6: '1:12' },
  )
})

test('a TCP-only ack during an outage goes to a peer that has over three times as many', () => {
  const withOthers = (links: string) =>
    blamed([cluster(5), outage(200), log(TCP_ONLY, '3>5', 110), log(TCP_ONLY, links, 400)])
  assert.equal(withOthers('3>1 3>2 3>4'), '3:3 5:4')
  assert.equal(withOthers('3>1 3>2 3>4 1>3'), '3:5 5:3')
})

describe('a gossiped suspicion', () => {
  const hearsay = (atS: number) => capture(SUSPECT, '3>4', atS)
  threshold(
    'is dropped until 45 s after an outage',
    (atS) => blamed([cluster(5), outage(200), hearsay(atS)]),
    {
      50: '4:1 5:3',
      100: '5:3',
      245: '5:3',
      246: '4:1 5:3',
    },
  )
  threshold(
    'is dropped until 45 s after a fault that was found earlier',
    (atS) =>
      blamed([cluster(5), hearsay(atS)], [
        { fromS: 400, toS: 410 },
        { fromS: 100, toS: 200 },
        { fromS: 110, toS: 120 },
      ] as never),
    { 245: '', 246: '4:1' },
  )

  test('is kept while the outage has not ended, as is one from a failed probe', () => {
    assert.equal(blamed([cluster(5), outage(200).slice(0, -1), hearsay(300)]), '4:1 5:3')
    assert.equal(blamed([cluster(5), outage(200), log(SUSPECT, '3>4', 210)]), '4:1 5:3')
  })
})

describe('a death without an outage', () => {
  const refuted = [log(DEAD, '1>5', 105), capture(probe('acked'), '2>5 3>5', 105, 0)]

  test('goes to its reporter if that is faulty, and otherwise to the member', () => {
    assert.equal(blamed([cluster(5), ...refuted]), '5:1')
    assert.equal(blamed([cluster(5), ...refuted, log(TIMEOUT, '1>2 1>3 1>4', 500)]), '1:4')
    assert.equal(blamed([cluster(5), ...refuted, log(TIMEOUT, '2>5 3>5 4>5', 500)]), '5:4')
  })

  threshold(
    'is explained by a fault up to 45 s earlier',
    (toS) => blamed([cluster(5), ...refuted], [{ fromS: 0, toS }] as never),
    { 59: '5:1', 60: '' },
  )
})

test('a health warning counts unless the member only took part in the failures of another', () => {
  const failures = log(TIMEOUT, '1>5 2>5 3>5')
  const withWarning = (member: string) =>
    blamed([cluster(5), failures, log({ kind: 'degraded' }, member, 110)])
  assert.deepEqual(['1', '4', '5'].map(withWarning), ['5:3', '4:1 5:3', '5:4'])
})

describe('failures on every link', () => {
  const everyLink = (size: number) =>
    times(size, (from) =>
      times(size - 1, (step) => `${from + 1}>${((from + step + 1) % size) + 1}`),
    ).join(' ')

  test('of a small cluster are scattered, unless one member stands out', () => {
    const noise = log(TCP_ONLY, everyLink(5), 100, 20)
    const located = (extra: number) => {
      const own = log(TCP_ONLY, '1>5 2>5 3>5 4>5 '.repeat(extra), 600, 20)
      const { perMember, scattered } = locate(investigated(cluster(5), noise, own), [])
      return [perMember.map(({ member }) => member), scattered.length]
    }
    assert.deepEqual(located(0), [[], 20])
    assert.deepEqual(located(4), [[], 36])
    assert.deepEqual(located(5), [['node-5'], 12])
  })

  test('of a large cluster include a brief death, but no long one, restart or refusal', () => {
    const loss = log(TCP_ONLY, everyLink(8), 60, 2)
    const members = (...more: Observations) => blamed([cluster(8), loss, ...more]).split(':')[0]
    assert.equal(members(outage(135)), '')
    assert.equal(members(outage(136)), '5')
    assert.equal(members(outage(135, { ...ALIVE, isRestart: true } as never)), '5')
    assert.equal(members(outage(135), log(stream('refused', 'ping'), '3>5', 101)), '5')
    const earlier = [log(TCP_ONLY, everyLink(8), 181, 2), outage(135), log(REFUTE, '5', 135)]
    assert.equal(blamed([cluster(8), ...earlier]), '5:3')
  })
})

threshold(
  'events coincide within 45 s',
  (atS) => coincide([{ atS: 100 }] as never, [{ atS }] as never),
  {
    54: false,
    55: true,
    145: true,
    146: false,
  },
)

test('a death amid scattered failures is not held against the member', () => {
  const noise = log(TCP_ONLY, '1>2 2>3 3>4 4>5 5>1 1>3 2>4 3>5 4>1 5>2', 20, 20)
  const refuted = [log(DEAD, '1>5', 105), capture(probe('acked'), '2>5 3>5', 105, 0)]
  assert.equal(blamed([cluster(5), noise, ...refuted]), '')
})

test('a false death goes to a reporter that has lost all its peers', () => {
  const acked = capture(probe('acked'), '2>3 2>3', 105, 0)
  assert.equal(blamed([cluster(3), log(DEAD, '1>2 1>3', 105, 0), acked]), '1:2')
})

describe('two members in most of the failures', () => {
  /** Members 1 and 2 have `count` failures with the others, and members 3 and 4 have one with each other. */
  const hubCount = (size: number, count: number) => {
    const links = times(count, (at) => `${3 + ((at >> 1) % (size - 2))}>${1 + (at % 2)}`)
    const failures = log(TCP_ONLY, `${links.join(' ')} 3>4 1>2`, 100, 20)
    return locate(investigated(cluster(size), failures), []).perMember.length
  }
  threshold('are blamed from nine in ten on', (count) => hubCount(5, count) > 0, {
    7: false,
    8: true,
  })
  threshold('need 97 in 100 in a cluster of four', (count) => hubCount(4, count) > 0, {
    31: false,
    32: true,
  })
})

// Among five members, each takes part in 2/5 of random failures, and in 2/4 of those that the first leaves.
threshold(
  'a second member must stand out among the failures that the first leaves',
  (count) => {
    const first = log(TCP_ONLY, '1>5 2>5 3>5 4>5 '.repeat(15), 100, 11)
    const second = log(TCP_ONLY, times(count, (at) => `${1 + (at % 3)}>4`).join(' '), 800, 11)
    const noise = log(TCP_ONLY, '1>2 2>3 3>1 '.repeat(4), 1500, 11)
    const { perMember } = locate(investigated(cluster(5), first, second, noise), [])
    return perMember.map(({ member }) => member).includes('node-4')
  },
  { 36: false, 42: true },
)

test('loss in the whole cluster takes only the brief outage of a member that also has a later one', () => {
  const links = times(24, (at) => `${(at % 8) + 1}>${((at + 1 + (at >> 3)) % 8) + 1}`).join(' ')
  const later = outage(200).map((one) => ({ ...one, atS: one.atS + 1000 }))
  const { perMember, widespread } = locate(
    investigated(cluster(8), log(TCP_ONLY, links, 60, 4), outage(135), later),
    [],
  )
  assert.deepEqual(
    perMember.map(({ member, symptoms, outages }) => [
      member,
      symptoms.length,
      outages.map(({ fromS }) => fromS),
    ]),
    [['node-5', 3, [1100]]],
  )
  assert.equal(widespread[0].symptoms.length, 27)
})

test('a blackout during loss in the whole cluster is a fault of its own if it lasts over 30 s', () => {
  const links = times(24, (at) => `${(at % 8) + 1}>${((at + 1 + (at >> 3)) % 8) + 1}`).join(' ')
  const during = (gapS: number) =>
    blamed([
      cluster(9),
      log(TCP_ONLY, links, 60, 4),
      capture(probe('acked'), '1>2 '.repeat(300), 500),
      capture(probe('failed'), '1>9 2>9 3>9 4>9 5>9', 100, gapS),
    ])
  assert.deepEqual([during(7.5), during(7.6)], ['', '9:5'])
})
