/** How a document looks in a terminal: every kind of block, and the layout in narrow terminals. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { stripVTControlCharacters, styleText } from 'node:util'
import * as fc from 'fast-check'
import type {
  Block,
  Column,
  Document,
  Part,
  Table,
} from '../../../../analysis/documents/document.ts'
import { type Paint, plain } from '../../../../harness/cli/terminal/paint.ts'
import { renderDocument } from '../../../../harness/cli/terminal/render-document.ts'
import { arbitraryDocument } from '../../../support/arbitrary-document.ts'

const COLOURS: Paint = (format, text) => styleText(format, text, { validateStream: false })
const NAMES = ['bold', 'dim', 'red', 'green', 'yellow'] as const

/** Escape sequences by the names of their formats, so that a test can be read. */
function withNames(text: string): string {
  return NAMES.reduce((left, name) => {
    const [open = '', close = ''] = COLOURS(name, '|').split('|')
    return left.replaceAll(open, `<${name}>`).replaceAll(close, '</>')
  }, text)
}

const documentOf = (...blocks: readonly Block[]): Document => {
  return { command: 'x', title: 'Title', about: [], blocks }
}

/** Returns the lines below the title. */
function lines(block: Block, { columns = 80, paint = plain } = {}): string[] {
  const text = renderDocument(documentOf(block), { columns, paint })
  return withNames(text).split('\n').slice(2)
}

describe('a document in a terminal', () => {
  test('opens with its title, the verdict and what it is about', () => {
    const document: Document = {
      ...documentOf({ kind: 'text', text: 'Text.' }),
      verdict: { tone: 'bad', text: 'It failed.' },
      about: ['id', 'seed 7'],
      note: 'For pages.',
    }
    const text = renderDocument(document, { columns: 80, paint: COLOURS })
    assert.equal(withNames(text), '<bold>Title</>\n<red>✗</> It failed.\nid · seed 7\n\n  Text.')
  })

  test('marks a verdict by its tone, or by its word where it has one', () => {
    const shown = (verdict: Document['verdict']) => {
      const document = { ...documentOf(), ...(verdict && { verdict }) }
      return withNames(renderDocument(document, { columns: 80, paint: COLOURS })).split('\n')[1]
    }
    assert.equal(shown({ tone: 'good', text: 'Fine.' }), '<green>✓</> Fine.')
    assert.equal(shown({ tone: 'attention', text: 'So so.' }), '<yellow>!</> So so.')
    assert.equal(shown({ tone: 'bad', word: 'Worse', text: 'Much.' }), '<red>Worse.</> Much.')
  })

  test('has nothing but the title where there is nothing else to say', () => {
    assert.equal(renderDocument(documentOf(), { columns: 80, paint: plain }), 'Title')
  })
})

describe('in a terminal,', () => {
  test('text keeps its styles, and code is unchanged', () => {
    const text = [
      { text: 'rtt.p50', look: 'strong' },
      ' is ',
      { text: 'worse', tone: 'bad' },
      { text: ' or so', look: 'quiet' },
      { text: ' --more', look: 'code' },
    ] as const
    assert.deepEqual(lines({ kind: 'text', text }, { paint: COLOURS }), [
      '  <bold>rtt.p50</> is <red>worse</><dim> or so</> --more',
    ])
  })

  const numbers: Block = {
    kind: 'numbers',
    numbers: [
      { label: 'RTT p50', value: '193 µs', note: '95 %: 179 µs … 230 µs', alarming: false },
      { label: 'Timed out', value: '12', note: '', alarming: true },
    ],
  }

  test('numbers are listed one per line, and alarming ones are marked', () => {
    assert.deepEqual(lines(numbers, { paint: COLOURS }), [
      '  RTT p50    193 µs  <dim>95 %: 179 µs … 230 µs</>',
      '  Timed out  <yellow>12</>',
    ])
  })

  test('notes and facts go below their names where there is no room beside them', () => {
    assert.deepEqual(lines(numbers, { columns: 40 }), [
      '  RTT p50    193 µs',
      '    95 %: 179 µs … 230 µs',
      '  Timed out  12',
    ])
    const facts = [
      ['CPU', 'one of many that there are'],
      ['kernel', '6.1'],
    ] as const
    assert.deepEqual(lines({ kind: 'facts', facts }, { columns: 36 }), [
      '  CPU     one of many that there are',
      '  kernel  6.1',
    ])
    assert.deepEqual(lines({ kind: 'facts', facts }, { columns: 34 }), [
      '  CPU     one of many that there',
      '          are',
      '  kernel  6.1',
    ])
    assert.deepEqual(lines({ kind: 'facts', facts }, { columns: 30 }), [
      '  CPU',
      '    one of many that there are',
      '  kernel  6.1',
    ])
  })

  test('lists have their notes below, in line with the text', () => {
    const items = [{ text: 'A change', notes: ['for the worse', 'yesterday'] }, { text: 'Another' }]
    assert.deepEqual(lines({ kind: 'list', items }), [
      '  · A change',
      '    for the worse',
      '    yesterday',
      '  · Another',
    ])
  })

  test('warnings come with what to do about them', () => {
    const warnings = [
      { message: 'it was busy', advice: 'Wait.' },
      { message: 'it was late', advice: null },
    ]
    assert.deepEqual(lines({ kind: 'warnings', warnings }, { paint: COLOURS }), [
      '  <yellow>!</> it was busy',
      '    → Wait.',
      '  <yellow>!</> it was late',
    ])
  })

  test('paths stay whole, however long', () => {
    const path = `results/${'x'.repeat(80)}/report.html`
    const links = [
      { label: 'report', path },
      { label: 'CSV', path: 'a.csv' },
    ]
    assert.deepEqual(lines({ kind: 'links', links }, { columns: 40 }), [
      `  report  ${path}`,
      '  CSV     a.csv',
    ])
  })

  test('charts are replaced by their text alternative, or omitted', () => {
    const charts: Block = { kind: 'charts', charts: [] }
    assert.deepEqual(lines({ ...charts, inWords: [{ kind: 'text', text: 'It rose.' }] }), [
      '  It rose.',
    ])
    assert.deepEqual(lines(charts), [])
  })

  test('only the titles of the first timelines are shown', () => {
    const timelines = [1, 2, 3, 4].map((index) => ({ title: `${index} ms`, bars: [], note: 'x' }))
    assert.deepEqual(lines({ kind: 'timelines', timelines, legend: 'as bars' }), [
      '  · 1 ms',
      '  · 2 ms',
      '  · 3 ms',
    ])
  })

  test('parts have titles, nested parts follow a blank line, and references are omitted', () => {
    const partOf = (title: string, ...blocks: readonly Block[]): Part => {
      return { kind: 'part', id: title, title, weight: 'detail', blocks }
    }
    const text: Block = { kind: 'text', text: 'Text.' }
    const reference = { ...partOf('Environment', text), weight: 'reference' } as const
    const silent = partOf('Silent', { kind: 'charts', charts: [] })
    assert.deepEqual(lines(partOf('Outer', text, partOf('Inner', text), silent, reference)), [
      'Outer',
      '  Text.',
      '',
      'Inner',
      '  Text.',
    ])
    assert.deepEqual([...lines(reference), ...lines(silent)], [])
  })
})

describe('a table of a document in a terminal', () => {
  const column = (name: string, rank: number, more: Partial<Column> = {}): Column => {
    return { name, holds: 'number', rank, ...more }
  }
  const commits: Table = {
    kind: 'table',
    label: 'Commits',
    columns: [
      column('commit', 0, { holds: 'text' }),
      column('value', 0),
      column('low', 2),
      column('high', 2),
      column('nothing', 1),
      column('subject', 3, { holds: 'text', mayBeCut: true }),
    ],
    rows: [
      ['aaaa', { text: '9 µs', tone: 'bad' }, '8 µs', '10 µs', '', 'what was done on a Monday'],
      ['bbbb', '7 µs', '6 µs', '8 µs', '–', 'little'],
    ],
  }

  test('aligns numbers on the right, and omits uninformative columns', () => {
    assert.deepEqual(lines(commits, { paint: COLOURS }), [
      '        <dim>value</>   <dim>low</>   <dim>high</>  <dim>subject</>',
      '  aaaa   <red>9 µs</>  8 µs  10 µs  what was done on a Monday',
      '  bbbb   7 µs  6 µs   8 µs  little',
    ])
  })

  test('cuts texts that may be cut, then leaves out columns by rank, those of one rank together', () => {
    const second = (columns: number) => lines(commits, { columns })[1]
    assert.equal(second(48), '  aaaa   9 µs  8 µs  10 µs  what was done on a…')
    assert.equal(second(43), '  aaaa   9 µs  8 µs  10 µs')
    assert.equal(second(25), '  aaaa   9 µs')
    assert.equal(second(10), '  aaaa   9 µs')
  })

  test('counts the omitted rows, and says where to find them', () => {
    const short = lines({ ...commits, rowsShort: 1, more: 'all in record.json' })
    assert.equal(short.length, 4)
    assert.deepEqual(short.slice(2), ['  and 1 more', '  all in record.json'])
    const rows = Array.from({ length: 30 }, (_, index) => [`#${index}`, '1 µs'])
    const many = lines({ ...commits, columns: commits.columns.slice(0, 2), rows })
    assert.equal(many.length, 1 + 20 + 1)
    assert.equal(many.at(-1), '  and 10 more')
    assert.equal(
      lines({ ...commits, rowsShort: 1, isPartial: true }).at(-1),
      '  and at least 1 more',
    )
  })
})

describe('for any document,', () => {
  const documents = arbitraryDocument()
  const widths = fc.integer({ min: 30, max: 120 })

  test('no control or direction character reaches the terminal', async () => {
    await fc.assert(
      fc.property(documents, widths, (document, columns) => {
        const text = renderDocument(document, { columns, paint: plain })
        assert.doesNotMatch(text.replaceAll('\n', ''), /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u)
      }),
    )
  })

  test('it reads the same in colour', async () => {
    await fc.assert(
      fc.property(documents, widths, (document, columns) => {
        const colourful = renderDocument(document, { columns, paint: COLOURS })
        const colourless = renderDocument(document, { columns, paint: plain })
        assert.equal(stripVTControlCharacters(colourful), colourless)
      }),
    )
  })
})

test('the complete report has every row and timeline', () => {
  const names = Array.from({ length: 30 }, (_, at) => `item${at}`)
  const columns: Column[] = [{ name: 'name', holds: 'text', rank: 0 }]
  const table: Table = { kind: 'table', label: 'x', columns, rows: names.map((name) => [name]) }
  const timelines = names.map((title) => ({ title, bars: [], note: '' }))
  const blocks: Block[] = [
    table,
    { ...table, rowsShort: 2 },
    { kind: 'timelines', timelines, legend: '' },
  ]
  for (const block of blocks) {
    const text = renderDocument(documentOf(block), { columns: 80, paint: plain, isWhole: true })
    assert.deepEqual(text.match(/item\d+|more/g), names)
  }
})
