import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GoTable } from '../../../../harness/profiles/symbols/go-table.ts'

const TEXT = 0x1000
const AT = { names: 80, units: 96, files: 104, values: 112, functions: 128 }

/** A table in the layout of Go 1.20 with one function of 16 bytes, all in line 7 of `a.go`. */
function tableWithUnit(unit) {
  const table = Buffer.alloc(200)
  table.writeUInt32LE(0xfffffff1)
  for (const [index, value] of [1, 1, TEXT, ...Object.values(AT)].entries())
    table.writeUInt32LE(value, 8 + 8 * index)
  table.write('main.f', AT.names)
  table.write('a.go', AT.files)
  table.set([0, 2, 16, 0, 16, 16, 0], AT.values)
  const entry = 16
  const words = { 4: entry, 8: 16, [entry + 20]: 1, [entry + 24]: 4, [entry + 32]: unit }
  for (const [offset, value] of Object.entries(words))
    table.writeUInt32LE(value, AT.functions + Number(offset))
  return GoTable.read({
    isX86: true,
    sections: new Map([['.gopclntab', { address: 0x2000 }]]),
    section: (name) => (name === '.gopclntab' ? table : Buffer.alloc(0)),
  })
}

test('an address has its function and line', () => {
  const place = { name: 'main.f', isEntry: false, file: 'a.go', line: 7 }
  assert.deepEqual(tableWithUnit(0).placeAt(TEXT + 4), place)
})

test('the C code that Go links in for cgo has no place', () => {
  assert.equal(tableWithUnit(0xffffffff).placeAt(TEXT + 4), undefined)
})
