import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { csvField, exportedField, readTable } from '../../../analysis/records/csv.ts'

const HEADER = 'a,b'

/** Returns the valid two-field rows, and the problems with the others. */
function read(text: string) {
  const rows: string[][] = []
  const problems = readTable(text, [HEADER], (fields) => {
    rows.push([...fields])
    return undefined
  })
  return { rows, ...problems }
}

describe('a table', () => {
  test('gives back the fields it was made of', async () => {
    const unit = fc.constantFrom('a', 'é', ',', ';', '"', "'", '=', ' ', '\n', '\r')
    const row = fc.array(fc.string({ unit }), { minLength: 2, maxLength: 2 })
    await fc.assert(
      fc.property(fc.array(row), (rows) => {
        const lines = [HEADER, ...rows.map((fields) => fields.map(csvField).join(','))]
        assert.deepEqual(read(lines.join('\n')), { rows, problems: [], problemCount: 0 })
      }),
    )
  })

  test('names the line of a bad row, also after line breaks between quotes', () => {
    for (const end of ['\n', '\r\n', '\r']) {
      const { rows, problems } = read('a,b\n"x\ny",1\n\nbad\n2,3\n'.replaceAll('\n', end))
      assert.deepEqual(rows, [
        [`x${end}y`, '1'],
        ['2', '3'],
      ])
      assert.deepEqual(problems, [{ line: 5, reason: '1 fields instead of 2' }])
    }
  })

  test('counts every line that a stray quote takes, and invents no row', () => {
    const good = Array.from({ length: 900 }, (_, index) => [`${index}`, index % 7 ? 'x' : 'y "z"'])
    const lines = good.map((fields) => fields.map(csvField).join(','))
    for (const stray of ['"1,2', '1,"2', '1,"']) {
      for (const at of [0, 1, 450, 900]) {
        const text = [HEADER, ...lines.toSpliced(at, 0, stray)].join('\n')
        const { rows, problems, problemCount } = read(text)
        assert.deepEqual(rows, good.toSpliced(at, problemCount - 1), `${stray} at ${at}`)
        assert.deepEqual(problems[0], { line: at + 2, reason: 'quotes do not match' })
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
