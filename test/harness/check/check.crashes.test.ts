/** Crashes that earlier releases passed or confused, in `check` and `bisect` with the mock executor. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bisectionVerdict } from '../../../analysis/bisect/bisection-verdict.ts'
import { ADAPTER, adaptedProject, adapterText, builtBy } from '../../support/adapted-project.ts'
import { CaseScript } from '../../support/case-script.ts'
import { THREAD_CRASH } from '../../support/flawed-runs.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { scheduleOf } from '../../support/random-schedules.ts'

const PASSES = new CaseScript().affect(0, 'abc').expect(0, 10, 'stable').record()
const EXIT = { members: ['c'], code: 1, signal: null, afterS: 5 }

function sanitized(finding, name, more = {}) {
  const message = `AddressSanitizer: ${finding}`
  const frames = [{ function: name, file: 'member.c', line: 7 }]
  const report = { runtime: 'c', isFatal: true, message, frames }
  return { exits: [{ ...EXIT, lastLines: [message], report, ...more }] }
}

/** By the first word of a commit's source, what its members do. */
const BUGS = {
  fine: {},
  thread: { crashes: [THREAD_CRASH] },
  leave: sanitized('heap-use-after-free', 'leave', { isOnStop: true }),
  publish: sanitized('heap-buffer-overflow', 'publish'),
  receive: sanitized('heap-buffer-overflow', 'receive'),
  segfault: { exits: [{ ...EXIT, code: null, signal: 'SIGSEGV', lastLines: [] }] },
}

async function history(sources, signature = undefined) {
  const project = await adaptedProject()
  project.write(ADAPTER, adapterText())
  project.git('add', ADAPTER)
  const shas = project.commit(...sources.split(' ').map((source, index) => `${source} ${index}`))
  project.write('schedule.json', JSON.stringify({ ...scheduleOf(), signature }))
  const mock = () =>
    mockContext(({ program }) => ({ ...PASSES, ...BUGS[builtBy(program).split(' ')[0]] }))
  const run = async (...args) => {
    const { code, stdout } = await project.cli(
      [...args, '--schedule', 'schedule.json', '--json'],
      mock(),
    )
    return { code, result: JSON.parse(stdout) }
  }
  return { ...project, shas, run }
}

for (const [source, kind] of [
  ['thread', 'thread-crash'],
  ['leave', 'exit-on-stop'],
]) {
  test(`a new ${kind} fails the check, with its file and line`, async () => {
    await using project = await history(`fine ${source}`)
    const { code, result } = await project.run('check', '--against', 'HEAD~1')
    const [failure] = result.cases[0].random.failures
    assert.deepEqual([code, failure.kind, failure.against.status], [99, kind, 'new'])
    assert.match(failure.location, /^member\.\w+:\d+$/)
  })
}

for (const [name, sources, signature, tone] of [
  [
    'in another function, with a schedule of 0.6.0 whose signature no run has today',
    'fine publish publish fine receive',
    'exited: ERROR: AddressSanitizer: # on address # at pc # bp # sp #',
    'good',
  ],
  ['without a stack', 'fine segfault segfault fine segfault', undefined, 'attention'],
]) {
  test(`bisect does not name the commit of an earlier, fixed crash ${name}`, async () => {
    await using project = await history(sources, signature)
    const { code, result } = await project.run('bisect', project.shas[0], 'main')
    assert.deepEqual([code, result.culprit?.sha], [0, project.shas[4]])
    assert.equal(bisectionVerdict(result).tone, tone)
  })
}
