import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Bar, Timeline } from '../../../../analysis/documents/document.ts'
import { timelinesHtml } from '../../../../analysis/documents/render/html-timelines.ts'

const barOf = (startS: number, durationS: number, more: Partial<Bar> = {}): Bar => ({
  label: 'swim.ping',
  of: ':9000',
  startS,
  durationS,
  depth: 0,
  ok: true,
  detail: 'swim.sequence=7',
  ...more,
})
const shown = (...timelines: readonly Timeline[]) =>
  timelinesHtml({ kind: 'timelines', timelines, legend: 'Slowest first.' }).text

describe('timelines as HTML', () => {
  const bars = [barOf(0, 1), barOf(0.1, 0.1, { depth: 2, ok: false }), barOf(0.7, 0.3)]
  const one = { title: 'one', bars, note: 'trace 1' }

  test('have bars to scale, below a ruler', () => {
    const text = shown(one)
    assert.match(text, /left:50\.00%">500 ms</)
    assert.match(text, /class="span" style="--depth:0"[\s\S]*left:0\.00%;width:100\.00%/)
    assert.match(text, /class="span failed" style="--depth:2"[\s\S]*left:10\.00%;width:10\.00%/)
    assert.match(text, /100 ms<.*>failed</)
    assert.match(text, /title="swim\.sequence=7"/)
  })

  test('keep each label out of the track of its bar', () => {
    assert.match(shown(one), />300 ms<.*\n.*left:70\.00%;width:30\.00%"><\/i><\/div>/)
  })

  test('include bars that start before time zero', () => {
    assert.match(
      shown({ ...one, bars: [barOf(-1, 1), barOf(0, 1)] }),
      /left:0\.00%;width:50\.00%[\s\S]*left:50\.00%;width:50\.00%/,
    )
  })

  test("show each step's median and thread", () => {
    const text = shown({
      ...one,
      id: 'cycle-1',
      bars: [barOf(0, 1, { usualS: 0.5, isOfPeer: true })],
    })
    assert.match(text, /<summary id="cycle-1">one</)
    assert.match(text, /class="span peer"[\s\S]*>1\.00 s<.*>500 ms</)
  })

  test('are collapsed except for the first with bars, which the legend follows', () => {
    const text = shown(one, { title: 'two', bars: [], note: 'No span.' })
    assert.deepEqual(text.match(/<details[^>]*>/g), ['<details open>', '<details>', '<details>'])
    assert.match(text, /<summary>two<\/summary>\n\n<p class="trace muted">No span\.<\/p>/)
    assert.match(
      text,
      /<\/ol>\n<p class="muted after">Slowest first\.<\/p><details><summary>Show 1 more</,
    )
  })
})
