/** `--budget` for the fixed cases, with the mock executor. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { expectedTotalMs } from '../../../harness/check/budget.ts'
import { ADAPTER, adaptedProject, adapterText } from '../../support/adapted-project.ts'
import { CaseScript } from '../../support/case-script.ts'
import { mockContext } from '../../support/mock-executor.ts'

const stable = (script) => script.affect(0, 'abc').expect(0, 10, 'stable').record()
const PASSES = stable(new CaseScript())
const FAILS = stable(new CaseScript().report(5, 'a', 'b', 'dead'))
const failsOnCommit = ({ name }) => (name.startsWith('cut-link') ? FAILS : PASSES)

async function endless({ signal }) {
  if (!signal.aborted) await once(signal, 'abort')
  return { outcome: 'interrupted' }
}

async function openProject() {
  const project = await adaptedProject()
  project.write(ADAPTER, adapterText())
  project.git('add', ADAPTER)
  project.commit('base', 'commit')
  const check = async (flags, script, more = {}) => {
    const mock = { ...mockContext(script), ...more }
    const { code, stdout, stderr } = await project.cli(['check', ...flags, '--json'], mock)
    const result = JSON.parse(stdout)
    return { code, result, stderr, results: result.cases.map((one) => one.result) }
  }
  return { ...project, check }
}

test('cases that the budget ends before any usable run are inconclusive, and can be resumed', async () => {
  await using project = await openProject()
  const { code, result, results } = await project.check(
    ['--case', 'restart,cut-link', '--budget', '50ms'],
    endless,
  )
  assert.deepEqual(
    [code, result.interrupted, results],
    [1, false, ['inconclusive', 'inconclusive']],
  )
  assert.match(result.cases[0].observed, /--budget/)
  const resumed = await project.check(['--resume', 'latest', '--budget', '1h'], () => PASSES)
  assert.deepEqual(
    [resumed.code, resumed.result.id, resumed.result.decision.outcome],
    [0, result.id, 'passed'],
  )
})

test('a failure that the budget leaves unattributed is neither blamed nor passed', async () => {
  await using project = await openProject()
  // The first runs are stored before the budget applies, so that the machine's speed does not matter.
  let isStopped = false
  const onOutput = ({ stderr }, kill) => {
    if (isStopped || !stderr.includes('here and on')) return
    isStopped = true
    kill('SIGINT')
  }
  const first = await project.check(
    ['--case', 'restart,cut-link', '--against', 'HEAD~1'],
    (options) => (options.name.includes('repeat') ? endless(options) : failsOnCommit(options)),
    { onOutput },
  )
  assert.match(first.stderr, /Deadlines: .* takes about \d.*here and on .* takes about \d/s)
  const { code, result, results } = await project.check(
    ['--resume', 'latest', '--budget', '50ms'],
    endless,
  )
  assert.deepEqual(
    [code, results, result.decision.undecided],
    [3, ['passed', 'inconclusive'], ['cut-link']],
  )
})

test('parallel runs take at least as long as the longest', () => {
  assert.deepEqual(
    [1, 2, 8].map((width) => expectedTotalMs([10, 10, 10, 20], width)),
    [50, 25, 20],
  )
})
