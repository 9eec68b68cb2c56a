/** How the trial runs that size a comparison treat a subject that fails. */
import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { sizeRuns } from '../../../../harness/compare/blocks/sizing.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { mockContext, withExits } from '../../../support/mock-executor.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const BUILD = {
  program: { isOurs: true },
  revision: { name: 'main', commit: null, checkout: 'main', subject: '' },
}
const EXITS = { ...withExits(1), outcome: 'failed' }
const BUSY = { cpu: { perAgent: availableParallelism() } }

/** `candidate` has the changes to the candidate's record in each trial run, or a function to call instead. */
async function sized(candidate: (object | ((stop: AbortController) => void))[], isDuet = true) {
  await using folder = await temporaryFolder()
  const runs: string[] = []
  const context = mockContext(({ name, partner, nodes }) => {
    const one = name.includes('base') ? {} : candidate[runs.length]
    if (name.includes('candidate')) runs.push(nodes === 16 ? 'large' : partner ? 'duet' : 'serial')
    const rtt = { count: isDuet ? 1000 : 1, min: 1e-4, max: 1e-3, intervals: {} }
    return { rtt, cpu: {}, ...(typeof one === 'function' ? one(context.stop) : one) } as never
  })
  const runOptions = { ...shortRun(folder.path, { nodes: 4 }), isDuet }
  const sides = { builds: { base: BUILD, candidate: BUILD }, runOptions }
  const result = await sizeRuns(sides as never, ['nodes'], [], context)
  const failures = result.warmUps.flatMap(({ failure, isConflict }) =>
    failure ? (isConflict ? 'conflict' : failure.name) : [],
  )
  const takesTurns = context.notes.some((text) => /take turns/.test(text))
  return [runs.join(' '), result.runOptions.isDuet, failures.join(' '), takesTurns]
}

const cannotStart = () => {
  throw new UserError('the port is in use')
}

for (const [name, candidate, expected] of [
  ['once counts, and the duet is kept', [EXITS], ['duet serial duet', true, 'exit', false]],
  [
    'only in duets is a conflict',
    [EXITS, {}, EXITS],
    ['duet serial duet', undefined, 'conflict', true],
  ],
  ['alone too counts twice', [EXITS, EXITS], ['duet serial', undefined, 'exit exit', false]],
  [
    'once, before a busy duet, takes turns',
    [EXITS, {}, BUSY],
    ['duet serial duet', undefined, 'exit', false],
  ],
  [
    'to start in duets takes turns',
    [cannotStart, {}, cannotStart],
    ['duet serial duet', undefined, '', true],
  ],
] as const) {
  test(`a candidate that fails ${name}`, async () => {
    assert.deepEqual(await sized([...candidate]), expected)
  })
}

test('a larger cluster is tried only after a clean run, and only its exits are evidence', async () => {
  assert.deepEqual(await sized([EXITS], false), ['serial', undefined, 'exit', false])
  assert.deepEqual(await sized([{}, EXITS], false), ['serial large', undefined, 'exit', false])
  assert.deepEqual(await sized([{}, { convergenceS: null }], false), [
    'serial large',
    undefined,
    '',
    false,
  ])
})

test('an interruption during the trial runs ends with 130', async () => {
  await assert.rejects(sized([(stop) => stop.abort()]), { exitCode: 130 })
})
