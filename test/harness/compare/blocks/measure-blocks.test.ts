import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { blamedSide } from '../../../../analysis/judgement/failures/failed-runs.ts'
import { readBlocks, storedPlan } from '../../../../harness/compare/blocks/block-set.ts'
import { balancedPairs } from '../../../../harness/measurements/experiment/trial.ts'
import { listRuns } from '../../../../harness/store/store.ts'
import { measuredBlocks } from '../../../support/measured-blocks.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { tinyNpm, useMocks } from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository, tinyRuns } from '../../../support/tiny-repository.ts'

useMocks(tinyNpm)

function watch() {
  const { observer, notes, steps } = mockContext()
  return { ...observer, notes, steps }
}

const readMeasuredBlocks = async (folder: string) => readBlocks(await storedPlan(folder, folder))

describe('a measurement in blocks', () => {
  let base: Awaited<ReturnType<typeof temporaryFolder>>
  let repository: TinyRepository
  const cacheBefore = process.env['XDG_CACHE_HOME']
  const quick = { delayUs: 0 }
  const slow = { delayUs: 50_000 }
  const measure = (some: object, observer = watch()) =>
    measuredBlocks({
      base: repository.shas[0],
      candidate: repository.shas[1],
      repositoryFolder: repository.path,
      blocks: 2,
      seed: 5,
      runOptions: tinyRuns(base.path),
      signal: new AbortController().signal,
      observer,
      ...some,
    })

  before(async () => {
    base = await temporaryFolder()
    process.env['XDG_CACHE_HOME'] = join(base.path, 'cache')
    repository = await TinyRepository.create(base.path)
    // The contract check takes one start, so the second start is the first that is measured.
    repository.commit(quick, slow, { contract: 7 }, { failsAt: 1 }, { failsFrom: 1 })
  })
  after(async () => {
    if (cacheBefore === undefined) delete process.env['XDG_CACHE_HOME']
    else process.env['XDG_CACHE_HOME'] = cacheBefore
    await base[Symbol.asyncDispose]()
  })

  test('runs both builds in the planned order, stores every run with its commit, and detects the difference', async () => {
    const observer = watch()
    const protocol = configFrom('default', {
      probeIntervalMs: 150,
      probeTimeoutMs: 140,
      leaveMs: 0,
    })
    const untilSamples = { samples: 10, maxMs: 60_000 }
    const runOptions = tinyRuns(base.path, { protocol, untilSamples, durationMs: 600 })
    const {
      pairing: _,
      spentMs: _spent,
      deadline,
      ...measured
    } = await measure({ runOptions }, observer)
    assert.equal(deadline, undefined, 'a fixed number of blocks has none')
    assert.equal(measured.outcome, 'complete')
    assert.deepEqual(
      measured.blocks.map(({ block, first }) => [block, first]),
      balancedPairs('base', 'candidate', 2, 5).map(([first], index) => [index + 1, first]),
    )
    for (const block of measured.blocks) {
      assert.ok(block.base !== undefined && block.candidate !== undefined)
      assert.equal(block.base.commit?.sha, repository.shas[0])
      assert.equal(block.candidate.commit?.sha, repository.shas[1])
      assert.equal(block.base.seed, block.candidate.seed)
      assert.equal(block.base.implementation.name, 'tiny')
      const [before, now] = [block.base.rtt?.p50, block.candidate.rtt?.p50]
      assert.ok((now ?? 0) > 0.05, 'the delay is there')
      assert.ok((before ?? 1) < (now ?? 0))
      const [one, other] = [block.base.startedAt, block.candidate.startedAt]
      assert.equal(one < other, block.first === 'base')
    }
    assert.equal(observer.steps.length, 2)
    assert.match(
      observer.notes.join('\n'),
      /against .*: 2 blocks of two runs of 600 ms.*about .*seed 5/,
    )
    assert.deepEqual(await readMeasuredBlocks(measured.folder), measured)
    assert.ok(existsSync(join(base.path, 'traces', measured.id, 'block-01-base', 'events.jsonl')))
    const { runs, broken } = await listRuns(join(base.path, 'results'))
    assert.deepEqual([runs, broken], [[], []], 'its folder is not taken for a run')
  })

  test('tries a failed run once more, and says so', async () => {
    const observer = watch()
    const { blocks, folder } = await measure({ blocks: 1, candidate: repository.shas[3] }, observer)
    const [block] = blocks
    assert.ok(block?.base !== undefined && block.candidate !== undefined)
    assert.equal(block.problems.length, 1)
    assert.match(block.problems[0] ?? '', /^block 1, candidate: .*failed in turn/)
    assert.match(observer.notes.join('\n'), /Repeating block 1, candidate: /)
    assert.deepEqual((await readMeasuredBlocks(folder))?.blocks, blocks)
  })

  test('of a build that stops working blames it, ends early and stores the incomplete blocks', async () => {
    const { folder, stopped, failures } = await measure({
      blocks: 6,
      candidate: repository.shas[4],
    })
    assert.deepEqual([stopped, blamedSide(failures)], ['decided', 'candidate'])
    const { blocks } = await readMeasuredBlocks(folder)
    assert.ok(blocks.length > 0 && blocks.length < 6, `${blocks.length} blocks`)
    for (const { base, candidate, problems } of blocks)
      assert.deepEqual([base?.outcome, candidate, problems.length], ['complete', undefined, 2])
  })

  test('of a commit against itself builds it once and measures it on both sides', async () => {
    const { blocks } = await measure({ blocks: 1, candidate: repository.shas[0] })
    assert.equal(blocks[0]?.base?.commit?.sha, blocks[0]?.candidate?.commit?.sha)
  })

  test('is refused for an agent with another contract version, before anything is measured', async () => {
    const observer = watch()
    await assert.rejects(
      measure({ candidate: repository.shas[2] }, observer),
      /uses version 7 of the agent contract, but this swimbench uses version 1/,
    )
    assert.deepEqual(observer.steps, [])
  })
})
