/** A comparison is refused before its first build, or else gets its verdict. */
import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import type { Comparison } from '../../../analysis/records/comparison.ts'
import { noiseFindings } from '../../../harness/compare/noise-floor.ts'
import { performCompare } from '../../../harness/compare/perform-compare.ts'
import { session } from '../../support/experiment-kinds.ts'
import { mockContext, withRtt } from '../../support/mock-executor.ts'
import { sampleView } from '../../support/sample-comparison.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const folder = await temporaryFolder()
after(() => folder[Symbol.asyncDispose]())
const SIDES = ['true {address} {seeds}', 'true --slow {address} {seeds}']
const FLAGS = { blocks: 6, primary: 'rtt.p50', nodes: 2, explain: false, out: folder.path }

/** The candidate's RTT is `factor` times the base's, and a fifth more in every other block. */
function comparing(options: object, factor = 1, sides = SIDES) {
  const context = mockContext(({ name }) => {
    const noise = /[135]-/.test(name) ? 1.2 : 1
    return withRtt(name.includes('candidate') ? 1e-4 * factor * noise : 1e-4)
  })
  const outcome = performCompare(sides, { ...FLAGS, ...options }, session(context))
  return { context, result: outcome.then(({ result }) => result as Comparison) }
}

async function assertRefused(options: object, error: object): Promise<void> {
  const { context, result } = comparing(options)
  await assert.rejects(result, error)
  assert.deepEqual([context.notes, context.measured()], [[], []])
}

for (const [name, options, suggestion] of [
  ['an unknown metric', { primary: 'rtt.p5O' }, /rtt\.p50\?/],
  ['a repeated metric', { primary: 'rtt.p50,rtt.p50' }, /--primary/],
  ['detection without crashes', { primary: 'detection.all' }, /--scenario crash/],
  ['update latency without updates', { primary: 'updates.latency.p50' }, /--updates/],
  ['too few members for the scenario', { scenario: 'churn' }, /--nodes 3/],
  ['a missing baseline', { normalize: 'bare-rtt', bareRtt: false }, /--no-bare-rtt/],
  ['a folder as the comment', { markdown: folder.path }, /Name a file/],
  ['a file as the output folder', { out: import.meta.filename }, /is a file/],
] as const) {
  test(`${name} is refused before anything runs`, () => assertRefused(options, { suggestion }))
}

test('a damaged noise floor is refused before anything runs', async () => {
  const out = join(folder.path, 'damaged')
  mkdirSync(join(out, 'results'), { recursive: true })
  writeFileSync(join(out, 'results', 'noise-floor.json'), '{')
  await assertRefused({ out }, { suggestion: /--aa/ })
})

test('a noise floor refuses at once, and one that is recognized too late costs no verdict', async () => {
  await comparing({ aa: true }, 1, SIDES.slice(0, 1)).result
  await assertRefused({ blocks: 8 }, { exitCode: 2, suggestion: /--margin 2\d%/ })
  const path = join(folder.path, 'results', 'noise-floor.json')
  const asReleased = readFileSync(path, 'utf8').replace(/"request": ?"\w+",/, '')
  writeFileSync(path, asReleased)
  const { decision, options, flaws } = await comparing({}, 8.6).result
  assert.deepEqual([decision?.exitCodes.regression, flaws], [99, undefined])
  assert.ok((options.noiseFloor ?? 0) > options.margin)
})

test('a result within a noise floor above the margin has a caveat', () => {
  const caveats = (change: number, noiseFloor: number) => {
    const { comparison } = sampleView({ change })
    return noiseFindings({ ...comparison, options: { ...comparison.options, noiseFloor } }).length
  }
  assert.deepEqual(
    [caveats(0, 0.5), caveats(0.2, 0.5), caveats(2, 0.5), caveats(0, 0.04)],
    [1, 1, 0, 0],
  )
})
