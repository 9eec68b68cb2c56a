/** The report of a comparison in a real browser. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { CHROMIUM_MISSING, launchChromium } from '../support/chromium.ts'
import { recordedCommits } from '../support/recorded-commits.ts'

describe('the report of a comparison in a browser', { skip: CHROMIUM_MISSING }, () => {
  test('draws its charts, fits a phone, makes no requests and logs nothing', async () => {
    const { folder, compare } = await recordedCommits()
    await using _ = folder
    const path = join(folder.path, 'page.html')
    await compare(['main~1', 'main', '--html', path])
    const browser = await launchChromium()
    try {
      for (const width of [1200, 360]) {
        const page = await browser.newPage({ viewport: { width, height: 800 } })
        const said: string[] = []
        page.on('console', (message) => said.push(message.text()))
        page.on('pageerror', (error) => said.push(error.message))
        page.on('request', (request) => said.push(request.url()))
        await page.goto(pathToFileURL(path).href)
        assert.equal(await page.locator('[data-chart] svg').count(), 6)
        assert.equal(
          await page.evaluate('document.documentElement.scrollWidth - innerWidth'),
          0,
          `${width} wide`,
        )
        assert.deepEqual(said, [pathToFileURL(path).href])
        await page.close()
      }
    } finally {
      await browser.close()
    }
  })
})
