import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type { Block, Document, Part } from '../../../../analysis/documents/document.ts'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { arbitraryDocument } from '../../../support/arbitrary-document.ts'

const DOCUMENT: Document = { command: 'run', title: '4 agents', about: [], blocks: [] }

/** The rendered blocks, without the title. */
function shown(...blocks: readonly Block[]): string {
  return renderMarkdown({ ...DOCUMENT, blocks }).replace(/^## swimbench: 4 agents\n\n?/, '')
}

const TEXT: Block = { kind: 'text', text: 'Nothing happened.' }
const partOf = (weight: Part['weight'], blocks: readonly Block[] = [TEXT]): Part => ({
  kind: 'part',
  id: 'x',
  title: 'What happened (1)',
  weight,
  blocks,
})

describe('a document in Markdown', () => {
  test('begins with the title and verdict, and ends with the identifying details', () => {
    const verdict = { tone: 'bad', word: 'Regression', text: 'It is slower.' } as const
    const about = ['run-1', 'seed 7']
    assert.equal(
      renderMarkdown({ ...DOCUMENT, verdict, about, blocks: [TEXT], note: 'For pages.' }),
      '## swimbench: 4 agents\n\n❌ **Regression:** It is slower.\n\nNothing happened.\n\nrun-1 · seed 7\n',
    )
    const good = renderMarkdown({ ...DOCUMENT, verdict: { tone: 'good', text: 'Fine.' } })
    assert.match(good, /^✅ Fine\.$/m)
  })

  test('expands the answers and collapses the other parts', () => {
    assert.equal(shown(partOf('answer')), '### What happened (1)\n\nNothing happened.\n')
    const folded =
      '<details><summary>What happened (1)</summary>\n\nNothing happened.\n\n</details>\n'
    assert.equal(shown(partOf('detail')), folded)
    assert.equal(shown(partOf('reference')), folded)
    assert.match(shown(partOf('answer', [partOf('answer')])), /^#### What happened/m)
  })

  test('has no heading for an empty part', () => {
    const links: Block = { kind: 'links', links: [{ label: 'Run record', path: 'record.json' }] }
    assert.equal(shown(partOf('answer', [links])), '')
  })

  test('formats strong text and code', () => {
    const text = [
      { text: '1.80 ms', look: 'strong' },
      ' in ',
      { text: 'a|b', look: 'code' },
    ] as const
    assert.equal(shown({ kind: 'text', text }), '**1.80 ms** in `a\\|b`\n')
  })

  test('has numbers and facts as tables', () => {
    const number = { label: 'Probes', value: '66', note: '81.8 % answered', alarming: false }
    assert.equal(
      shown({ kind: 'numbers', numbers: [number] }),
      '|  | value |  |\n| --- | ---: | --- |\n| Probes | 66 | 81.8 % answered |\n',
    )
    assert.equal(
      shown({ kind: 'facts', facts: [['seed', '7']] }),
      '|  |  |\n| --- | --- |\n| seed | 7 |\n',
    )
  })

  test('has lists with their notes, and warnings with what to do', () => {
    const notes = ['change 25', { text: 'git log', look: 'code' }] as const
    assert.equal(
      shown({ kind: 'list', items: [{ text: 'rtt.p50 is worse', notes }] }),
      '* rtt.p50 is worse<br>change 25<br>`git log`\n',
    )
    const warnings = [
      { message: 'the machine was busy', advice: 'Wait a moment.' },
      { message: 'p99 is left out', advice: null },
    ]
    assert.equal(
      shown({ kind: 'warnings', warnings }),
      '- ⚠️ The machine was busy – Wait a moment.\n- ⚠️ p99 is left out\n',
    )
  })

  test('right-aligns numbers and omits empty columns', () => {
    const table: Block = {
      kind: 'table',
      label: 'Agents',
      columns: [
        { name: 'agent', holds: 'text', rank: 0 },
        { name: 'p99', holds: 'number', rank: 0 },
        { name: 'p50', holds: 'number', rank: 9 },
      ],
      rows: [
        ['a', '–', { text: '1 ms', tone: 'bad', sortBy: 0.001 }],
        ['b', '', '2 ms'],
      ],
      more: 'and 3 more, in record.json',
    }
    assert.equal(
      shown(table),
      '| agent | p50 |\n| --- | ---: |\n| a | 1 ms |\n| b | 2 ms |\n\nand 3 more, in record.json\n',
    )
  })

  test('truncates long tables and says so', () => {
    const rows = Array.from({ length: 200 }, (_, index) => [String(index)])
    const columns = [{ name: 'agent', holds: 'text', rank: 0 } as const]
    const text = shown({ kind: 'table', label: 'Agents', columns, rows, rowsShort: 3 })
    assert.match(text, /^\| 31 \|\n\nand 168 more rows$/m)
  })

  test('has a text fallback for content that only HTML can show', () => {
    const table = { columns: [], rows: [] }
    const chart = { id: 'rtt', title: 'RTT', summary: 'a curve', heightPx: 1, option: {}, table }
    assert.equal(shown({ kind: 'charts', charts: [chart] }), '')
    assert.equal(shown({ kind: 'charts', charts: [chart], inWords: [TEXT] }), 'Nothing happened.\n')
    const timeline = { title: '1.80 ms in the send call', bars: [], note: 'trace 1' }
    const timelines = { kind: 'timelines', timelines: [timeline], legend: 'One cycle.' } as const
    assert.equal(shown(timelines), '* 1.80 ms in the send call\n')
  })
})

describe('whatever a document holds, its Markdown', () => {
  const always = (law: (markdown: string) => void) =>
    fc.assert(fc.property(arbitraryDocument(), (document) => law(renderMarkdown(document))))

  test('has no element, link, mention or reference that was not put there', async () => {
    await always((markdown) => {
      const marked = markdown.replace(FENCED, '').replaceAll('<!-- -->', '¦')
      // Markdown syntax has no effect here.
      const summaries = marked.match(SUMMARIES) ?? []
      for (const summary of summaries) {
        assert.doesNotMatch(summary.replace(SUMMARIES, '$1'), /[<>]|[@#](?!¦)/)
      }
      const text = withoutCode(marked.replace(SUMMARIES, '').replace(/^#{2,6} /gm, ''))
      assert.doesNotMatch(text.replace(/<br>|<\/details>/g, ''), /[<>[\]]|[@#](?!¦)|:\/\/|www\./i)
    })
  })

  test('has tables with as many cells in every line', async () => {
    await always((markdown) => {
      for (const [table] of markdown.replace(FENCED, '').matchAll(/(?:^\|.*\n)+/gm)) {
        const cells = table
          .trimEnd()
          .split('\n')
          .map((line) => line.replaceAll('\\|', '').split('|').length)
        assert.equal(new Set(cells).size, 1, table)
      }
    })
  })

  test('has no terminal control or text direction characters', async () => {
    await always((markdown) =>
      assert.doesNotMatch(markdown, /(?!\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/u),
    )
  })
})

/** A code block ends at the first fence that is at least as long. */
const FENCED = /^(`{3,})\n.*?^ {0,3}\1`* *$/gms
const SUMMARIES = /<details><summary>(.*)<\/summary>/g

/** Removes escaped characters and code spans, which are rendered literally. */
function withoutCode(markdown: string): string {
  return markdown.replace(/\\[!-/:-@[-`{-~]|(`+)(?!`).*?(?<!`)\1(?!`)|`+/g, '')
}

test('notes about the machine share one line, and only the other findings have a mark', () => {
  const warnings = ['busy-machine', 'strangers', 'cpu-stolen'].map((code) => ({
    code,
    message: code,
    advice: null,
  }))
  const document = {
    command: 'run',
    title: 'a',
    about: [],
    blocks: [{ kind: 'warnings', warnings }],
  }
  const lines = renderMarkdown(document).split('\n')
  assert.deepEqual(
    lines
      .filter((line) => /busy|trangers|stolen/.test(line))
      .map((line) => [line.includes('⚠️'), line.match(/busy|trangers|stolen/g)]),
    [
      [true, ['trangers']],
      [false, ['busy', 'stolen']],
    ],
  )
})
