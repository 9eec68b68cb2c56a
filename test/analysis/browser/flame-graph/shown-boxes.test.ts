import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { layoutTree } from '../../../../analysis/browser/flame-graph/layout.ts'
import {
  shownBoxes,
  shownRows,
  WIDTH_MIN_PX,
} from '../../../../analysis/browser/flame-graph/shown-boxes.ts'
import { arbitraryProfile } from '../../../support/arbitrary-profile.ts'

test('every visible box is shown, and the zoomed box fills the width', async () => {
  await fc.assert(
    fc.property(arbitraryProfile(), fc.nat(), fc.integer({ min: 1, max: 900 }), (...given) => {
      const [{ threads }, chance, roomPx] = given
      for (const { tree } of threads) {
        const layout = layoutTree(tree.parents, tree.samples)
        const zoom = layout.nodes[chance % layout.nodes.length] ?? 0
        const shown = [...shownBoxes(layout, zoom, roomPx)]
        const zoomed = shown.find(({ node }) => node === zoom)
        assert.deepEqual([zoomed?.leftPx, Math.round(zoomed?.widthPx ?? 0)], [0, roomPx])
        const scale = roomPx / (layout.totals[zoom] ?? 0)
        const from = layout.lefts[layout.boxes[zoom] ?? 0] ?? 0
        const expected = layout.nodes.filter((node, box) => {
          const left = ((layout.lefts[box] ?? 0) - from) * scale
          const width = (layout.totals[node] ?? 0) * scale
          return width >= WIDTH_MIN_PX && left + width > 0 && left < roomPx
        })
        assert.deepEqual(
          shown.map(({ node }) => node),
          expected,
        )
        const deepest = Math.max(...shown.map(({ depth }) => depth))
        assert.equal(shownRows(layout, zoom, roomPx), deepest + 1)
      }
    }),
  )
})
