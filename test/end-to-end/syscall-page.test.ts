/** The page of a capture in a real browser. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { renderPage, syscallDocument } from '../../analysis/index.ts'
import { readPageAssets } from '../../harness/pages/page-assets.ts'
import { CHROMIUM_MISSING, launchChromium, layoutSettled } from '../support/chromium.ts'
import { sampleCapture } from '../support/sample-capture.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

test('the page of a capture draws its chart, fits a phone and sorts its calls', {
  skip: CHROMIUM_MISSING,
}, async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'report.html')
  await writeFile(file, renderPage(syscallDocument(sampleCapture()), readPageAssets()))
  const browser = await launchChromium()
  try {
    const page = await browser.newPage({ viewport: { width: 400, height: 800 } })
    const problems: string[] = []
    page.on('pageerror', (error) => problems.push(String(error)))
    page.on('console', (message) => {
      if (message.type() === 'error') problems.push(message.text())
    })
    await page.goto(pathToFileURL(file).href)
    await page.waitForSelector('#syscall-timeline svg path', { state: 'attached' })
    await layoutSettled(page)
    assert.deepEqual(problems, [])
    assert.ok((await page.evaluate('document.documentElement.scrollWidth')) === 400)
    assert.match((await page.textContent('#syscall-timeline svg')) ?? '', /sends and writes/)
    // On a phone the cells are stacked, and the table has no header to sort by.
    await page.setViewportSize({ width: 1280, height: 800 })
    await page.click('#calls th:nth-child(2) button')
    assert.match((await page.textContent('#calls tbody tr:first-child th')) ?? '', /epoll|recv/)
    await page.click('#calls th:nth-child(2) button')
    assert.equal(await page.textContent('#calls tbody tr:first-child th'), 'sendto')
  } finally {
    await browser.close()
  }
})

test('a table that is too wide scrolls in a window, and is stacked only on a phone', {
  skip: CHROMIUM_MISSING,
}, async () => {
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
  await using browser = await launchChromium()
  const layoutAt = async (width: number) => {
    const page = await browser.newPage({ viewport: { width, height: 800 } })
    await page.goto(pathToFileURL(file).href)
    await layoutSettled(page)
    return await page.$eval('#calls .scroll', (frame) => ({
      row: getComputedStyle(frame.querySelector('tbody tr')).display,
      scrolls: frame.scrollWidth > frame.clientWidth,
      pageWidth: frame.ownerDocument.documentElement.scrollWidth,
    }))
  }
  assert.deepEqual(await layoutAt(1280), { row: 'table-row', scrolls: true, pageWidth: 1280 })
  assert.deepEqual(await layoutAt(390), { row: 'grid', scrolls: false, pageWidth: 390 })
})
