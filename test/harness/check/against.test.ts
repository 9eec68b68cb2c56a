/** `check --against` on real commits, with the mock executor. The source of each side says how its cases go. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { ADAPTER, adaptedProject, adapterText, builtBy } from '../../support/adapted-project.ts'
import { CaseScript } from '../../support/case-script.ts'
import { mockContext, SHORT_OF_CPU } from '../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../support/mocks.ts'

useMocks(noVirtualNetwork)

const stable = (script) => script.affect(0, 'abc').expect(0, 10, 'stable').record()
const PASSES = stable(new CaseScript())
const FAILS = stable(new CaseScript().report(5, 'a', 'b', 'dead'))
const CASES = ['--case', 'cut-link,short-pause,restart']

/** A source lists the cases that fail. */
function bySource({ program, name }) {
  return builtBy(program).split(' ').includes(name.replace('base.', '').split('.')[0])
    ? FAILS
    : PASSES
}

async function projectOf(baseSource, source) {
  const project = await adaptedProject()
  project.write(ADAPTER, adapterText('grep -v broken source && cp source built'))
  project.git('add', ADAPTER)
  project.commit(baseSource, source)
  const check = async (flags = [...CASES, '--against', 'HEAD~1'], mock = mockContext(bySource)) => {
    const { code, stdout } = await project.cli(['check', ...flags, '--json'], mock)
    const result = JSON.parse(stdout)
    const statuses = result.cases.map(({ against }) => against?.status)
    return { code, result, statuses, runs: mock.measured().length }
  }
  return { ...project, check }
}

test('known and fixed failures are listed, and pass the gate', async () => {
  await using project = await projectOf('cut-link restart', 'cut-link')
  const flags = [...CASES, '--against', 'HEAD~1', '--junit', 'check.xml']
  const { code, result, statuses, runs } = await project.check(flags)
  assert.deepEqual([code, result.decision.outcome], [0, 'passed'])
  assert.deepEqual([statuses, runs], [['fixed', undefined, 'known'], 2 * (4 + 1 + 6)])
  assert.match(result.decision.text, /fails too in cut-link, and it fixes restart/)
  assert.match(readFileSync(join(project.path, 'check.xml'), 'utf8'), /failures="0".*skipped="1"/)
})

test('a base whose cluster never forms does not hold back the commit that repairs it', async () => {
  await using project = await projectOf('silent', 'fine')
  const silent = new CaseScript('').expect(0, 30, 'formed').record()
  const mock = mockContext(({ program }) => (builtBy(program).includes('silent') ? silent : PASSES))
  const { code, result } = await project.check(undefined, mock)
  assert.deepEqual([code, result.decision.outcome], [0, 'passed'])
})

test('a commit that passes every case needs no usable run of its base', async () => {
  await using project = await projectOf('starved', 'fine')
  const starved = { ...PASSES, ...SHORT_OF_CPU }
  const mock = mockContext(({ program }) =>
    builtBy(program).includes('starved') ? starved : PASSES,
  )
  const { code, result } = await project.check(undefined, mock)
  assert.deepEqual([code, result.against.usableRuns], [0, 0])
})

test('a new failure fails the gate although the commit exempts itself, also after an interruption', async () => {
  await using project = await projectOf('cut-link', 'cut-link short-pause')
  const guarantees =
    "guarantees: () => ({ detectionMs: 9e6, repairMs: 9e6, toleratedOutageMs: 1, notGuaranteed: { 'short-pause': 'Flaky.' } }), name:"
  project.write(ADAPTER, adapterText().replace('name:', guarantees))
  let isStopped = false
  const onOutput = ({ stderr }, kill) => {
    if (isStopped || !stderr.includes('6 times')) return
    isStopped = true
    kill('SIGINT')
  }
  const cut = await project.check(undefined, { ...mockContext(bySource), onOutput })
  assert.deepEqual([cut.code, cut.result.interrupted], [130, true])
  const { code, result, statuses } = await project.check(['--resume', 'latest'])
  assert.deepEqual([code, statuses], [99, [undefined, 'new', 'known']])
  assert.deepEqual(result.decision.failed, ['short-pause'])
  assert.deepEqual([result.limits.detectionS, result.against.hasOtherGuarantees], [80, true])
})

test('without a base that builds, every failure counts, and a case that passes is passed', async () => {
  await using project = await projectOf('broken', 'cut-link')
  assert.equal((await project.check()).code, 99)
  const { code, result } = await project.check(['--case', 'restart', '--against', 'HEAD~1'])
  assert.deepEqual([code, result.decision.outcome], [0, 'passed'])
  assert.equal((await project.cli(['check', '--against', 'nowhere'])).code, 2)
})
