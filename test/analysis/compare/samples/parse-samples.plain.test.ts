import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { decodeText } from '../../../../analysis/records/text-decoding.ts'
import { chosenSeries } from '../../../support/chosen-series.ts'

const read = (text: string, label?: string) => chosenSeries(text, { label })

describe('plain samples', () => {
  test('are one number per line, with any line ending', () => {
    for (const text of ['1\n2.5\n-3e-2\n', '1\r\n2.5\r\n-3e-2', '\ufeff1\r2.5\r-3e-2\r']) {
      const { shape, lists, bad } = read(decodeText(Buffer.from(text)))
      assert.deepEqual([shape, lists, bad], ['values', [[1, 2.5, -0.03]], 0])
    }
  })

  test('may contain blank lines and comments', () => {
    const { lists, bad } = read('# seconds\n\n  1.5 # the first\n\t\n2\n')
    assert.deepEqual([lists, bad], [[[1.5, 2]], 0])
  })

  test('have their invalid entries counted and reported by line', () => {
    const { lists, bad, problems } = read('1\nfast\n2\n1,5,\n3ms\nNaN\n0x10\n1e999\n\n1 2')
    assert.deepEqual(lists, [[1, 2]])
    assert.equal(bad, 7)
    assert.deepEqual(problems.slice(0, 2), [
      'line 2 is not a number: fast',
      'line 4 is not a number: 1,5,',
    ])
    assert.equal(problems.length, 5)
  })

  test('may be a JSON list', () => {
    for (const text of ['[1, 2.5]', ' {"runs": [1, 2.5]}']) {
      const { shape, lists, bad } = read(text)
      assert.deepEqual([shape, lists, bad], ['values', [[1, 2.5]], 0])
    }
  })

  test('may be a JSON list per run', () => {
    const { shape, lists } = read('{"runs": [[1, 2], [3]]}')
    assert.deepEqual([shape, lists], ['runs', [[1, 2], [3]]])
  })

  test('have their invalid JSON entries reported by position', () => {
    const { lists, bad, problems } = read('[[1, null, "2"], 7, [], [3]]')
    assert.deepEqual(lists, [[1], [], [3]])
    assert.equal(bad, 4)
    assert.deepEqual(problems, [
      'entry [0][1] is not a number: null',
      'entry [0][2] is not a number: "2"',
      'entry [1] is not a list, but other entries are: 7',
      'entry [2] is an empty list',
    ])
  })

  test('in invalid JSON are reported as a problem', () => {
    for (const text of ['[1, 2', '{"samples": [1]}', '{}']) {
      const { lists, bad } = read(text)
      assert.deepEqual([lists, bad], [[[]], 1])
    }
  })

  test('are finite numbers or counted problems for any input', async () => {
    const entry = fc.oneof(fc.double(), fc.string(), fc.constantFrom('', '[', '{', '#', 'null'))
    await fc.assert(
      fc.property(fc.array(entry.map(String)), (lines) => {
        const { lists, bad, problems } = read(lines.join('\n'))
        assert.ok(lists.flat().every(Number.isFinite))
        assert.equal(problems.length, Math.min(bad, 5))
      }),
    )
  })

  test('are read back unchanged', async () => {
    const finite = fc.double({ noNaN: true, noDefaultInfinity: true })
    await fc.assert(
      fc.property(fc.array(finite, { minLength: 1 }), (values) => {
        const written = values.map((value) => value + 0)
        assert.deepEqual(read(written.join('\n')).lists, [written])
        assert.deepEqual(read(JSON.stringify(written)).lists, [written])
      }),
    )
  })
})

test("hyperfine's export has the times of the runs that succeeded, for the chosen command", () => {
  const old = { command: 'old', times: [1, 0.1, 2], exit_codes: [0, 1, 0] }
  const one = read(JSON.stringify({ results: [old] }))
  assert.deepEqual([one.lists, one.unit, one.bad], [[[1, 2]], 's', 1])
  const both = JSON.stringify({ results: [old, { command: 'new', times: [3, 4] }] })
  assert.deepEqual(read(both, 'new').lists, [[3, 4]])
  assert.deepEqual([read(both, 'other').lists, read(both).bad], [[[]], 1])
})

test('JSON may follow a comment', () => {
  for (const comment of ['# old', '// old'])
    assert.deepEqual(read(`${comment}\n[\n1,\n2\n]`).lists, [[1, 2]])
})
