import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import fc from 'fast-check'
import {
  csvField,
  exportedField,
  splitCsvLine,
  TableReader,
} from '../../../analysis/records/csv.ts'

const HEADER = 'a,b'

/** Returns the valid two-field rows, and the problems with the others. */
function read(text: string | readonly string[]) {
  const rows: string[][] = []
  const reader = new TableReader([HEADER], (fields) => {
    rows.push([...fields])
    return undefined
  })
  for (const chunk of [text].flat()) reader.push(chunk)
  return { rows, ...reader.end() }
}

describe('a line of CSV', () => {
  test('gives back the fields it was made of', () => {
    fc.assert(
      fc.property(fc.array(fc.string({ unit: 'binary' }), { minLength: 1 }), (fields) => {
        const line = fields.map(csvField).join(',')
        assert.deepEqual(splitCsvLine(line), fields)
      }),
    )
  })

  test('with mismatched quotes is rejected', () => {
    for (const line of ['"a', 'a"b,c', '"a"b,c', '"a""', 'x,"']) {
      assert.equal(splitCsvLine(line), undefined, line)
    }
  })
})

describe('a table', () => {
  const row = fc.array(fc.string({ unit: fc.constantFrom('a', ',', '"', '\n', '\r') }), {
    minLength: 2,
    maxLength: 2,
  })

  test('has the same rows for any chunk size', () => {
    fc.assert(
      fc.property(fc.array(row), fc.integer({ min: 1, max: 5 }), (rows, size) => {
        const lines = [HEADER, ...rows.map((fields) => fields.map(csvField).join(','))]
        const chunks = lines.join('\n').match(new RegExp(`[\\s\\S]{1,${size}}`, 'g')) ?? []
        assert.deepEqual(read(chunks), { rows, problems: [], problemCount: 0 })
      }),
    )
  })

  test('names the line on which a bad row begins, also after line breaks between quotes', () => {
    const { rows, problems } = read('a,b\n"x\ny",1\n\r\nbad\n2,3\r\n')
    assert.deepEqual(rows, [
      ['x\ny', '1'],
      ['2', '3'],
    ])
    assert.deepEqual(problems, [{ line: 5, reason: '1 fields instead of 2' }])
  })

  test('loses only one row to a stray quote in any position', () => {
    const good = Array.from({ length: 9000 }, (_, index) => [`${index}`, index % 7 ? 'x' : 'y "z"'])
    const lines = good.map((fields) => fields.map(csvField).join(','))
    for (const stray of ['"1,2', '1,"2', '1,2"', '1",2', '1,"']) {
      for (const at of [0, 1, 4500, 9000]) {
        const { rows, problems, problemCount } = read(
          [HEADER, ...lines.toSpliced(at, 0, stray)].join('\n'),
        )
        assert.deepEqual(rows, good, `${stray} at ${at}`)
        assert.deepEqual(problems, [{ line: at + 2, reason: 'quotes do not match' }])
        assert.equal(problemCount, 1)
      }
    }
  })
})

test('an exported field has no escape codes', () => {
  assert.deepEqual(['a\x1b[2J\x9b', 'a\nb', 1].map(exportedField), [
    'a\ufffd[2J\ufffd',
    '"a\nb"',
    '1',
  ])
})
