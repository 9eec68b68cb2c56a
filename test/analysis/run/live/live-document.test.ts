/** The content of the live page. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allCharts, type Block } from '../../../../analysis/documents/document.ts'
import { fault } from '../../../../analysis/records/fault.ts'
import type { ViewChange } from '../../../../analysis/records/view-change.ts'
import { liveDocument } from '../../../../analysis/run/live/live-document.ts'
import type { LiveState } from '../../../../analysis/run/live/live-state.ts'
import { measurePlanted } from '../../../support/planted-cluster.ts'

const MEMBERS = ['10.0.0.1:9000', '10.0.0.2:9000', '10.0.0.3:9000'] as const
const [ONE, TWO, THREE] = MEMBERS

function change(atS: number, agent: string, status: ViewChange['status'], more = {}): ViewChange {
  return { atS, agent, member: THREE, status, incarnation: 0, why: null, by: null, ...more }
}

function state(changes: readonly ViewChange[], more: Partial<LiveState> = {}): LiveState {
  return {
    title: '3 members',
    durationS: 10,
    sizes: [],
    rttP50S: null,
    isPartial: false,
    members: MEMBERS.map((address) => ({ address, isRunning: address !== THREE })),
    views: MEMBERS.map(() => ['alive', 'alive', 'suspect']),
    story: { label: '', changes, beganAtS: 0, doubts: [] },
    faults: [],
    detection: [],
    thresholds: [],
    suspicionS: [6, 3],
    ...more,
  }
}

/** All the text of a part, in reading order. */
function wordsOf(told: LiveState, id: string): string {
  const found = liveDocument('run', told, []).blocks.find(
    (block) => block.kind === 'part' && block.id === id,
  )
  const words: string[] = []
  JSON.stringify((found as Extract<Block, { kind: 'part' }>)?.blocks, (key, value) => {
    if (typeof value === 'string' && key !== 'kind' && key !== 'look') words.push(value)
    return value
  })
  return words.join(' ')
}

describe('the live page', () => {
  test('shows the update load, and is not green if updates arrive damaged', async () => {
    const views = MEMBERS.map(() => ['alive', 'alive', 'alive'] as const)
    for (const [chars, tone] of [
      [16, 'good'],
      [32, 'attention'],
    ] as const) {
      const { updates } = await measurePlanted({
        durationS: 3,
        delaysS: () => [0.1],
        echo: (payload) => payload.slice(0, chars),
      })
      const { verdict, blocks } = liveDocument('run', state([], { views, updates }), [])
      assert.equal(verdict?.tone, tone)
      assert.ok(allCharts(blocks).some(({ id }) => id === 'update-latency'))
      assert.deepEqual(
        blocks[0]?.kind === 'numbers' && blocks[0].numbers.slice(-3).map(({ value }) => value),
        [`${updates.published}`, '100 ms', '0 %'],
      )
    }
  })

  test('shows an injected fault beside the diagnosis, which does not depend on it', () => {
    const changes = [ONE, TWO]
      .flatMap((by) => [
        change(0, by, 'alive'),
        change(4, by, 'suspect', { by }),
        change(7, by, 'dead'),
      ])
      .sort((a, b) => a.atS - b.atS)
    const pause = {
      kind: 'pause',
      from: null,
      to: [ONE],
      amount: null,
      startedAtS: 1,
      endedAtS: null,
      agreedAtS: null,
    }
    const misleading = state(changes, { faults: [fault.parse(pause)] })
    assert.ok(wordsOf(misleading, 'injected').includes(ONE))
    assert.ok(wordsOf(misleading, 'diagnosis').includes(THREE))
    assert.equal(wordsOf(misleading, 'diagnosis'), wordsOf(state(changes), 'diagnosis'))
  })

  test("shows each suspicion's reporters and its time left, which shrinks with more reporters", () => {
    const one = [change(8, ONE, 'suspect', { by: ONE })]
    assert.match(
      wordsOf(state(one), 'news'),
      /\.3 evidence-10\.0\.0\.3:9000 10\.0\.0\.1 2\.00 s 1\.00 s … 4\.00 s/,
    )
    const two = [...one, change(9, TWO, 'suspect', { by: TWO })]
    assert.match(wordsOf(state(two), 'news'), /\.1, 10\.0\.0\.2 2\.00 s 1\.00 s/)
  })

  test('lists each state change once, newest first, and again for a new incarnation', () => {
    const story = [
      change(1, ONE, 'alive'),
      change(2, ONE, 'suspect'),
      change(2.5, TWO, 'suspect', { by: ONE }),
      change(5, TWO, 'dead'),
      change(5.1, ONE, 'dead'),
      change(7, ONE, 'alive', { incarnation: 1 }),
      change(8, TWO, 'suspect', { incarnation: 1 }),
    ]
    const told = wordsOf(state(story, { views: [], suspicionS: [] }), 'news')
    const news = [...told.matchAll(/(\S+) s {2} (.*?)(?= \S+ s {2}|$)/g)].map(([, , text]) => text)
    assert.deepEqual(news, [
      '10.0.0.2 suspects 10.0.0.3',
      '10.0.0.1 sees 10.0.0.3 alive again',
      '10.0.0.2 declares 10.0.0.3 dead',
      '10.0.0.1 suspects 10.0.0.3',
    ])
  })

  test('makes no claim about views that it cannot observe', () => {
    const members = MEMBERS.map((address) => ({ address, isRunning: true }))
    const verdictOf = (isPartial: boolean, other: 'alive' | null) => {
      const views = MEMBERS.map((_, by) => MEMBERS.map(() => (by === 0 ? 'alive' : other)))
      return liveDocument('watch', state([], { members, views, isPartial }), []).verdict?.text
    }
    assert.equal(verdictOf(true, 'alive'), 'All 3 members see each other alive.')
    assert.equal(verdictOf(true, null), 'No false suspicions observed.')
    assert.match(verdictOf(false, null) ?? '', /^Running, but not seen as alive by every member/)
  })

  test('has no ✓ before any view is known, or after a member has exited by itself', () => {
    const members = MEMBERS.map((address) => ({ address, isRunning: true }))
    const toneOf = (view, faults = []) => {
      const views = MEMBERS.map(() => MEMBERS.map(() => view))
      return liveDocument('run', state([], { members, views, isPartial: true, faults }), []).verdict
        .tone
    }
    const died = { kind: 'died', from: null, to: [MEMBERS[0]], startedAtS: 1, endedAtS: null }
    assert.deepEqual(
      [toneOf('alive'), toneOf(null), toneOf('alive', [died])],
      ['good', 'attention', 'bad'],
    )
  })

  test('draws only states other than alive, and no chart without data', () => {
    const { charts = [] } = (liveDocument('watch', state([]), [])
      .blocks.filter((block) => block.kind === 'part')
      .flatMap(({ blocks }) => blocks)
      .find((block) => block.kind === 'charts') ?? {}) as Extract<Block, { kind: 'charts' }>
    assert.deepEqual(
      charts.map(({ id }) => id),
      ['view-matrix'],
    )
    assert.deepEqual(charts[0]?.table.rows, [['10.0.0.3', 'suspect', '10.0.0.1, 10.0.0.2']])
  })
})
