import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Timeline } from '../../../../analysis/documents/document.ts'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import { SEGMENT_LABELS } from '../../../../analysis/metrics/latency/segments.ts'
import type { SlowCycle } from '../../../../analysis/records/run-record.ts'
import { runDocument } from '../../../../analysis/run/report/run-document.ts'
import { slowCycles } from '../../../../analysis/run/report/slow-cycles.ts'
import { blocksIn, withoutLooks } from '../../../support/in-document.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shownRun } from '../../../support/shown-run.ts'

const span = (
  spanId: string,
  parentSpanId: string | null,
  startS: number,
  durationS: number,
  ok = true,
) => ({
  spanId,
  parentSpanId,
  name: `span-${spanId}`,
  agent: '127.0.0.1:9000',
  startS,
  durationS,
  ok,
  attributes: { 'swim.sequence': 7, 'network.type': 'ipv4' },
})

const cycle = (spans: SlowCycle['spans']): SlowCycle => ({
  agent: '127.0.0.1:9000',
  target: '127.0.0.1:9001',
  atS: 3,
  answerS: 0.5,
  outcome: 'acked-indirect',
  traceId: '0af7651916cd43dd8448eb211c80319c',
  spans,
  blame: null,
})

function timelineOf(spans: SlowCycle['spans'], isSplit = false): Timeline {
  const record = shownRun({ slowest: [cycle(spans)] })
  const segments = isSplit ? record.rtt.segments : null
  const part = slowCycles({ ...record, rtt: { ...record.rtt, segments } })
  assert.ok(part !== undefined)
  const [timeline] = blocksIn(part, 'timelines').flatMap(({ timelines }) => timelines)
  return timeline ?? assert.fail('there is no timeline')
}

const titleOf = ({ title }: Timeline) => withoutLooks(title)
const labelsOf = ({ bars }: Timeline) => bars.map(({ label }) => label.replace('span-', ''))

describe('the spans of a slow cycle', () => {
  test('are bars: children below their parents, siblings by time', () => {
    const timeline = timelineOf([
      span('c', 'a', 0.5, 0.5),
      span('d', 'b', 0.1, 0.1),
      span('a', null, 0, 1),
      span('b', 'a', 0, 0.5, false),
    ])
    assert.deepEqual(labelsOf(timeline), ['a', 'b', 'd', 'c'])
    assert.deepEqual(
      timeline.bars.map(({ depth }) => depth),
      [0, 1, 2, 1],
    )
    assert.deepEqual(timeline.bars[1], {
      label: 'span-b',
      of: ':9000',
      startS: 0,
      durationS: 0.5,
      depth: 1,
      ok: false,
      detail: 'swim.sequence=7  network.type=ipv4',
    })
    assert.equal(timeline.note, 'trace 0af7651916cd43dd8448eb211c80319c')
  })

  test('each appear once, whatever their parent ids', () => {
    const odd = [span('a', 'b', 0, 1), span('b', 'a', 0, 1), span('c', 'missing', 0, 1)]
    assert.deepEqual(labelsOf(timelineOf(odd)), ['c', 'a', 'b'])
    assert.deepEqual(labelsOf(timelineOf([span('a', 'a', 0, 1)])), ['a'])
  })

  test('are reported as missing if there are none', () => {
    assert.equal(timelineOf([]).note, 'No span of this cycle reached the receiver.')
  })
})

describe('the title of a slow cycle', () => {
  test('gives the duration, the two members and the time', () => {
    assert.equal(titleOf(timelineOf([])), '500 ms (indirect ack) :9000 → :9001 at 3.00 s')
  })

  test('says why it was slow, or why that is not known, where cycles could be split', () => {
    assert.match(titleOf(timelineOf([], true)), /: no breakdown: the ack was indirect$/)
  })
})

describe('the segments of a slow cycle', () => {
  const { record } = sampleRun({ agents: 4, durationS: 30 })
  const split = record.slowest.filter(({ blame }) => blame !== null)
  const part = slowCycles({ ...record, slowest: split }) ?? assert.fail('there are slow cycles')
  const timelines = blocksIn(part, 'timelines').flatMap((block) => block.timelines)

  test('are six bars end to end, which sum to its round trip', () => {
    assert.ok(timelines.length > 0)
    timelines.forEach(({ bars }, index) => {
      assert.deepEqual(labelsOf({ title: '', bars, note: '' }), Object.values(SEGMENT_LABELS))
      const endS = bars.reduce((atS, { startS, durationS }) => {
        assert.ok(Math.abs(startS - atS) < 1e-12)
        return startS + durationS
      }, 0)
      assert.ok(Math.abs(endS - (split[index]?.answerS ?? 0)) < 1e-9)
    })
  })

  test('each show their median and their thread', () => {
    const [slowest] = split
    const [send, wakeUp] = timelines[0]?.bars ?? []
    assert.equal(send?.usualS, record.rtt.segments?.parts.send.p50)
    assert.deepEqual([send?.isOfPeer, wakeUp?.isOfPeer], [false, true])
    assert.ok(
      slowest?.agent.endsWith(send?.of ?? '?') && slowest.target.endsWith(wakeUp?.of ?? '?'),
    )
  })
})

test('cycles of a run without spans are not announced as spans', () => {
  const legendOf = (spans: SlowCycle['spans']) => {
    const part = slowCycles(shownRun({ slowest: [cycle(spans)] }))
    return part && blocksIn(part, 'timelines')[0]?.legend
  }
  assert.doesNotMatch(legendOf([]) ?? '', /spans/)
  assert.match(legendOf([]) ?? '', /^1 cycle, slowest first\. A round trip is split/)
  assert.match(legendOf([span('a', null, 0, 1)]) ?? '', /show their spans/)
})

test('a run without slow cycles has no section for them', () => {
  assert.equal(slowCycles(shownRun({ slowest: [] })), undefined)
})

test('a cause reaches the summary, and Markdown has its evidence and the trace id', () => {
  const cause = { kind: 'gc', member: '127.0.0.1:9001', evidence: 'it was seen' } as const
  const document = runDocument(shownRun({ detection: [], slowest: [{ ...cycle([]), cause }] }))
  assert.match(renderMarkdown(shortForm(document)), /slowest probes? waited for garbage collection/)
  assert.match(renderMarkdown(document), /it was seen.*`0af7651916cd43dd8448eb211c80319c`/)
})
