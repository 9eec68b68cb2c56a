/** `run --ui`: a user kills a Serf member on the live page, watches the detection, and saves the actions as a scenario. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { request } from 'node:http'
import { join } from 'node:path'
import { test } from 'node:test'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { evidencePath } from '../../analysis/run/live/live-state.ts'
import { serf } from '../../harness/subjects/serf/serf.ts'
import { CHROMIUM_MISSING, launchChromium } from '../support/chromium.ts'
import { cli } from '../support/cli.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const skip = CHROMIUM_MISSING || (await implementationMissing(serf))

/** Returns the HTTP status of a request with these headers. */
function statusFor(address: string, headers: Readonly<Record<string, string>>): Promise<number> {
  return new Promise((resolve, reject) => {
    const asked = request(address, { headers }, (answer) => {
      answer.resume()
      resolve(answer.statusCode ?? 0)
    })
    asked.on('error', reject).end()
  })
}

test('the live page kills a member, shows it declared dead, and then turns into the report', {
  skip,
}, async () => {
  await using base = await temporaryFolder()
  await using browser = await launchChromium()
  const saved = join(base.path, 'saved.ts')
  let visit: Promise<void> | undefined
  const look = async (address: string) => {
    const page = await browser.newPage()
    const errors: string[] = []
    page.on('pageerror', ({ message }) => errors.push(message))
    await page.goto(address)
    await page.locator('#member option').nth(3).waitFor({ state: 'attached' })
    const victim = (await page.locator('#member option').nth(2).textContent()) ?? ''
    await page.selectOption('#member', victim)
    await page.click('[data-deed=crash]')
    await page.locator('#news', { hasText: `declares` }).waitFor()
    await page
      .locator(`#news a[href$="${encodeURIComponent(evidencePath(victim))}"]`)
      .first()
      .click()
    await page.locator('#about', { hasText: `suspected ${victim}` }).waitFor()
    await page.locator('#about a', { hasText: victim }).click()
    await page.locator('#about', { hasText: 'Resource use' }).waitFor()
    const scenario = await page.evaluate(() => fetch('scenario.ts').then((file) => file.text()))
    await writeFile(saved, scenario)
    assert.equal(await statusFor(address, { host: 'rebound.example' }), 404)
    assert.equal(await statusFor(address, { origin: 'http://rebound.example' }), 404)
    assert.equal(await statusFor(new URL('/0000/', address).href, {}), 404)
    assert.match((await page.locator('#remaining').textContent()) ?? '', /^[0-8]:\d\d/)
    await page.locator('#injected', { hasText: victim }).waitFor()
    await page
      .locator('#members tr', { hasText: victim })
      .locator('td:last-child', { hasText: /^3$/ })
      .waitFor()
    await page.click('#about > button')
    await page.click('[data-deed=finish]')
    await page.waitForURL(/report$/)
    assert.match((await page.locator('h1').textContent()) ?? '', /serf/)
    assert.deepEqual(errors, [])
  }
  const run = ['run', 'serf', '--ui', '--nodes', '4', '--preset', 'local', '--duration', '9m']
  const { code, stdout, stderr } = await cli(
    [...run, '--no-bare-rtt', '--json', '--out', base.path],
    {
      onOutput({ stderr: soFar }, kill) {
        const [address] = /http:\S+\/(?=\s)/.exec(soFar) ?? []
        if (address === undefined || visit !== undefined) return
        visit = look(address)
        visit.catch(() => kill('SIGINT'))
      },
    },
  )
  await visit
  assert.ok(visit !== undefined, stderr)
  assert.equal(code, 0, stderr)
  const { detection, faults } = JSON.parse(stdout) as RunRecord
  assert.deepEqual(
    faults.map(({ kind }) => kind),
    ['crash'],
  )
  assert.equal(detection[0]?.detectedBy, 3)

  const replay = ['simulate', '--scenario', saved, '--nodes', '4', '--runs', '1', '--json']
  const replayed = await cli([...replay, '--out', base.path])
  assert.equal(replayed.code, 0, replayed.stderr)
})
