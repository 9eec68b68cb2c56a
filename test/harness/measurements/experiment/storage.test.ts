/** Every kind of experiment, with a mock executor: interruption, resume, changed conditions and invalid runs. */

import assert from 'node:assert/strict'
import { appendFileSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { parseCheck } from '../../../../analysis/check/result.ts'
import type { Bisection } from '../../../../analysis/records/bisection.ts'
import { bisect } from '../../../../harness/bisect/bisect.ts'
import { bisectRequestFrom, performBisect } from '../../../../harness/bisect/perform-bisect.ts'
import { performCheck } from '../../../../harness/check/perform-check.ts'
import { performCompare } from '../../../../harness/compare/perform-compare.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { performSimulate } from '../../../../harness/sweep/perform-simulate.ts'
import {
  adapter,
  type Call,
  compare,
  experimentKinds,
  type Kind,
  type Mock,
  session,
  usual,
} from '../../../support/experiment-kinds.ts'
import {
  mockContext,
  NOT_CONVERGED,
  SHORT_OF_CPU,
  STARVED,
} from '../../../support/mock-executor.ts'
import { emptyCharts, noVirtualNetwork, useMocks } from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository } from '../../../support/tiny-repository.ts'

useMocks(emptyCharts, noVirtualNetwork)

const scratch = await temporaryFolder()
const repository = await TinyRepository.create(scratch.path)
repository.commit({}, {})
const cacheBefore = process.env['XDG_CACHE_HOME']

const KINDS = experimentKinds(repository.path)

/** Measures three trials, and is interrupted during the fourth. */
async function interrupt(kind: Kind, out: string, onFourth = () => {}): Promise<string[]> {
  process.env['XDG_CACHE_HOME'] = join(out, 'cache')
  const context: Mock = mockContext((options) => {
    if (context.measured().length < 4) return usual(options)
    onFourth()
    context.stop.abort()
    throw new UserError('interrupted')
  })
  await kind.run({ out, context })
  return context
    .measured()
    .slice(0, 3)
    .map(({ name }) => name)
}

function resume(kind: Kind, out: string, more: Partial<Call> = {}): Promise<object> {
  return kind.run({ out, context: mockContext(usual), resume: 'latest', ...more })
}

function editManifest(out: string, edit: (text: string) => string): () => void {
  const [path = ''] = globSync(join(out, '**/experiment.json'))
  const text = readFileSync(path, 'utf8')
  writeFileSync(path, edit(text))
  return () => writeFileSync(path, text)
}

describe('experiments', () => {
  after(async () => {
    if (cacheBefore === undefined) delete process.env['XDG_CACHE_HOME']
    else process.env['XDG_CACHE_HOME'] = cacheBefore
    await scratch[Symbol.asyncDispose]()
  })

  for (const [name, kind] of Object.entries(KINDS)) {
    test(`${name} resumes without repeating a trial, but not with another flag, machine or program`, async () => {
      await using folder = await temporaryFolder()
      const out = folder.path
      const finished = await interrupt(kind, out)
      await assert.rejects(resume(kind, out, { isChanged: true }), {
        exitCode: 2,
        message: kind.changed,
      })
      const restoreMachine = editManifest(out, (text) =>
        text.replace(/"cores": \d+/, '"cores": 999'),
      )
      await assert.rejects(resume(kind, out), { exitCode: 2, message: /machine cores: 999, now/ })
      restoreMachine()
      const original = readFileSync(adapter(out))
      const restoreAgent = editManifest(out, (text) => text.replace(/"the agent": "/, '$&0'))
      appendFileSync(adapter(out), '// edited\n')
      const program = kind.isOurAgent
        ? /swimbench has changed/
        : /changed \(.*one\.mjs|one fingerprint/
      await assert.rejects(resume(kind, out), { exitCode: 2, message: program })
      writeFileSync(adapter(out), original)
      restoreAgent()

      const context = mockContext(usual)
      await resume(kind, out, { context })
      const all = [...finished, ...context.measured().map((run) => run.name)]
      assert.equal(all.length, kind.trials, all.join())
      assert.equal(new Set(all).size, kind.trials)
      // Every case of a check takes the path that network faults need.
      const path = name === 'check' ? 'switch' : undefined
      assert.ok(context.measured().every(({ forwarding }) => forwarding === path))
      if (!kind.isOurAgent && name !== 'field')
        assert.deepEqual(
          new Set(context.measured().map(({ warmupMs }) => warmupMs)),
          new Set([7000]),
        )
    })

    test(`${name} is not resumed if another release started it`, async () => {
      await using folder = await temporaryFolder()
      await interrupt(kind, folder.path)
      editManifest(folder.path, (text) => text.replace(/"release": "[^"]*",/, ''))
      const context = mockContext(usual)
      await assert.rejects(resume(kind, folder.path, { context }), /another release/)
      assert.deepEqual(context.measured(), [])
    })

    test(`${name} cannot be resumed while it is running, and leaves no lock behind`, async () => {
      await using folder = await temporaryFolder()
      const out = folder.path
      process.env['XDG_CACHE_HOME'] = join(out, 'cache')
      const second = mockContext(usual)
      let refusal: unknown
      const first: Mock = mockContext(async (options) => {
        if (first.measured().length === 4)
          refusal = await resume(kind, out, { context: second }).catch((error) => error)
        return usual(options)
      })
      await kind.run({ out, context: first })
      assert.match(String(refusal), new RegExp(`still running, in process ${process.pid}$`))
      assert.deepEqual([first.measured().length, second.measured().length], [kind.trials, 0])
      assert.deepEqual(globSync(join(out, '**/.lock-*')), [])
    })

    test(`${name} repeats invalid runs, and counts them`, async () => {
      await using folder = await temporaryFolder()
      process.env['XDG_CACHE_HOME'] = join(folder.path, 'cache')
      // For check and field, convergence is part of the scenario.
      const second = ['check', 'field'].includes(name) ? SHORT_OF_CPU : NOT_CONVERGED
      const context: Mock = mockContext(async (options) => ({
        ...(await usual(options)),
        ...[SHORT_OF_CPU, second][context.measured().length - 1],
      }))
      const result = await kind.run({ out: folder.path, context })
      const cpuShortage = second === SHORT_OF_CPU ? 2 : 1
      assert.deepEqual((result as { invalidRuns: object }).invalidRuns, {
        cpuShortage,
        notConverged: 2 - cpuShortage,
      })
      assert.equal(context.measured().length, kind.trials + 2)
    })
  }

  for (const [kind, perform, args, options] of [
    ['comparison', performCompare, ['main~1', 'main'], { blocks: 1 }],
    ['sweep', performCompare, ['main~1', 'main'], { blocks: 1, sweep: 'nodes=4,5' }],
    ['bisection', performBisect, ['main~1', 'main'], {}],
  ] as const) {
    test(`a ${kind} with credentials names the option to repeat, and resumes with it`, async (t) => {
      await using folder = await temporaryFolder()
      process.env['XDG_CACHE_HOME'] = join(folder.path, 'cache')
      const cwd = process.cwd()
      process.chdir(repository.path)
      t.after(() => process.chdir(cwd))
      const context = mockContext(usual)
      const call = (sides: readonly string[], input: object) =>
        perform(sides, { out: folder.path, explain: false, ...input }, session(context))
      const secret = { build: 'true --token Zr8hidden' }
      await call(args, { ...options, ...secret, start: adapter(folder.path) })
      const runs = context.measured().length
      await assert.rejects(call([], { resume: 'latest' }), {
        exitCode: 2,
        message: /without --build,/,
        suggestion: /--build 'true --token \*\*\*'$/,
      })
      await call([], { resume: 'latest', ...secret })
      assert.equal(context.measured().length, runs)
    })
  }

  test('a parallel comparison stays parallel when it is resumed', async () => {
    await using folder = await temporaryFolder()
    const call = (sides: string[], options: object) =>
      performCompare(sides, { out: folder.path, ...options }, session(mockContext(usual)))
    await call([adapter(folder.path), adapter(folder.path, 'two')], {
      scenario: 'crash',
      blocks: 1,
      jobs: 2,
    })
    await call([], { resume: 'latest' })
    await assert.rejects(call([], { resume: 'latest', jobs: 1 }), /jobs: "parallel", now "serial"/)
  })

  test('an explicit margin replaces the stored one, even if it equals the default', async () => {
    await using folder = await temporaryFolder()
    const out = folder.path
    await interrupt(KINDS['compare'] as Kind, out)
    const marginOf = async (change: object) => {
      const result = await compare(
        { out, context: mockContext(usual), resume: 'latest', isChanged: true },
        [],
        change,
      )
      return 'options' in result && [result.schemaVersion, result.options.margin]
    }
    assert.deepEqual(
      [await marginOf({}), await marginOf({ margin: '5%' })],
      [
        [1, 0.2],
        [1, 0.05],
      ],
    )
  })

  for (const [kind, invalid, reason] of [
    ['cpuShortage', SHORT_OF_CPU, /short of CPU/],
    ['notConverged', NOT_CONVERGED, /failed to converge|did not all see each other/],
  ] as const) {
    const counted = (count: number) => ({ cpuShortage: 0, notConverged: 0, [kind]: count })

    test(`every report is inconclusive, and no error, while runs stay invalid: ${kind}`, async () => {
      await using folder = await temporaryFolder()
      const out = folder.path
      process.env['XDG_CACHE_HOME'] = join(out, 'cache')
      const busy = () => mockContext(() => invalid)
      // A comparison goes on if both sides are short of CPU, so here only one is.
      const isOneSided = kind === 'cpuShortage'
      const busyPair = () =>
        isOneSided ? mockContext(({ name }) => (/candidate/.test(name) ? STARVED : {})) : busy()
      const lost = counted(isOneSided ? 6 : 12)
      const sides = [adapter(out), adapter(out, 'two')]
      const pair = await performCompare(sides, { out }, session(busyPair()))
      assert.ok('reportInput' in pair)
      assert.partialDeepStrictEqual(pair, {
        isInterrupted: false,
        result: { verdict: 'inconclusive', invalidRuns: lost },
      })
      assert.match(pair.document.verdict?.text as string, reason)
      assert.match(pair.result.reason ?? '', reason)
      assert.equal(pair.result.warnings.at(-1)?.code, 'stopped-early')
      assert.equal(pair.result.warnings.length, 2)
      assert.partialDeepStrictEqual(await resume(KINDS['compare'] as Kind, out), {
        verdict: 'regression',
        invalidRuns: lost,
      })

      const runsOf = (side: string) => join(pair.page, '..', `block-01-${side}`)
      const recorded = await performCompare(
        ['base', 'candidate'].map(runsOf),
        { out },
        session(busy()),
      )
      assert.partialDeepStrictEqual(recorded.result, {
        verdict: 'inconclusive',
        invalidRuns: counted(isOneSided ? 1 : 2),
      })

      const sweep = await performCompare(
        [...sides, adapter(out, 'three')],
        { out },
        session(busy()),
      )
      assert.ok('problems' in sweep)
      assert.deepEqual(
        [sweep.problems, sweep.result.invalidRuns, sweep.document.verdict?.word],
        [[], counted(18), 'Inconclusive'],
      )
      assert.partialDeepStrictEqual(await KINDS['overhead']?.run({ out, context: busy() }), {
        outcome: 'complete',
        invalidRuns: counted(12),
      })

      const search = (await KINDS['bisect']?.run({ out, context: busyPair() })) as Bisection
      // A bisection needs a third block to tell a broken GOOD from one that fails sometimes.
      const lostInSearch = counted(isOneSided ? 6 : 18)
      assert.deepEqual([search.outcome, search.invalidRuns], ['undecided', lostInSearch])
      assert.match(search.reason ?? '', reason)
      const found = (await resume(KINDS['bisect'] as Kind, out)) as Bisection
      assert.deepEqual(
        [found.outcome, found.reason, found.invalidRuns],
        ['found', undefined, lostInSearch],
      )
    })
  }

  test('a comparison whose lost blocks cannot be replaced gives that as its reason', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext((run) =>
      /^block-(?:0[13789]|1)\d?-candidate/.test(run.name) ? STARVED : usual(run),
    )
    const sides = [adapter(folder.path), adapter(folder.path, 'two')]
    const { result } = await performCompare(
      sides,
      { out: folder.path, blocks: 6 },
      session(context),
    )
    assert.partialDeepStrictEqual(result, {
      verdict: 'inconclusive',
      reason:
        "the runs of the candidate stayed invalid (short of CPU: a member's run-queue wait reached 2.00 s (limit 1.00 s))",
    })
  })

  test('the valid blocks before a machine became busy keep their verdict', async () => {
    await using folder = await temporaryFolder()
    const context = mockContext((run) =>
      run.name < 'block-09' || /base/.test(run.name) ? usual(run) : STARVED,
    )
    const sides = [adapter(folder.path), adapter(folder.path, 'two')]
    const { result } = await performCompare(
      sides,
      { out: folder.path, blocks: 14, serial: true, nodes: 4 },
      session(context),
    )
    assert.ok('verdict' in result)
    assert.deepEqual([result.verdict, result.reason], ['regression', undefined])
    assert.match(result.warnings.at(-1)?.message ?? '', /after 12 of 14 blocks/)
  })

  test('no experiment resumes after its scenario file, or a file that it imports, was edited', async () => {
    await using folder = await temporaryFolder()
    const out = folder.path
    const [scenario, steps] = [join(out, 'mine.mjs'), join(out, 'steps.mjs')]
    writeFileSync(scenario, "import run from './steps.mjs'\nexport default { summary: '', run }\n")
    writeFileSync(steps, 'export default async () => {}\n')
    const subjects = ['one', 'two', 'three'].map((name) => adapter(out, name))
    const calls = [
      (more: object) => performSimulate({ out, runs: 2, ...more }, session(mockContext())),
      ...[subjects.slice(1), subjects].map(
        (sides) => (more: object) =>
          performCompare(
            sides,
            { out: join(out, `${sides.length}`), blocks: 1, ...more },
            session(mockContext()),
          ),
      ),
    ]
    for (const call of calls) {
      await call({ scenario })
      await call({ resume: 'latest' })
      appendFileSync(steps, '// edited\n')
      await assert.rejects(call({ resume: 'latest' }), {
        exitCode: 2,
        message: /the scenario .*mine\.mjs has changed \(steps\.mjs\)$/,
      })
    }
  })

  test('a bisection gives both sides the longer warm-up that a later commit declares', async () => {
    await using folder = await temporaryFolder()
    process.env['XDG_CACHE_HOME'] = join(folder.path, 'cache')
    const own = await TinyRepository.create(folder.path)
    for (const warmupMs of [3000, 9000]) {
      const text = `export default { name: 'own', warmupMs: ${warmupMs}, command: () => ['true'] }\n`
      writeFileSync(join(own.path, 'own.mjs'), text)
      own.commit({})
    }
    const request = await bisectRequestFrom({ out: folder.path, start: adapter(folder.path) })
    const runOptions = { ...request.runOptions, project: { start: './own.mjs' } }
    const context = mockContext(usual)
    const ends = { good: 'main~1', bad: 'main', repositoryFolder: own.path }
    const cwd = process.cwd()
    process.chdir(own.path)
    await bisect({ ...request, ...context, ...ends, runOptions }).finally(() => process.chdir(cwd))
    assert.deepEqual(new Set(context.measured().map(({ warmupMs }) => warmupMs)), new Set([9000]))
  })

  test('a check ends if no cluster can start, but not if one fails to start while another runs', async () => {
    await using folder = await temporaryFolder()
    const check = async (isFirstRunning: boolean) => {
      const mock = mockContext(undefined, 2)
      const failed = Promise.withResolvers<void>()
      const run: Mock['executor']['run'] = async (options, observer) => {
        if (options.name === 'crash' && isFirstRunning) {
          observer.progress({ phase: 'measuring' } as never)
          return failed.promise.then(() => mock.executor.run(options, observer))
        }
        failed.resolve()
        throw new UserError('cannot start')
      }
      const context = { ...mock, executor: { ...mock.executor, run } }
      const options = { out: folder.path, case: 'crash,restart', attempts: 1 }
      return (await performCheck(adapter(folder.path), options, session(context))).result
    }
    await assert.rejects(check(false), /cannot start/)
    assert.deepEqual(globSync(join(folder.path, 'results/*')), [])
    assert.equal((await check(true)).cases[1]?.observed, 'cannot start')
  })

  test('a check fails with code 1 and keeps the record if the program exits during startup', async () => {
    await using folder = await temporaryFolder()
    const warnings = [{ code: 'cluster-not-formed', message: 'exited', advice: null }]
    const mock = mockContext(() => ({ warnings }))
    const run: Mock['executor']['run'] = async (options, observer) => {
      await mock.executor.run(options, observer)
      throw new UserError('exited during startup')
    }
    const context = { ...mock, executor: { ...mock.executor, run } }
    const options = { out: folder.path, case: 'crash,restart', attempts: 1 }
    await assert.rejects(performCheck(adapter(folder.path), options, session(context)), {
      exitCode: 1,
      message: 'exited during startup',
    })
    assert.equal(globSync(join(folder.path, 'results/*/*/record.json')).length, 1)
  })

  test('check.json has the finished cases at the moment that a check is killed', async () => {
    await using folder = await temporaryFolder()
    let text = ''
    await interrupt(KINDS['check'] as Kind, folder.path, () => {
      text = readFileSync(globSync(join(folder.path, 'results/*/check.json'))[0] ?? '', 'utf8')
    })
    const stored = parseCheck(text)
    assert.ok(stored.ok)
    const { schemaVersion, interrupted, cases } = stored.value
    const open = cases.filter(({ reason }) => reason === 'interrupted')
    assert.deepEqual([schemaVersion, interrupted, cases.length, open.length], [1, true, 4, 1])
  })
})
