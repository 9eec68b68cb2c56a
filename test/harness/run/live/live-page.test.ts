/** The live page of a simulated cluster, requested as a browser would. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import type { LiveUpdate } from '../../../../analysis/documents/live-update.ts'
import { readEnvironment } from '../../../../harness/machine/environment.ts'
import { LivePage } from '../../../../harness/run/live/live-page.ts'
import { buildRecord } from '../../../../harness/run/record/build-record.ts'
import { soleAgent } from '../../../../harness/run/run-options.ts'
import { performSimulated } from '../../../../harness/run/simulation/simulate-run.ts'
import { untunedHeap, useMocks } from '../../../support/mocks.ts'

useMocks(untunedHeap)

/** Yields the page's updates as they arrive. */
async function* updatesOf(address: string): AsyncGenerator<LiveUpdate> {
  const { body } = await fetch(`${address}events`)
  let text = ''
  for await (const piece of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += piece
    for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n')) {
      const [, data] = /^event: message\ndata: (.*)$/s.exec(text.slice(0, end)) ?? []
      text = text.slice(end + 2)
      if (data !== undefined) yield JSON.parse(data) as LiveUpdate
    }
  }
}

test('a member is killed from the page, its peers detect it, and the page gives the cause', async () => {
  await using page = await LivePage.open({ command: 'simulate', hasHands: true }, assert.fail)
  const { address } = page
  const over = new AbortController()
  const protocol = {
    ...configFrom('local'),
    probeIntervalMs: 100,
    probeTimeoutMs: 30,
    suspicionMs: 300,
  }
  const options = {
    name: 'live',
    scenario: 'steady',
    scenarioOptions: {},
    program: soleAgent(null),
    isSimulated: true,
    nodes: 5,
    agentsPerProcess: 1,
    basePort: 0,
    durationMs: 60_000,
    warmupMs: 0,
    seed: 1,
    preset: 'local',
    protocol,
    spans: false,
    transport: 'auto' as const,
    bareRtt: false,
    resultsDir: '',
    tracesDir: '',
    signal: over.signal,
  }
  const observer = { progress() {}, note: (text: string) => page.note(text), spectator: page }
  const run = performSimulated(options, await readEnvironment(), observer)
  let victim: string | undefined
  let liveDropS = Number.NaN
  for await (const { html, members, underWay, charts, remainingS = 0 } of updatesOf(address)) {
    if (victim === undefined) {
      victim = members[2]?.address ?? ''
      const deed = JSON.stringify({ kind: 'crash', member: victim })
      assert.equal((await fetch(`${address}deed`, { method: 'POST', body: deed })).status, 204)
    }
    if (!html.includes('declares 10.0.0.3 dead')) continue
    assert.equal(underWay[0]?.text, `${victim} killed`)
    assert.match(html, /killed 10\.0\.0\.3/)
    assert.ok(remainingS > 0 && remainingS < 60)
    const { series } = charts['cluster-size'] as { series: { data: [number, number][] }[] }
    liveDropS = series[2]?.data.find(([, size]) => size < 5)?.[0] ?? Number.NaN
    break
  }
  const ask = async (path: string) => (await fetch(address + encodeURIComponent(path))).text()
  assert.match(await ask(`evidence-${victim}`), /suspected 10\.0\.0\.3:9000/)
  assert.match(await ask(`about-${victim}`), /id="peers"/)
  assert.equal((await fetch(`${address}about-nobody`)).status, 404)
  assert.match(await ask('scenario.ts'), /stage\.crash\(members\[2\]/)
  await fetch(`${address}deed`, { method: 'POST', body: JSON.stringify({ kind: 'finish' }) })
  const { outcome, durationS, faults, sizes } = await buildRecord(await run)
  assert.deepEqual([outcome, durationS < 60], ['complete', true])
  const recordedDropS = sizes?.find(({ least }) => least < 5)?.atS ?? Number.NaN
  assert.ok(Math.abs(liveDropS - recordedDropS) < durationS / 100, `${liveDropS}, ${recordedDropS}`)
  assert.deepEqual(
    faults.map(({ kind }) => kind),
    ['crash'],
  )
})

test('a page that cannot be updated warns once, and nothing else fails', async () => {
  const warnings: string[] = []
  const options = { command: 'watch', hasHands: false }
  await using page = await LivePage.open(options, (text) => warnings.push(text))
  const over = new AbortController()
  const broken = () => {
    throw new Error('a mistake of ours')
  }
  const source = { nowS: () => 0, look: broken, details: broken }
  await fetch(`${page.address}events`)
  page.enter(source, over.signal)
  while (warnings.length === 0) await sleep(20)
  // A later update must not warn again.
  await sleep(1100)
  over.abort()
  assert.deepEqual(warnings, ['The live page could not be updated: a mistake of ours'])
  assert.equal((await fetch(`${page.address}about-me`)).status, 500)
})
