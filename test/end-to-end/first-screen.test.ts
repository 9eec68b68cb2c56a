/** In a real browser: every kind of page opens with its picture, and charts zoom, search and link as people expect. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import type { Page } from 'playwright-core'
import { bisectionDocument } from '../../analysis/bisect/bisection-document.ts'
import { INTERRUPTED } from '../../analysis/check/judge.ts'
import { checkDocument } from '../../analysis/check/report/check-document.ts'
import { comparisonDocument } from '../../analysis/compare/report/comparison-document.ts'
import { renderPage } from '../../analysis/documents/render/page.ts'
import { fieldDocument } from '../../analysis/field/field-document.ts'
import { historyDocument } from '../../analysis/history/history-document.ts'
import { profileDiffDocument } from '../../analysis/profiles/report/profile-diff-document.ts'
import { captureDocument } from '../../analysis/report/capture-document.ts'
import { diffProfiles } from '../../analysis/stacks/diff-profiles.ts'
import { decidedSurvey } from '../../analysis/sweep/report/sweep-document.ts'
import { syscallDocument } from '../../analysis/syscalls/report/syscall-document.ts'
import { readPageAssets } from '../../harness/pages/page-assets.ts'
import { profileFrom } from '../support/arbitrary-profile.ts'
import { LIMITS } from '../support/case-script.ts'
import { CHROMIUM_MISSING, launchChromium, layoutSettled } from '../support/chromium.ts'
import { HOSTILE } from '../support/hostile-record.ts'
import { sampleBisection } from '../support/sample-bisection.ts'
import { sampleCapture } from '../support/sample-capture.ts'
import { sampleView } from '../support/sample-comparison.ts'
import { detections, sampleField } from '../support/sample-field.ts'
import { steppedHistory } from '../support/sample-history.ts'
import { sampleProfile } from '../support/sample-profile.ts'
import { sampleRun } from '../support/sample-run.ts'
import { samplePoint } from '../support/sample-survey.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { runDocument } from '../support/whole-run-document.ts'

const DESKTOP = { width: 1280, height: 800 }
const PHONE = { width: 390, height: 740 }

const STEADY = sampleRun({ agents: 4, durationS: 30 })
const CRASH = sampleRun({ agents: 4, durationS: 30, crashes: 2, falseSuspicions: 1 })
const STACKS = { 't;run;encode': 300, 't;run;decode': 200, [`t;run;${'a'.repeat(60)}!`]: 500 }
const PROFILE = profileFrom(STACKS)
const { diff } = diffProfiles(PROFILE, profileFrom({ ...STACKS, 't;new': 400 }), {
  title: 'a → b',
})
const points = ['2s', '4s'].map((suspicion) =>
  samplePoint({ side: 'a', knownAfterS: [4, 4.1, 4.2], settings: { suspicion } }),
)

const FAILED = { ...INTERRUPTED, result: 'failed', reason: 'exited', timeline: null, repeat: '' }
const CHECK = {
  id: 'id',
  durationS: 9,
  implementation: { name: 'mine', version: null },
  seed: 1,
  limits: LIMITS,
  cases: ['crash', 'restart', 'churn'].map((name) => ({
    ...FAILED,
    name,
    durationS: 1,
    runs: [FAILED],
  })),
}

const DOCUMENTS = {
  check: () => checkDocument(CHECK),
  run: () => runDocument(STEADY.record, STEADY),
  'run with crashes': () => runDocument(CRASH.record, CRASH),
  'flame graph': () => captureDocument(sampleProfile(), [PROFILE]),
  'flame diff': () => profileDiffDocument(diff),
  'system call trace': () => syscallDocument(sampleCapture()),
  comparison: () => comparisonDocument(sampleView({ change: 0.12 })),
  'comparison with profiles': () =>
    comparisonDocument({ ...sampleView({ change: 0.12 }), profiles: diff }),
  bisection: () => bisectionDocument(sampleBisection(), diff),
  history: () => historyDocument(steppedHistory()),
  sweep: () => decidedSurvey({ command: 'run', id: 'sweep', points }).document,
  'field comparison': () =>
    fieldDocument(sampleField({ a: detections(1, 2), b: detections(3, 4) })),
}

describe('in a browser', { skip: CHROMIUM_MISSING }, () => {
  const resources = new AsyncDisposableStack()
  const errors: Error[] = []
  let page: Page
  let folder: string

  before(async () => {
    folder = resources.use(await temporaryFolder()).path
    page = await resources.use(await launchChromium()).newPage()
    page.on('pageerror', (error) => errors.push(error))
  })

  after(async () => {
    await resources.disposeAsync()
    assert.deepEqual(errors, [])
  })

  /** Where only the layout matters, the charts stay empty, which saves most of the time. */
  async function open(kind: keyof typeof DOCUMENTS, changedAssets = {}): Promise<void> {
    const file = join(folder, `${kind}.html`)
    const assets = { ...readPageAssets(), ...changedAssets }
    await writeFile(file, renderPage(DOCUMENTS[kind](), assets))
    await page.setViewportSize(DESKTOP)
    await page.goto(pathToFileURL(file).href)
  }

  const boxOf = (selector: string) => page.locator(selector).first().boundingBox()
  const labelsOf = (id: string) => page.locator(`#${id} svg text`).allTextContents()

  for (const kind of Object.keys(DOCUMENTS)) {
    test(`the page of a ${kind} has its picture on the first screen`, async () => {
      await open(kind, { echarts: '', reportScript: '' })
      const { y, height } = await boxOf('.plot, #graph')
      assert.ok(y + Math.min(height, 320) <= DESKTOP.height, `it starts at ${y} px`)
      assert.ok((await page.locator('.numbers .value').count()) <= 4)
      if (kind === 'run') {
        const [bar, waterfall] = [await boxOf('.share i'), await boxOf('.waterfall')]
        assert.ok(bar.width > 0 && bar.y < y && y < waterfall.y)
      }
      await page.setViewportSize(PHONE)
      const onPhone = await boxOf('.plot, #graph')
      assert.ok(onPhone.y + 60 <= PHONE.height, `it starts at ${onPhone.y} px on a phone`)
    })
  }

  test('dragging across a chart zooms all charts over that time, until it is reset', async () => {
    await open('run')
    const unzoomed = await labelsOf('rtt-over-time')
    assert.ok(unzoomed.includes('5 s') && unzoomed.includes('25 s'))
    const xOf = (seconds: number) =>
      page.evaluate<number>(
        `echarts.getInstanceByDom(document.querySelector('#rtt-over-time .plot')).convertToPixel({ xAxisIndex: 0 }, ${seconds})`,
      )
    const plot = page.locator('#rtt-over-time .plot')
    const [sourcePosition, targetPosition] = [
      { x: await xOf(13.2), y: 10 },
      { x: await xOf(9.8), y: 10 },
    ]
    await plot.dragTo(plot, { sourcePosition, targetPosition })
    await page.locator('#latency > details > summary').click()
    await layoutSettled(page)
    for (const id of ['rtt-over-time', 'rolling-jitter']) {
      const times = (await labelsOf(id)).filter((label) => /^[\d.]+ s$/.test(label))
      assert.deepEqual([times[0], times.at(-1)], ['10 s', '13 s'], id)
    }
    const inRange = STEADY.record.slowest.filter(({ atS }) => atS > 9.8 && atS < 13.2)
    assert.equal(await page.locator('a.point:visible').count(), inRange.length)
    await page.locator('#rtt-over-time').getByRole('button', { name: 'Reset zoom' }).click()
    assert.deepEqual(await labelsOf('rtt-over-time'), unzoomed)
  })

  const matched = () => page.locator('#matched', { hasNotText: 'searching' }).innerText()

  test('a flame graph is searched by regular expression, and survives a bad one', async () => {
    await open('flame graph')
    for (const [text, expected] of [
      ['encode|decode', /^50 % in 2 functions/],
      ['(a+)+$', /too slow/],
      ['en(code', /not a valid regular expression/],
      ['^EN.*e$', /^30 % in 1 function/],
    ] as const) {
      await page.getByLabel('Search').fill(text)
      assert.match(await matched(), expected)
    }
  })

  test('the address of a flame graph keeps its zoom and search, and its text stays text', async () => {
    const crumbs = () => page.locator('#crumbs button').allTextContents()
    await open('flame graph')
    await page.getByLabel('Inverted').check()
    await page.locator('#graph').click({ position: { x: 700, y: 28 } })
    await page.getByLabel('Search').fill('..code')
    await page.reload()
    assert.deepEqual(await crumbs(), ['t', 'encode'])
    assert.ok(await page.getByLabel('Inverted').isChecked())
    assert.match(await matched(), /^50 % in 2 functions/)

    const search = encodeURIComponent(HOSTILE)
    await page.goto(`${page.url().split('#')[0]}#zoom=99999&thread=7&search=${search}`)
    await layoutSettled(page)
    assert.deepEqual(await crumbs(), ['t'])
    assert.match(await page.getByLabel('Search').inputValue(), /<img src=x/)
    assert.equal(await page.evaluate("'hacked' in globalThis || document.images.length > 0"), false)
  })
})
