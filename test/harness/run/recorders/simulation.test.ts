import assert from 'node:assert/strict'
import { test } from 'node:test'
import { UpdateAges } from '../../../../harness/run/recorders/simulation.ts'

type Heard = Parameters<UpdateAges['take']>[0]
type Told = Extract<Heard, { event: 'member' }>

const told = (
  agent: string,
  atS: number,
  state: Told['state'],
  why: NonNullable<Told['why']>,
): Told => {
  return { event: 'member', agent, timeNs: atS * 1e9, peer: 'x', state, incarnation: 1, why }
}

test('an update ages from its first report, and joining members are left out', () => {
  const ages = new UpdateAges()
  ages.take(told('a', 10, 'dead', 'suspicion-expired'), true)
  ages.take(told('b', 10.5, 'dead', 'gossip'), true)
  ages.take(told('c', 11.5, 'dead', 'exchange'), true)
  // This member detected the failure itself.
  ages.take(told('d', 12, 'dead', 'suspicion-expired'), true)
  ages.take(told('e', 13, 'dead', 'gossip'), false)
  const joins = { agent: 'f', timeNs: 14e9 }
  ages.take({ event: 'ready', ...joins } as Heard, true)
  ages.take(told('f', 14, 'dead', 'gossip'), true)
  ages.take({ event: 'joined', ...joins }, true)
  ages.take(told('f', 15, 'suspect', 'gossip'), true)
  const { newsAge } = ages.figures ?? {}
  const { count, min, max } = newsAge?.dead ?? {}
  assert.deepEqual({ count, min, max }, { count: 2, min: 0.5, max: 1.5 })
  assert.equal(newsAge?.suspect.count, 0)
})
