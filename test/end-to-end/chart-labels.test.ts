/** ECharts lays out labels for the available width. At no width may they overlap or be clipped, nor may a table. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { setTimeout as wait } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type { Browser } from 'playwright-core'
import { comparisonDocument } from '../../analysis/compare/report/comparison-document.ts'
import type { Document } from '../../analysis/documents/document.ts'
import { renderPage } from '../../analysis/documents/render/page.ts'
import { historyDocument } from '../../analysis/history/history-document.ts'
import { syscallDocument } from '../../analysis/syscalls/report/syscall-document.ts'
import { readPageAssets } from '../../harness/pages/page-assets.ts'
import { readRunData } from '../../harness/store/read-run.ts'
import { resolveRun } from '../../harness/store/store.ts'
import { CHROMIUM_MISSING, launchChromium } from '../support/chromium.ts'
import { sampleCapture } from '../support/sample-capture.ts'
import { sampleView } from '../support/sample-comparison.ts'
import { steppedHistory } from '../support/sample-history.ts'
import { sampleRun } from '../support/sample-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { runDocument } from '../support/whole-run-document.ts'

const WIDTHS_PX = [360, 560, 800, 1100, 1400]

const runOf = (options: Parameters<typeof sampleRun>[0]) => {
  const run = sampleRun(options)
  return runDocument(run.record, run)
}

const recorded = async (name: string) => {
  const { folder, record } = await resolveRun(name, 'results')
  const { probes, views } = await readRunData(folder)
  return runDocument(record, { probes, changes: views })
}

const DOCUMENTS: Readonly<Record<string, () => Document | Promise<Document>>> = {
  'a run with crashes': () => recorded('reference-crash'),
  'a steady run': () => runOf({ agents: 4, durationS: 30 }),
  'a large cluster': () =>
    runOf({ agents: 200, durationS: 60, crashes: 12, agentsPerProcess: 10, falseSuspicions: 4 }),
  'a comparison': () => comparisonDocument(sampleView({ change: 0.12 })),
  'a history': () => historyDocument(steppedHistory()),
  'a capture': () => syscallDocument(sampleCapture()),
}

describe('the chart labels of', { skip: CHROMIUM_MISSING }, () => {
  let browser: Browser
  before(async () => {
    browser = await launchChromium()
  })
  after(() => browser?.close())

  for (const [what, documentOf] of Object.entries(DOCUMENTS)) {
    test(`${what} do not overlap at any width`, async () => {
      await using folder = await temporaryFolder()
      const file = join(folder.path, 'page.html')
      await writeFile(file, renderPage(await documentOf(), readPageAssets()))
      const problems: string[] = []
      const page = await browser.newPage({ viewport: { width: WIDTHS_PX[0] ?? 0, height: 900 } })
      await page.goto(pathToFileURL(file).href)
      await page.evaluate(
        `document.querySelectorAll('details').forEach((one) => { one.open = true })`,
      )
      for (const width of WIDTHS_PX) {
        await page.setViewportSize({ width, height: 900 })
        while (!(await page.evaluate<boolean>(isDrawn))) await wait(20)
        await page.evaluate(twoFrames)
        const found = await page.evaluate<string[]>(`(${badlyPlaced})()`)
        problems.push(...found.map((problem) => `${width} px: ${problem}`))
      }
      await page.close()
      assert.deepEqual(problems, [])
    })
  }
})

/** Runs in the page. Charts are redrawn shortly after their containers are resized. */
const isDrawn = `[...document.querySelectorAll('[data-chart]')].every((plot) => {
  const svg = plot.querySelector('svg')
  return svg?.querySelector('text') && Math.abs(svg.clientWidth - plot.clientWidth) <= 1
})`

/** Tables are fitted in the frame after a resize. */
const twoFrames = 'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))'

const badlyPlaced = `() => {
  const problems = []
  for (const frame of document.querySelectorAll('.scroll')) {
    // A phone stacks a wide table, and a full window has room for these. Between the two, a table may scroll.
    const [isPhone, isFull] = [innerWidth <= 544, innerWidth >= 1100]
    if ((isPhone || isFull) && frame.scrollWidth > frame.clientWidth) problems.push('table ' + frame.ariaLabel + ' is clipped')
    if (!isPhone && frame.matches('.stacked')) problems.push('table ' + frame.ariaLabel + ' is stacked')
  }
  for (const plot of document.querySelectorAll('[data-chart]')) {
    const frame = plot.getBoundingClientRect()
    const texts = [...plot.querySelectorAll('svg text')]
      .map((text) => ({ said: text.textContent, box: text.getBoundingClientRect() }))
      .filter(({ said, box }) => said.trim() !== '' && box.width > 0)
    const tell = (what) => problems.push(plot.dataset.chart + ': ' + what)
    texts.forEach(({ said, box }, index) => {
      const isCut = box.left < frame.left - 1 || box.right > frame.right + 1 ||
        box.top < frame.top - 2 || box.bottom > frame.bottom + 2
      if (isCut) tell('"' + said + '" is cut off')
      for (const other of texts.slice(index + 1)) {
        const across = Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left)
        const down = Math.min(box.bottom, other.box.bottom) - Math.max(box.top, other.box.top)
        // Text bounding boxes include some padding above and below the glyphs.
        if (across > 1 && down > 3) tell('"' + said + '" covers "' + other.said + '"')
      }
    })
  }
  return problems
}`
