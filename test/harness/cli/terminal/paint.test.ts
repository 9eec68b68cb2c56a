import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { columnsOf } from '../../../../harness/cli/terminal/paint.ts'

describe('the width of a terminal', () => {
  test('comes from COLUMNS, then from the terminal, and defaults to 80', () => {
    assert.equal(columnsOf({ columns: 120 }, { COLUMNS: '50' }), 50)
    assert.equal(columnsOf({ columns: 120 }, {}), 120)
    assert.equal(columnsOf({}, {}), 80)
  })

  test('has a minimum', () => {
    assert.equal(columnsOf({ columns: 5 }, {}), 30)
  })

  test('ignores invalid values', () => {
    for (const COLUMNS of ['', 'wide', '-3', '0', '1.5']) {
      assert.equal(columnsOf({ columns: 100 }, { COLUMNS }), 100)
    }
  })
})
