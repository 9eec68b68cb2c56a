import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { UnmeasurableError } from '../../../../harness/building/checkout/build-checkout.ts'
import {
  findMeasuredBlocks,
  readBlocks,
  storedPlan,
} from '../../../../harness/compare/blocks/block-set.ts'
import { blockTrials } from '../../../../harness/compare/blocks/block-trials.ts'
import { BlockRunner } from '../../../../harness/compare/blocks/run-blocks.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { mockContext, type Script, SHORT_OF_CPU } from '../../../support/mock-executor.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { tinyRuns } from '../../../support/tiny-repository.ts'

const build = (name: string, isOurs = true) => ({
  program: { isOurs },
  revision: { name, commit: null, checkout: name, subject: '' },
})
const BUILDS = { base: build('a'), candidate: build('b') }

function pairingIn(out: string, planned: number, set = {}, options = {}) {
  const revisions = { base: BUILDS.base.revision, candidate: BUILDS.candidate.revision }
  const plan = {
    schemaVersion: 1,
    id: 'x',
    startedAt: '2026-01-01T00:00:00Z',
    seed: 1,
    planned,
    options: {},
  }
  return {
    id: 'x',
    folder: join(out, 'results', 'x'),
    tracesDir: join(out, 'traces', 'x'),
    builds: BUILDS,
    runOptions: tinyRuns(out, options),
    set: { ...plan, ...revisions, blocks: [], ...set },
  }
}

async function run(pairing, script?: Script) {
  const context = mockContext(script)
  await new BlockRunner(pairing, context).runUpTo(pairing.set.planned)
  const measured = await readBlocks(await storedPlan(pairing.folder, pairing.folder))
  return { ...context, ...measured, runs: context.measured().length }
}

const losing =
  (blocks: RegExp): Script =>
  ({ name }) =>
    blocks.test(name) ? SHORT_OF_CPU : {}

test('a fixed plan of at least six blocks replaces a lost block, and other plans do not', async () => {
  const blocksOf = async (planned: number, set = {}) => {
    await using out = await temporaryFolder()
    return (await run(pairingIn(out.path, planned, set), losing(/02-candidate/))).blocks.length
  }
  assert.deepEqual(
    [
      await blocksOf(6),
      await blocksOf(5),
      await blocksOf(6, {
        sequential: { looks: [6] },
        criteria: { margin: 0.05, primary: ['rtt.mean'], normalizeBy: 'none' },
      }),
    ],
    [7, 5, 6],
  )
})

test('an abandoned measurement is not reused, and resumes with its lost blocks', async () => {
  await using out = await temporaryFolder()
  const pairing = pairingIn(out.path, 2)
  const found = () =>
    findMeasuredBlocks(join(out.path, 'results'), [BUILDS.base.revision, BUILDS.candidate.revision])
  const first = await run(pairing, losing(/^block.*candidate/))
  assert.deepEqual(
    [first.outcome, first.invalidRuns.cpuShortage, first.blocks[0].problems],
    ['complete', 6, []],
  )
  assert.match(first.abandoned ?? '', /candidate/)
  assert.equal(await found(), undefined)
  const second = await run(pairing)
  assert.deepEqual(
    [second.abandoned, second.runs, (await found())?.blocks.length],
    [undefined, 2, 2],
  )
})

test('stored blocks are shown and not measured again, and a stopped plan gets no more', async () => {
  await using out = await temporaryFolder()
  const pairing = pairingIn(out.path, 1)
  const [first, resumed] = [await run(pairing), await run(pairing)]
  const stopped = await run(pairingIn(join(out.path, 'stopped'), 1, { stopped: 'budget' }))
  assert.deepEqual(
    [first, resumed, stopped].map(({ runs, steps }) => [runs, steps.length]),
    [
      [2, 1],
      [0, 1],
      [0, 0],
    ],
  )
})

test('errors end a measurement after two blocks in a row, and only those of the candidate make it unmeasurable', async () => {
  const ending = async (failing: RegExp) => {
    await using out = await temporaryFolder()
    const script: Script = ({ name }) => {
      if (failing.test(name)) throw new UserError('no port')
      return {}
    }
    return await run(pairingIn(out.path, 3), script).then(
      ({ blocks }) => blocks.map(({ problems }) => problems.length),
      (error) => (error instanceof UnmeasurableError ? 'unmeasurable' : error.message),
    )
  }
  assert.deepEqual(await ending(/0[13]-candidate/), [2, 0, 2])
  assert.equal(await ending(/0[23]-candidate/), 'unmeasurable')
  assert.match(await ending(/0[23]-base/), /in a row.*no port/)
})

test('a full disk does not make the candidate unmeasurable, and its error has the remedy', async () => {
  const warnings = [{ code: 'not-saved', message: 'ENOSPC', advice: 'Free some space.' }] as const
  for (const failing of [/candidate/, /0[23]-candidate/]) {
    await using out = await temporaryFolder()
    const script: Script = ({ name }) => (failing.test(name) ? { outcome: 'failed', warnings } : {})
    const error = await run(pairingIn(out.path, 3), script).catch((thrown) => thrown)
    assert.equal(error.constructor, UserError)
    assert.match(error.suggestion, /^Free some space/)
  }
})

test('missing RTTs are pointed out once, unless one side has them or the runs are parallel or have crashes', async () => {
  const hints = async (changes: object, side = '') => {
    await using out = await temporaryFolder()
    const { notes } = await run(pairingIn(out.path, 2), ({ name }) =>
      name.includes(side) ? changes : {},
    )
    return notes.filter((text) => /have no RTT/.test(text)).length
  }
  const crashed = {
    rtt: null,
    detection: sampleRun({ agents: 3, durationS: 20, crashes: 1 }).record.detection,
  }
  const parallel = { rtt: null, parallel: { clusters: 2 } }
  assert.deepEqual(
    [await hints({ rtt: null }), await hints({}), await hints(crashed), await hints(parallel)],
    [1, 0, 0, 0],
  )
  assert.equal(await hints({ rtt: null }, 'base'), 0)
})

test('both sides of a block share its seed and network, and only a sized duet probes out of step', () => {
  const options = (key: string, runOptions = {}, builds = BUILDS) =>
    blockTrials({ builds, runOptions } as never, 2, 10).flatMap((block) =>
      block.map((trial) => trial.options[key]),
    )
  assert.deepEqual(options('seed'), [11, 11, 12, 12])
  assert.deepEqual(options('network'), Array(4).fill(undefined))
  assert.deepEqual(
    options('network', { hosts: {} }, { ...BUILDS, candidate: build('b', false) }),
    Array(4).fill('virtual'),
  )
  assert.deepEqual(options('phasePosition', { isSized: true, isDuet: true }), [0, 1, 2, 3])
  assert.deepEqual(options('phasePosition', { isSized: true }), [0, 0, 0, 0])
  assert.deepEqual(options('phasePosition', { isDuet: true }), Array(4).fill(undefined))
})
