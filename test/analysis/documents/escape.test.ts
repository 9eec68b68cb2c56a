import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  elementText,
  html,
  markdownCode,
  markdownSummary,
  markdownText,
  scriptJson,
  unbroken,
} from '../../../analysis/documents/escape.ts'
import { printable, printableStrings } from '../../../analysis/formatting/printable.ts'

const anything = fc.string({ unit: 'binary' })

describe('html', () => {
  test('escapes text and leaves Html values unchanged', () => {
    const inner = html`<b>${'<&"\'>'}</b>`
    assert.equal(
      html`<p>${inner}${['a', 1]}${undefined}</p>`.text,
      '<p><b>&lt;&amp;&quot;&#39;&gt;</b>a1</p>',
    )
  })

  test('lets nothing through that could begin an element, an entity or end an attribute', async () => {
    await fc.assert(
      fc.property(anything, (text) => {
        const written = html`${text}`.text
        assert.doesNotMatch(written, /[<>"']/)
        assert.doesNotMatch(written.replace(/&(amp|lt|gt|quot|#39);/g, ''), /&/)
      }),
    )
  })
})

describe('JSON in a script element', () => {
  test('reads back the same and cannot end the element', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const { text } = scriptJson(value)
        assert.ok(!text.includes('<'))
        assert.deepEqual(JSON.parse(text), JSON.parse(JSON.stringify(value)))
      }),
    )
    assert.ok(!scriptJson('</script><!--').text.includes('<'))
  })

  test('and script text cannot close the element', () => {
    const program = 'const a = "</script>"; const b = "<!--"; if (x<script.y) f()'
    const { text } = elementText(program)
    assert.ok(!/<\/script|<!--/i.test(text))
    assert.equal(
      new Function(`${text.replace('if (x<script.y) f()', '')}; return a + b`)(),
      '</script><!--',
    )
  })
})

describe('printable text', () => {
  test('spells out terminal control and text direction characters', async () => {
    assert.equal(printable('a\u001b[31mb\u202ec\u0000'), 'a\\u001b[31mb\\u202ec\\u0000')
    assert.equal(printable('two\r\nlines\tand'), 'two lines and')
    await fc.assert(
      fc.property(anything, (text) =>
        assert.doesNotMatch(printable(text), /[\p{Cc}\u202a-\u202e]/u),
      ),
    )
  })
})

test('every string of a record is made printable, and nothing else is changed', () => {
  const record = { a: ['\u001b]0;x\u0007', 1, null], b: { 'c\u001b': true } }
  assert.deepEqual(printableStrings(record), {
    a: ['\\u001b]0;x\\u0007', 1, null],
    b: { 'c\\u001b': true },
  })
})

describe('Markdown text', () => {
  test('produces no markup', () => {
    assert.equal(markdownText('a|b'), 'a\\|b')
    assert.equal(markdownText('<img src=x>'), '&lt;img src=x&gt;')
    assert.equal(markdownText('@someone'), '@<!-- -->someone')
    assert.equal(markdownText('[x](https://a.b)'), '\\[x\\](https&#58;//a.b)')
    assert.equal(markdownText('- item'), '\\- item')
    assert.equal(markdownText('1. item'), '1\\. item')
    assert.equal(markdownText('+ item'), '\\+ item')
    assert.equal(markdownText('1) item'), '1\\) item')
    assert.equal(markdownText('6.96 /s'), '6.96 /s')
    assert.equal(markdownText('+5 % (of 3)'), '+5 % (of 3)')
    assert.equal(markdownText('a\nb'), 'a b')
    assert.equal(markdownText('fixes #12'), 'fixes #<!-- -->12')
  })

  test('never contains an unescaped special character', async () => {
    await fc.assert(
      fc.property(anything, (text) => {
        const bare = markdownText(text).replace(/\\[\\`*_[\]|~$+=.)-]|[@#]<!-- -->/g, '')
        assert.doesNotMatch(bare, /[`*_[\]|<>\n@#~$]/)
      }),
    )
  })

  test('in a summary is escaped without backslashes, which would be visible there', () => {
    assert.equal(
      markdownSummary('a_b [x] <img> & @all #1'),
      'a_b [x] &lt;img&gt; &amp; @<!-- -->all #<!-- -->1',
    )
  })

  test('as code is fenced by more backticks than it has', () => {
    assert.equal(markdownCode('plain'), '`plain`')
    assert.equal(markdownCode('a``b'), '``` a``b ```')
  })
})

test('numbers stay with their units', () => {
  assert.equal(unbroken('95 %: 425 µs … 438 µs'), '95\u00a0%: 425\u00a0µs … 438\u00a0µs')
  assert.equal(unbroken('8 agents, 2m 40s, preset'), '8 agents, 2m\u00a040s, preset')
})
