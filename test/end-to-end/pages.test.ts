/** The pages of a comparison, a history and a system call capture in a real browser. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { renderPage } from '../../analysis/documents/render/page.ts'
import { syscallDocument } from '../../analysis/syscalls/report/syscall-document.ts'
import { readPageAssets } from '../../harness/pages/page-assets.ts'
import { CHROMIUM_MISSING, launchChromium, layoutSettled } from '../support/chromium.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { storeFortyCommits } from '../support/forty-commits.ts'
import { emptyCharts, useMocks } from '../support/mocks.ts'
import { recordedCommits } from '../support/recorded-commits.ts'
import { sampleCapture } from '../support/sample-capture.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

// Only the image files are empty. A page draws its own charts.
useMocks(emptyCharts)

describe('in a browser', { skip: CHROMIUM_MISSING }, () => {
  let browser: Browser
  before(async () => {
    browser = await launchChromium()
  })
  after(() => browser?.close())

  /** Fails if the page is wider than its window, logs a message or makes a request. */
  async function open(file: string, width: number, look: (page: Page) => Promise<void>) {
    await using page = await browser.newPage({ viewport: { width, height: 800 } })
    const said: string[] = []
    page.on('console', (message) => said.push(message.text()))
    page.on('pageerror', (error) => said.push(error.message))
    page.on('request', (request) => said.push(request.url()))
    await page.goto(pathToFileURL(file).href)
    await layoutSettled(page)
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width)
    await look(page)
    assert.deepEqual(said, [pathToFileURL(file).href])
  }

  test('the report of a comparison draws its charts, and fits a phone', async () => {
    const { folder, compare } = await recordedCommits()
    await using _ = folder
    const file = join(folder.path, 'page.html')
    await compare(['main~1', 'main', '--html', file])
    for (const width of [1200, 360]) {
      await open(file, width, async (page) => {
        assert.equal(await page.locator('[data-chart] svg').count(), 6)
      })
    }
  })

  test('the page of a history draws its charts, and fits a phone', async () => {
    await using folder = await temporaryFolder()
    await storeFortyCommits(folder.path)
    const args = ['history', '--html', 'pages/history.html']
    const { code, stderr } = await cliInProcess(args, { cwd: folder.path })
    assert.equal(code, 0, stderr)
    await open(join(folder.path, 'pages/history.html'), 400, async (page) => {
      await page.waitForSelector('#history-rtt-p50 svg path', { state: 'attached' })
      assert.match((await page.textContent('#history-rtt-p50 svg')) ?? '', /\+1[1-3]\.\d %/)
      assert.match((await page.textContent('main')) ?? '', /change 27/)
    })
  })

  test('the page of a capture draws its chart, fits a phone and sorts its calls', async () => {
    await using folder = await temporaryFolder()
    const file = join(folder.path, 'report.html')
    await writeFile(file, renderPage(syscallDocument(sampleCapture()), readPageAssets()))
    await open(file, 400, async (page) => {
      await page.waitForSelector('#syscall-timeline svg path', { state: 'attached' })
      assert.match((await page.textContent('#syscall-timeline svg')) ?? '', /sends and writes/)
      // On a phone the cells are stacked, and the table has no header to sort by.
      await page.setViewportSize({ width: 1280, height: 800 })
      await page.click('#calls th:nth-child(2) button')
      assert.match((await page.textContent('#calls tbody tr:first-child th')) ?? '', /epoll|recv/)
      await page.click('#calls th:nth-child(2) button')
      assert.equal(await page.textContent('#calls tbody tr:first-child th'), 'sendto')
    })
  })

  test('a table that is too wide scrolls in a window, and is stacked only on a phone', async () => {
    await using folder = await temporaryFolder()
    const capture = sampleCapture()
    const bySyscall = capture.report.bySyscall.map((row) => ({
      ...row,
      name: row.name.padEnd(32, 'W'),
      errors: { ECONNREFUSED: 1_000_000, EAGAIN: 1_000_000 },
    }))
    const document = syscallDocument({ ...capture, report: { ...capture.report, bySyscall } })
    const file = join(folder.path, 'report.html')
    await writeFile(file, renderPage(document, readPageAssets()))
    for (const [width, expected] of [
      [1280, { row: 'table-row', scrolls: true }],
      [390, { row: 'grid', scrolls: false }],
    ] as const) {
      await open(file, width, async (page) => {
        const layout = await page.$eval('#calls .scroll', (frame) => ({
          row: getComputedStyle(frame.querySelector('tbody tr')).display,
          scrolls: frame.scrollWidth > frame.clientWidth,
        }))
        assert.deepEqual(layout, expected)
      })
    }
  })
})
