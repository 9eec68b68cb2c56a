/** How a suspicion is traced from its ping to its outcome. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { stepsPart } from '../../../../analysis/explain/report/suspicion-steps.ts'
import { diagnoseStory } from '../../../../analysis/explain/stored-runs/diagnose-story.ts'
import type { Story } from '../../../../analysis/explain/stored-runs/story.ts'
import { formatJsonLines } from '../../../../analysis/records/json-lines.ts'
import {
  parseUnanswered,
  type UnansweredPing,
} from '../../../../analysis/records/unanswered-ping.ts'
import type { ViewChange } from '../../../../analysis/records/view-change.ts'

const there = (sentAtS: number) => ({ sentAtS, arrivedAtS: sentAtS + 0.001 })
const lost = (sentAtS: number) => ({ sentAtS, arrivedAtS: null })

const word = { kind: 'ack', ...there(1.4) } as const

/** `a` pinged `b` directly and through `c`. Everything succeeded except for the given overrides. */
function ping(
  some: Partial<UnansweredPing>,
  relay: Partial<UnansweredPing['relays'][number]> = {},
): UnansweredPing {
  const whole = { request: there(1.2), ping: there(1.3), answer: there(1.31), word }
  return {
    agent: 'a',
    target: 'b',
    ping: there(1),
    answer: there(1.01),
    relays: [{ relay: 'c', ...whole, ...relay }],
    ...some,
  }
}

function change(atS: number, agent: string, status: ViewChange['status'], by?: string): ViewChange {
  return { atS, agent, member: 'b', status, incarnation: null, why: 'gossip', by: by ?? null }
}

describe('the chain of evidence', () => {
  const changes = [
    change(2, 'a', 'suspect', 'a'),
    change(2.25, 'c', 'suspect', 'a'),
    change(6, 'a', 'dead', 'a'),
    change(6.1, 'c', 'dead', 'a'),
    change(7, 'a', 'alive'),
  ]
  const tell = (unanswered: Story['unanswered']) => {
    const story = { label: 'x', changes, unanswered, doubts: [] }
    const diagnosis = diagnoseStory(story)
    const [list] = stepsPart(diagnosis.suspicions, diagnosis, story)?.blocks ?? []
    assert.ok(list?.kind === 'list')
    return list.items[0]?.notes ?? []
  }

  test('goes from the ping to the end', () => {
    const unanswered = ping({ answer: null }, { answer: null, word: null })
    assert.deepEqual(tell({ pings: [unanswered], seesArrivals: true }), [
      'direct ping, 1.00 s earlier: the ping arrived, and was not answered',
      'indirect pings through c: got no ack either',
      'at least 1 other member suspected it too, within 250 ms',
      'declared dead after 4.00 s',
      'it was back 1.00 s later',
    ])
  })

  test('claims no more than was seen', () => {
    const unanswered = ping({ answer: null, relays: [] })
    const [first] = tell({ pings: [unanswered], seesArrivals: false })
    assert.equal(first, 'direct ping, 1.00 s earlier: no ack in the capture')
    assert.equal(tell(undefined).length, 3)
  })
})

test('unanswered pings are read back as written, and other lines are counted', () => {
  const pings = [ping({}), ping({ ping: lost(3), answer: null }, { ping: null, word: null })]
  const text = formatJsonLines(pings)
  assert.deepEqual(parseUnanswered(text), { rows: pings, problemCount: 0 })
  const broken = parseUnanswered(`${text}{"agent":1}\n${text.slice(0, 40)}`)
  assert.deepEqual(broken, { rows: pings, problemCount: 2 })
})
