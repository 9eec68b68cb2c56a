import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ClusterIds, ObserverIds } from '../../../../harness/cluster/members/event-ids.ts'
import { PeerLives } from '../../../../harness/cluster/members/peer-lives.ts'

/** Steps are `start PEER [ID]` and `OBSERVER PEER STATE ID`. Returns the states that `a` shows for `p`. */
function shownByA(script) {
  const cluster = new ClusterIds()
  const [observers, current, lives, shown] = [new Map(), new Map(), new PeerLives(), []]
  for (const step of `start p, ${script}`.split(', ')) {
    const [agent, peer, state, id] = step.split(' ')
    if (agent === 'start') {
      cluster.started(peer)
      current.delete(peer)
    } else if (agent === 'announce') {
      cluster.announced(peer, state)
      current.set(peer, state)
    } else {
      if (!observers.has(agent)) observers.set(agent, new ObserverIds(cluster))
      for (const line of observers.get(agent).resolve({ agent, peer, state, id, timeNs: 0 })) {
        const change = lives.take(line, current.get(peer))
        if (change && agent === 'a' && peer === 'p') shown.push(change.state)
      }
    }
  }
  return shown.filter((state, index) => state !== shown[index - 1]).join(' ')
}

const UNRELATED = {
  'a timestamp': [
    'a p alive 101, b p alive 102, a p dead 230, start p, a p alive 340, a p left 450',
    'alive dead alive left',
  ],
  'a number that a suspicion and its death share': [
    'a p alive 1, a p suspect 7, a p alive 8, a p suspect 9, a p dead 9',
    'alive suspect alive suspect dead',
  ],
  "a counter that meets another observer's": [
    'a q alive 1, a p alive 2, b p alive 1, b p dead 2, start p, b p alive 3, a p dead 3',
    'alive dead',
  ],
  "a counter that meets the one in the peer's ready event": [
    'announce p 2, announce q 1, a p alive 2, a q alive 3, b q alive 4, a p dead 5',
    'alive dead',
  ],
  'the id of a gossip message, which observers share': [
    'a p alive m1, b p alive m1, b p dead m2, a p dead m2',
    'alive dead',
  ],
  'a number on repeated reports of life': ['a p alive 1, a p alive 2, a p dead 3', 'alive dead'],
}

const IDENTITIES = {
  'that it saw alive': 'a p alive old, start p, a p alive new, a p suspect old, a p dead old',
  'that only another observer saw': 'b p alive old, start p, a p alive new, a p dead old',
  'that only announced itself': 'announce p old, start p, a p alive new, a p dead old',
  'that is unknown, beside the announced one': 'announce p new, a p alive new, a p dead old',
  'after a renewal that observers caught at different times':
    'announce p one, b p alive one, announce p two, a p alive two, a p dead zero',
  'with ids that each observer chooses':
    'a p alive a1, b p alive b1, start p, a p alive a2, a p dead a1',
}

for (const [kind, [script, states]] of Object.entries(UNRELATED)) {
  test(`deaths count when id is ${kind}`, () => assert.equal(shownByA(script), states))
}

for (const [kind, script] of Object.entries(IDENTITIES)) {
  test(`an address outlives an earlier life ${kind}`, () => assert.equal(shownByA(script), 'alive'))
}
