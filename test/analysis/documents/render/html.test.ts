import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type { Block, Document, Part } from '../../../../analysis/documents/document.ts'
import { documentHtml } from '../../../../analysis/documents/render/html.ts'
import { arbitraryDocument } from '../../../support/arbitrary-document.ts'

const DOCUMENT: Document = { command: 'run', title: '4 agents', about: [], blocks: [] }
const TEXT: Block = { kind: 'text', text: 'Nothing happened.' }
const shown = (...blocks: readonly Block[]) => documentHtml({ ...DOCUMENT, blocks }).text
const partOf = (id: string, weight: Part['weight'], blocks: readonly Block[] = [TEXT]): Part => ({
  kind: 'part',
  id,
  title: `About ${id}`,
  weight,
  blocks,
})

describe('a document as HTML', () => {
  test('opens with the title, the verdict in its tone, and the identifying details', () => {
    const verdict = { tone: 'bad', word: 'Regression', text: 'It is 5 % slower.' } as const
    const page = documentHtml({
      ...DOCUMENT,
      verdict,
      about: ['run-1', 'seed 7'],
      note: 'Read on.',
    })
    assert.match(page.text, /<p class="kicker">swimbench run<\/p>\n<h1>4 agents<\/h1>/)
    assert.match(
      page.text,
      /<p class="verdict bad"><span><strong>Regression:<\/strong> It is 5\u00a0% slower\.</,
    )
    assert.match(page.text, /<p class="muted about">run-1 · seed 7</)
    assert.match(page.text, /<footer><p>Read on\.<\/p><\/footer>$/)
    assert.doesNotMatch(shown(), /verdict|footer/)
  })

  test('links to each of its parts, if there are several', () => {
    const page = shown(
      partOf('one', 'answer'),
      partOf('two', 'detail'),
      partOf('three', 'reference'),
    )
    const targets = [...page.matchAll(/<a href="#(\w+)">About \1</g)].map(([, id]) => id)
    assert.deepEqual(targets, ['one', 'two', 'three'])
    for (const id of targets) assert.ok(page.includes(`<section id="${id}"`), id)
    assert.doesNotMatch(shown(partOf('one', 'answer')), /<nav/)
  })

  test('expands answers and details, and collapses reference parts', () => {
    for (const weight of ['answer', 'detail'] as const) {
      assert.match(shown(partOf('x', weight)), /<h2 id="x-title">About x<\/h2><p>Nothing happened/)
    }
    const fold = /<details class="fold"><summary><h3>About x<\/h3><\/summary><p>Nothing happened/
    assert.match(shown(partOf('x', 'reference')), fold)
    assert.match(shown(partOf('outer', 'answer', [partOf('x', 'reference')])), fold)
    assert.match(
      shown(partOf('outer', 'answer', [partOf('x', 'detail')])),
      /<h3 class="table-title" id="x">About x<\/h3><p>/,
    )
  })

  test('has a frame for each part and for warnings, and one for the blocks between them', () => {
    const warnings = [{ message: 'the machine was busy', advice: 'Wait a moment.' }]
    const page = shown(TEXT, TEXT, { kind: 'warnings', warnings }, TEXT, partOf('x', 'answer'))
    assert.deepEqual(
      [...page.matchAll(/<section[\s\S]*?<\/section>/g)].map(
        ([frame]) => frame.match(/<p>/g)?.length,
      ),
      [2, 1, 1, 1],
    )
    assert.match(
      page,
      /<h2 id="warnings-title">1 warning<\/h2><ul><li><p>The machine was busy<\/p>/,
    )
    assert.match(page, /<p class="advice">Wait a moment\.<\/p>/)
  })

  test('has warnings within a part without a heading of their own', () => {
    const warnings = [{ message: 'p99 is left out', advice: null }]
    const page = shown(partOf('x', 'answer', [{ kind: 'warnings', warnings }]))
    assert.match(page, /<\/h2><div class="warnings"><ul><li><p>p99 is left out<\/p><\/li><\/ul>/)
  })

  test('marks the number that should not be overlooked', () => {
    const number = { label: 'Timed out', value: '2', note: '1 late ack' }
    const numbers = [
      { ...number, alarming: true },
      { ...number, alarming: false },
    ]
    assert.deepEqual(shown({ kind: 'numbers', numbers }).match(/<div[^>]*><dt>/g), [
      '<div class="alarming"><dt>',
      '<div><dt>',
    ])
  })

  test('shows four numbers large, alarming ones first, and loses none of the others', () => {
    const numbers = [...'abcdefg'].map((label) => ({
      ...{ label, value: '1', note: `about ${label}` },
      ...{ isMinor: 'ag'.includes(label), alarming: label === 'g' },
    }))
    const [large = '', small = ''] = shown({ kind: 'numbers', numbers }).split('<details')
    const labels = (text: string) => text.match(/(?<=about )\w/g)?.join('')
    assert.deepEqual([labels(large), labels(small)], ['bcdg', 'aef'])
  })

  test('links from the header to the warnings, and sets their commands as code', () => {
    const warnings = [{ message: 'too few', advice: 'Use `swimbench compare`, not `x`.' }]
    const page = shown({ kind: 'warnings', warnings })
    assert.match(page, /href="#warnings-title">1 warning<[\s\S]*<\/header>/)
    assert.match(page, /Use <code>swimbench compare<\/code>, not `x`\./)
    assert.doesNotMatch(shown(TEXT), /warning/)
  })

  test('has looks and tones for pieces of text', () => {
    const text = [
      { text: '1.80 ms', look: 'strong' },
      ' in ',
      { text: 'a b', look: 'code' },
      { text: 'slow', tone: 'bad' },
      { text: 'once', look: 'quiet' },
    ] as const
    assert.match(
      shown({ kind: 'text', text }),
      /<strong>1\.80\u00a0ms<\/strong> in <code>a b<\/code><span class="bad">slow<\/span><span class="muted">once</,
    )
  })

  test('has facts, and lists with their notes', () => {
    assert.match(
      shown({ kind: 'facts', facts: [['seed', '7']] }),
      /<dl class="facts"><div><dt>seed<\/dt><dd>7<\/dd><\/div><\/dl>/,
    )
    assert.match(
      shown({ kind: 'list', items: [{ text: 'rtt.p50 is worse', notes: ['change 25'] }] }),
      /<li><p>rtt\.p50 is worse<\/p><p class="muted">change 25<\/p><\/li>/,
    )
  })

  test('links only to relative paths', () => {
    const paths = ['record.json', '../x/spans.jsonl', 'javascript:x/a b', '//host/x']
    const page = shown({ kind: 'links', links: paths.map((path) => ({ label: 'x', path })) })
    assert.deepEqual(
      [...page.matchAll(/href="([^"]*)"/g)].map(([, path]) => path),
      ['./record.json', './../x/spans.jsonl', './javascript%3Ax/a%20b', './//host/x'],
    )
  })

  test('has a caption for every chart, and omits the text fallback', () => {
    const table = { columns: ['probe', 'RTT'], rows: [['1', '2 ms']] }
    const chart = { id: 'rtt', title: 'RTT', summary: 'a curve', heightPx: 9, option: {}, table }
    const page = shown({ kind: 'charts', charts: [chart], inWords: [TEXT] })
    assert.match(
      page,
      /<figure id="rtt">\n<figcaption><h3>RTT<\/h3><p>a curve<\/p><\/figcaption>\n<div class="plot" data-chart="rtt" style="height:9px" role="img" aria-label="RTT\. a curve">/,
    )
    assert.match(page, /<summary>Show as a table<\/summary>.*<th scope="row" class="text">1<\/th>/s)
    assert.doesNotMatch(page, /Nothing happened/)
    const empty = { ...chart, table: { ...table, rows: [] } }
    assert.doesNotMatch(shown({ kind: 'charts', charts: [empty] }), /<details/)
    const two = shown({ kind: 'charts', charts: [chart, empty] })
    assert.match(two, /<div class="figures"><figure/)
  })
})

describe('whatever a document holds, its HTML', () => {
  test('has the elements and attributes of the same document with harmless texts', async () => {
    const marksOf = (document: Document) => documentHtml(document).text.replace(/[^<>"]/g, '')
    await fc.assert(
      fc.property(arbitraryDocument(), (document) =>
        assert.equal(marksOf(document), marksOf(harmless(document))),
      ),
    )
  })

  test('has no terminal control or text direction characters', async () => {
    await fc.assert(
      fc.property(arbitraryDocument(), (document) =>
        assert.doesNotMatch(
          documentHtml(document).text,
          /(?!\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/u,
        ),
      ),
    )
  })
})

/** The same document with every non-empty text replaced by an x. */
function harmless(document: Document): Document {
  const choices = ['kind', 'tone', 'look', 'weight', 'holds']
  return JSON.parse(
    JSON.stringify(document, (name, value) =>
      typeof value !== 'string' || value === '' || choices.includes(name) ? value : 'x',
    ),
  )
}
