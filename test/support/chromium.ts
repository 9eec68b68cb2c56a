/** Finds and launches the system's Chromium. Browser tests are skipped without it, except in CI. */
import { accessSync, constants } from 'node:fs'
import { delimiter, join } from 'node:path'
import { type Browser, chromium, type Page } from 'playwright-core'

const NAMES = ['chromium', 'chromium-browser', 'google-chrome-stable', 'google-chrome']
const FLAGS = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
]

const executable = findChromium()

/** The reason to skip browser tests, with the remedy, or false. Always false in CI. */
export const CHROMIUM_MISSING: string | false =
  executable === undefined && process.env['CI'] === undefined
    ? 'Chromium is not installed: sudo apt-get install chromium, or set CHROMIUM to its path'
    : false

/** Playwright's 30 s are too short for a page that shares two cores with compilers and with clusters at real-time priority. */
const STEP_MS_MAX = 150_000

export async function launchChromium(): Promise<Browser> {
  if (executable === undefined) throw new Error('Chromium is not installed, and CI requires it')
  const browser = await chromium.launch({ executablePath: executable, headless: true, args: FLAGS })
  return browser.on('context', (context) => context.setDefaultTimeout(STEP_MS_MAX))
}

/** Waits for the frame in which resize observers see a new layout, and for the work that they defer to the next. */
export async function layoutSettled(page: Page): Promise<void> {
  await page.evaluate(
    '(async () => { for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame) })()',
  )
}

function findChromium(): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(delimiter)
  const candidates = NAMES.flatMap((name) => folders.map((folder) => join(folder, name)))
  return [process.env['CHROMIUM'] ?? '', ...candidates].find(isExecutable)
}

function isExecutable(path: string): boolean {
  if (path === '') return false
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}
