import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { parseSamples } from '../../../analysis/compare/samples/parse-samples.ts'
import { unpasted } from '../../../analysis/readers/pasted-text.ts'
import { PlainText } from '../../../analysis/readers/plain-text.ts'

const TRACE = `1 sendto(3, "ping"..., 4, 0x10) = 4 <0.000040>
1 --- SIGCHLD {si_pid=2} ---
1 recvfrom(3, &buffer) = -1 EAGAIN <0.000010>
`
const escaped = TRACE.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
const PASTES = {
  'no-break spaces': TRACE.replaceAll(' ', '\u00a0'),
  'characters without width': TRACE.replaceAll(',', ',\u200b'),
  'HTML entities': escaped.replaceAll('"', '&#34;').replaceAll(' ', '&nbsp;'),
  'HTML tags': `<pre class="x"><code>${escaped.replaceAll('\n', '<br>\n')}</code></pre>`,
  'a fence in a quotation': `\`\`\`text\n${TRACE}\`\`\``.replace(/^/gm, '> > '),
  'a paragraph per line': TRACE.replaceAll('\n', '\n\n'),
  typography: TRACE.replace('"ping"...', '“ping”…')
    .replaceAll('---', '—')
    .replace('-1', '–1')
    .replace('0x', '0×'),
}

function inChunks(text, size) {
  const [bytes, pasted, pieces] = [Buffer.from(text), new PlainText(), []]
  for (let at = 0; at < bytes.length; at += size)
    pieces.push(pasted.push(bytes.subarray(at, at + size)))
  return [...pieces, pasted.end()].join('')
}

describe('pasted text', () => {
  for (const [name, text] of Object.entries(PASTES)) {
    test(`with ${name} is restored, in chunks of any size`, () => {
      assert.equal(unpasted(text).trim(), TRACE.trim())
      const long = `${text.trimEnd()}\n${name.includes('paragraph') ? '\n' : ''}`.repeat(200)
      for (const size of [101, 20_000]) assert.equal(inChunks(long, size), unpasted(long))
    })
  }

  test('keeps entities, tags and curly quotes that are data', () => {
    const text = `${TRACE}1 write(1, "<pre>&lt;&quot;“a”", 9) = 9\n`
    assert.equal(unpasted(text), text)
    assert.equal(inChunks(text, 7), text)
  })

  test('keeps an escaped quotation mark among plain ones', () => {
    const json = '{"functionName":"RegExp: &quot;|&amp;"}'
    assert.equal(unpasted(json), json)
  })

  test('loses nothing of a very long line', () => {
    const line = '1,'.repeat(2 ** 20)
    assert.ok(inChunks(`\u00a0${line}`, 2 ** 16) === ` ${line}`)
  })

  test('may be a list of samples', () => {
    for (const text of ['```\n1.5\u200b\n−2\n```', '[1.5,\u00a0-2]'])
      assert.deepEqual(parseSamples(text, {}).chosen?.lists, [[1.5, -2]])
  })
})

describe('a clean file', () => {
  test('keeps what its reader would no longer recognize', () => {
    const text = 'call()\n > frame\n > frame\n'
    const countUnrecognized = (head) => head.split('\n').filter((line) => line === 'frame').length
    assert.notEqual(unpasted(text), text)
    assert.equal(unpasted(text, { countUnrecognized }), text)
  })

  test('of JSON keeps all that is in its strings, even if its beginning ends in one', () => {
    const line = '{"name":"a\u00a0– b… &#34;c&#34; \\"d\\""}\n'
    for (const json of [line, line.repeat(2000)]) assert.ok(unpasted(json) === json)
  })
})
