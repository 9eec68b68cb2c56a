/** Clicks on the live page of a running cluster, whose content keeps changing under the pointer. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LivePage } from '../../harness/run/live/live-page.ts'
import type { LiveSource } from '../../harness/run/live/spectator.ts'
import { CHROMIUM_MISSING, launchChromium } from '../support/chromium.ts'

const MEMBERS = Array.from({ length: 30 }, (_, number) => `10.0.0.${number + 1}:9000`)
const UPDATE_MS = 1000
const SCROLLED_PX = 20

/** A fake cluster in which all members suspect the last one. */
function source(): LiveSource {
  let looks = 0
  return {
    nowS: () => looks,
    look: () => ({
      title: '30 members',
      durationS: ++looks,
      sizes: [],
      rttP50S: null,
      isPartial: false,
      members: MEMBERS.map((address) => ({ address, isRunning: true })),
      views: MEMBERS.map(() =>
        MEMBERS.map((_, of) => (of === MEMBERS.length - 1 ? 'suspect' : 'alive')),
      ),
      story: { label: '', changes: [], beganAtS: 0, doubts: [] },
      faults: [],
      detection: [],
      thresholds: [],
      suspicionS: [],
    }),
    details: () => ({ agent: undefined, unanswered: undefined }),
  }
}

test('a click that spans an update registers, and closing the panel it opened does not scroll', {
  skip: CHROMIUM_MISSING,
}, async (context) => {
  await using server = await LivePage.open({ command: 'watch', hasHands: false }, assert.fail)
  const over = new AbortController()
  context.after(() => over.abort())
  server.enter(source(), over.signal)
  await using browser = await launchChromium()
  const page = await browser.newPage({ viewport: { width: 1200, height: 600 } })
  await page.goto(server.address)
  const matrix = page.locator('[data-chart="view-matrix"] canvas')
  await matrix.waitFor()
  await page.evaluate(`scrollTo({ top: ${SCROLLED_PX}, behavior: 'instant' })`)
  const { x = 0, y = 0, width = 0, height = 0 } = (await matrix.boundingBox()) ?? {}
  // The last column, in a row near the top.
  await page.mouse.move(x + width - 12, y + height - 480)
  await page.mouse.down()
  await page.waitForTimeout(2 * UPDATE_MS)
  await page.mouse.up()
  const title = page.locator('#about h1', { hasText: MEMBERS.at(-1) ?? '' })
  await title.waitFor()
  await page.click('#about > button')
  // The page scrolls smoothly.
  await page.waitForTimeout(UPDATE_MS)
  assert.equal(await page.evaluate('scrollY'), SCROLLED_PX)
})
