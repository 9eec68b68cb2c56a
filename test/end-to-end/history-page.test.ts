/** The page of `swimbench history` in a real browser. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { CHROMIUM_MISSING, launchChromium } from '../support/chromium.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { storeFortyCommits } from '../support/forty-commits.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

test('history writes a page that draws its charts and fits a phone', {
  skip: CHROMIUM_MISSING,
}, async () => {
  await using folder = await temporaryFolder()
  await storeFortyCommits(folder.path)
  const { code, stderr } = await cliInProcess(['history', '--html', 'pages/history.html'], {
    cwd: folder.path,
  })
  assert.equal(code, 0, stderr)
  const browser = await launchChromium()
  try {
    const page = await browser.newPage({ viewport: { width: 400, height: 800 } })
    const problems: string[] = []
    page.on('pageerror', (error) => problems.push(String(error)))
    page.on('console', (message) => {
      if (message.type() === 'error') problems.push(message.text())
    })
    await page.goto(pathToFileURL(join(folder.path, 'pages', 'history.html')).href)
    await page.waitForSelector('#history-rtt-p50 svg path', { state: 'attached' })
    assert.deepEqual(problems, [])
    assert.ok((await page.evaluate('document.documentElement.scrollWidth')) === 400)
    assert.match((await page.textContent('#history-rtt-p50 svg')) ?? '', /\+1[1-3]\.\d %/)
    assert.match((await page.textContent('main')) ?? '', /change 27/)
  } finally {
    await browser.close()
  }
})
