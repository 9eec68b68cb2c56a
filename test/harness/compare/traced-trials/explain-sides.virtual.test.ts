import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PRESETS } from '../../../../agent/protocol/presets.ts'
import { explainSides } from '../../../../harness/compare/traced-trials/explain-sides.ts'
import { Deadline } from '../../../../harness/measurements/experiment/deadline.ts'
import { ownAgent } from '../../../../harness/subjects/own-agent.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { play } from '../../../support/virtual-machine/scenes.ts'

function buildOf(side) {
  const agent = ownAgent()
  const start = (member) => {
    const command = agent.start(member)
    return { ...command, args: [...command.args, '--side', side] }
  }
  return { program: { ...agent, start } }
}

/** A member of each trial of `side` misbehaves. */
function explained(folder, misconduct, side = 'candidate', deadlineMs = undefined) {
  const sides = {
    folder,
    builds: { base: buildOf('base'), candidate: buildOf('candidate') },
    runOptions: shortRun(folder, { protocol: PRESETS.lan }),
    set: { seed: 1 },
  }
  let members = 0
  const isChosen = ({ process }) => process.option('--side') === side && members++ % 4 === 1
  const context = { ...mockContext(), executor: undefined, isSerial: true }
  return play({ misconduct, isChosen }, () =>
    explainSides(sides, { ...context, deadline: deadlineMs && new Deadline(deadlineMs) }),
  )
}

test('trials that the deadline cuts short blame nobody, say so, and are repeated on a resume', async () => {
  await using folder = await temporaryFolder()
  for (const deadlineMs of [1000, 15_000]) {
    const cut = await explained(folder.path, undefined, 'candidate', deadlineMs)
    assert.deepEqual([cut.warnings.map(({ code }) => code), findingsIn(cut)], [['out-of-time'], []])
  }
  assert.equal((await explained(folder.path)).candidate.length, 2)
})

const findingsIn = ({ trials }) => [
  ...new Set(
    trials.flatMap(({ side, failure, dropped }) =>
      failure || dropped ? `${side} ${failure?.shown[0].kind ?? 'dropped'}` : [],
    ),
  ),
]

// The last column has the trials of each side whose readings are used.
for (const [misconduct, side, findings, used] of [
  ['thread crash', 'base', ['base thread-crash'], [2, 2]],
  ['wrong list', 'candidate', ['candidate dropped'], [2, 2]],
]) {
  test(`untimed trials with ${misconduct} record [${findings}]`, async () => {
    await using folder = await temporaryFolder()
    const explanation = await explained(folder.path, misconduct, side)
    assert.deepEqual(
      [findingsIn(explanation), [explanation.base.length, explanation.candidate.length]],
      [findings, used],
    )
  })
}

test('a trial with an exit is left out, and its repeat does not wipe out the failure', async () => {
  await using folder = await temporaryFolder()
  const [first, repeated] = [await explained(folder.path, 'exit'), await explained(folder.path)]
  assert.deepEqual([findingsIn(first), first.candidate.length], [['candidate exit'], 0])
  assert.deepEqual([findingsIn(repeated), repeated.candidate.length], [['candidate exit'], 2])
})
