import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { withPictureFirst } from '../../../../analysis/documents/render/first-screen.ts'
import { arbitraryDocument } from '../../../support/arbitrary-document.ts'
import { outlineOf } from '../../../support/in-document.ts'

const TEXT = { kind: 'text', text: 'It is slow.' }
const LONG = { kind: 'text', text: 'word '.repeat(400) }
const WARNINGS = { kind: 'warnings', warnings: [] }
const CHARTS = { kind: 'charts', charts: [] }
const VERDICT = { verdict: { tone: 'bad', text: 'Slower.' } }

const part = (id: string, ...blocks) => ({ kind: 'part', id, title: id, weight: 'detail', blocks })
const order = (blocks, rest = {}) =>
  outlineOf(withPictureFirst({ command: '', title: '', about: [], blocks, ...rest })).join(' ')

test('a short answer stays before the picture, and warnings come after it', () => {
  assert.equal(order([TEXT, WARNINGS, TEXT, CHARTS]), 'text text charts warnings')
  assert.equal(order([WARNINGS, TEXT]), 'warnings text')
})

test('a long text precedes the picture only if it is the answer', () => {
  assert.equal(order([LONG, TEXT, CHARTS]), 'text charts text')
  assert.equal(order([LONG, TEXT, CHARTS], VERDICT), 'charts text text')
})

test('a long list of facts keeps its first rows before the picture', () => {
  const facts = Array.from({ length: 30 }, (_, row) => ['Where', `function ${row}`])
  const blocks = [{ kind: 'facts', facts }, CHARTS]
  const [head, picture, rest] = withPictureFirst({ title: '', blocks, ...VERDICT }).blocks
  assert.equal(picture, CHARTS)
  assert.deepEqual([...head.facts, ...rest.facts], facts)
})

test('the picture is taken from a part, unless that is folded', () => {
  assert.equal(order([part('a', TEXT), part('b', TEXT, CHARTS)]), 'charts a b')
  assert.equal(order([part('a', TEXT), part('b', CHARTS)]), 'b a')
  assert.equal(order([part('a', TEXT), part('b', CHARTS)], { foldsDetails: true }), 'a b')
})

test('timelines stay with the picture', () => {
  const slowest = part('slowest', { kind: 'timelines', timelines: [], legend: '' })
  assert.equal(order([WARNINGS, CHARTS, slowest, TEXT]), 'charts slowest warnings text')
})

test('no block is lost or repeated', async () => {
  const leaves = (blocks): string[] =>
    blocks
      .flatMap((one) =>
        one.kind === 'part'
          ? leaves(one.blocks)
          : (one.facts ?? [one]).map((leaf) => JSON.stringify(leaf)),
      )
      .sort()
  await fc.assert(
    fc.property(arbitraryDocument(), (document) =>
      assert.deepEqual(leaves(withPictureFirst(document).blocks), leaves(document.blocks)),
    ),
  )
})
