/** Single steps of a bisection, on the mock executor. */
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { bisect } from '../../../harness/bisect/bisect.ts'
import { blockDifferences } from '../../../harness/bisect/judge-blocks.ts'
import { bisectRequestFrom } from '../../../harness/bisect/perform-bisect.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { adapter } from '../../support/experiment-kinds.ts'
import { mockContext, type Script, withExits, withRtt } from '../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../support/mocks.ts'
import { makeRepository } from '../../support/stored-history.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(noVirtualNetwork)

let folder: Awaited<ReturnType<typeof temporaryFolder>>
let shas: readonly string[]
const cacheBefore = process.env['XDG_CACHE_HOME']

before(async () => {
  folder = await temporaryFolder()
  process.env['XDG_CACHE_HOME'] = join(folder.path, 'cache')
  mkdirSync(join(folder.path, 'repository'))
  shas = makeRepository(join(folder.path, 'repository'), 3).shas
})
after(async () => {
  if (cacheBefore === undefined) delete process.env['XDG_CACHE_HOME']
  else process.env['XDG_CACHE_HOME'] = cacheBefore
  await folder[Symbol.asyncDispose]()
})

async function bisected(script: Script, more: object) {
  const context = mockContext(script)
  const input = { out: folder.path, start: adapter(folder.path), serial: true, explain: false }
  const result = await bisect({
    ...(await bisectRequestFrom({ ...input, seed: 1 })),
    good: shas[0],
    bad: shas[1],
    repositoryFolder: join(folder.path, 'repository'),
    ...context,
    ...more,
  })
  return { ...result, runs: context.measured(), notes: context.notes }
}

const twiceAsSlow: Script = ({ name }) => withRtt(name.includes('candidate') ? 2 : 1)

test('a step has a change from one block on, and an interval from two', async () => {
  const figures = async (blocks: number) => {
    const [{ change, interval }] = (await bisected(twiceAsSlow, { blocks, sizing: undefined }))
      .steps
    return [change, interval]
  }
  assert.deepEqual(await figures(1), [1, null])
  assert.deepEqual(await figures(2), [1, [1, 1]])
})

test('the ends are not called equal while only BAD has had an exit', async () => {
  const script: Script = ({ name }) => (name === 'block-01-candidate' ? withExits(1) : withRtt(1))
  const { outcome, steps } = await bisected(script, { blocks: 2, sizing: undefined })
  assert.deepEqual(
    [outcome, steps[0].verdict, steps[0].failures?.candidate.exited, steps[0].failures?.blamed],
    ['undecided', 'undecided', 1, null],
  )
})

test('a sized bisection stores its sizes, and keeps them and its seed when it is resumed', async () => {
  const first = await bisected(twiceAsSlow, { blocks: 2 })
  assert.deepEqual(
    [first.options['isSized'], first.options['durationMs']],
    [true, first.runs[0].durationMs],
  )
  const refuseRuns = () => assert.fail('a finished bisection measures nothing')
  const resumed = await bisected(refuseRuns, { blocks: 2, resumeFrom: first.id, seed: undefined })
  assert.deepEqual([resumed.seed, resumed.options, resumed.steps], [1, first.options, first.steps])
})

test('an error of GOOD in a later step ends the search, and does not skip the commit', async () => {
  const steps = new Set()
  const script: Script = (options) => {
    if (steps.add(options.resultsDir).size === 2 && options.name.includes('base'))
      throw new UserError('no port')
    return twiceAsSlow(options)
  }
  await assert.rejects(bisected(script, { blocks: 2, sizing: undefined, bad: shas[2] }), /no port/)
})

test('a metric must have been measured in more than half of the blocks', () => {
  const metric = { id: 'value', of: ({ value }) => value } as never
  const blocks = (...values: (number | null)[]) =>
    values.map((value) => ({ base: { value: 1 }, candidate: { value } })) as never
  assert.deepEqual(blockDifferences(blocks(1, null, 1), metric), [0, 0])
  assert.throws(() => blockDifferences(blocks(1, null), metric), { suggestion: /only 0 samples/ })
  assert.throws(() => blockDifferences(blocks(1, null, 1, null), metric), /not measured/)
  assert.deepEqual(blockDifferences([], metric), [])
})

test('a withheld RTT costs only its block, and an error gives its reason', () => {
  const metric = { id: 'rtt.p50', of: ({ value }) => value } as never
  const whole = { base: { value: 1 }, candidate: { value: 1 } }
  const withheld = { ...whole, candidate: { rttWithheld: 'too few messages', warnings: [] } }
  assert.deepEqual(blockDifferences([whole, withheld, whole] as never, metric), [0, 0])
  assert.throws(() => blockDifferences([withheld] as never, metric), /too few messages/)
})

const PINGS = {
  transport: 'udp',
  requestBytes: 32,
  replyBytes: 32,
  count: 400,
  p50: 0.001,
  tail: { p95: 1, p99: 1, max: 1 },
}

test('a commit that answers with errors is followed as a failure, however fast it is', async () => {
  const search = async (status?: string) => {
    const script: Script = ({ name }) => {
      const error = name.includes('candidate') && status && { status }
      const reply = { type: { request: '', words: [] }, bytes: 32, count: 400, ...error }
      const outcomes = { replies: [reply], unanswered: 0, unread: 0 }
      return { ...withRtt(1), requestKinds: [PINGS], rttAssumptions: ['probe'], outcomes }
    }
    const { outcome, signatures, rttAssumptions } = await bisected(script, {
      blocks: 6,
      sizing: undefined,
    })
    assert.deepEqual(rttAssumptions, ['probe'])
    return [outcome, signatures]
  }
  assert.deepEqual(await search(), ['no-difference', undefined])
  assert.deepEqual(await search('HTTP 500'), ['found', ['lost replies']])
})

test('a delay in a rarer kind of request is followed to its commit', async () => {
  const search = async (delayS: number) => {
    const script: Script = ({ name }) => {
      const syncs = { ...PINGS, count: 40, p50: 0.001 + (name.includes('candidate') ? delayS : 0) }
      return { ...withRtt(1), requestKinds: [PINGS, syncs] }
    }
    const { metric, culprit } = await bisected(script, {
      bad: shas[2],
      blocks: 8,
      sizing: undefined,
    })
    return [metric, culprit?.sha]
  }
  assert.deepEqual(await search(0.002), ['requestKinds.1.p50', shas[1]])
  assert.deepEqual(await search(0), ['rtt.p50', undefined])
})
