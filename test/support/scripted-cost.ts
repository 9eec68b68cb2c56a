/** A cost measurement through the real rounds, engine and store. Only the attempts are scripted. */
import { basename, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { configFrom } from '../../agent/protocol/presets.ts'
import { decideComparison } from '../../analysis/compare/judgement/decide-comparison.ts'
import { judgeCost } from '../../analysis/cost/judgement/judge-cost.ts'
import { failureOf } from '../../analysis/judgement/failures/failure.ts'
import { CostFile } from '../../harness/cost/cost-store.ts'
import { explainCost } from '../../harness/cost/explain-cost.ts'
import { measureCost } from '../../harness/cost/measure-cost.ts'
import { marksOf, soakedPhase } from '../../harness/cost/soak.ts'
import { costRuns } from './cost-runs.ts'
import { fakeMachine } from './fake-machine.ts'
import { mockContext } from './mock-executor.ts'
import { temporaryFolder } from './temporary-folder.ts'

export const WITH_VALGRIND = { 'valgrind --version': { text: 'valgrind-3.19.0' } }
export const MEASURED = '10.77.0.1:9000'
export const HEALTHY = { config: { nodes: 1 }, warnings: [] }
export const SPOILED = { phases: [], breakdown: 'the scripted peers dropped a datagram' }
export const UNDONE = {
  phases: [],
  undone: failureOf('work-undone', 'did not learn every peer', { observed: 'it lacked 200' }),
}

export function exiting(exit, members = [MEASURED]) {
  const exits = [{ members, code: null, signal: null, afterS: 3, lastLines: [], ...exit }]
  return { phases: [], conduct: { ...HEALTHY, exits } }
}

export function panicking(message, site = 'main.f') {
  const lastLines = [`panic: ${message}`, '', 'goroutine 7 [running]:', `${site}()`, '\t/m/f.go:9']
  return exiting({ code: 2, lastLines })
}

/**
 * `script({ side, isCounted, number, name, label })` returns the options of `costRuns` for an attempt, and the fields of the
 * attempt to replace. `more` adds totals by phase, `profile` is that of each phase, and `holds(phase, work)` gives the levels in a soak.
 * Returns the decision, and the names of the attempts in the order of their start.
 */
export async function scriptedCost(script, options = {}) {
  const { file: program = './member', programs = WITH_VALGRIND, isBuiltIn = true } = options
  await using scratch = await temporaryFolder()
  const { folder = scratch.path, isSerial, explains, context = mockContext() } = options
  const revision = { name: 'member', commit: null, checkout: 'member', subject: '' }
  const start = () => ({ file: program, args: [] })
  const build = { revision, program: { name: 'member', isBuiltIn, start, ...options.program } }
  const attempts = []
  let [running, peak] = [0, 0]
  const attempt = async ({
    tracesDir,
    isCounted,
    signal,
    phases: wanted,
    stopsTimers,
    soak,
    members,
    seed,
  }) => {
    const name = basename(tracesDir)
    const [, label, side, digits] = /^(.+)-(base|candidate)-(\d+)/.exec(name)
    attempts.push(name)
    peak = Math.max(peak, ++running)
    const number = Number(digits)
    const {
      factors,
      noise,
      lacks,
      publishes,
      more,
      profile,
      holds = () => ({ liveBytes: 1e6 }),
      ...fields
    } = (await script({ side, isCounted, number, name, label, stopsTimers, members, seed })) ?? {}
    await setImmediate()
    running--
    signal.throwIfAborted()
    if (soak !== undefined) {
      const readingsOf = (phase, all) =>
        marksOf(all).map((work) => ({ work, atS: work / 1000, levels: holds(phase, work) }))
      const phases = Object.entries(soak.work).map(([phase, all]) =>
        soakedPhase(phase, readingsOf(phase, all)),
      )
      return {
        phases,
        offers: ['liveBytes'],
        conduct: HEALTHY,
        measured: MEASURED,
        ...fields,
        undoneIn: undefined,
      }
    }
    const [{ phases: values }] = costRuns(side, { seed: number, isCounted, factors, noise })
    const { undoneIn } = fields
    const isUndone = wanted.includes(undoneIn)
    const finished = isUndone ? wanted.slice(0, wanted.indexOf(undoneIn)) : wanted
    const phases = Object.entries({
      ...values,
      sync: values.idle,
      ...(publishes && { updates: values.idle }),
    })
      .filter(([phase]) => finished.includes(phase))
      .map(([phase, totals]) => ({
        name: phase,
        work: 1,
        profile,
        totals: {
          ...totals,
          ...(!isCounted && { descriptors: 0, ...more?.[phase] }),
          [lacks]: undefined,
        },
        functions: isCounted && [
          {
            name: 'main.f',
            instructions: totals.instructions,
            syscalls: 0,
            callers: new Map([['main.main', 1]]),
            file: '',
            line: 0,
            object: 'member',
            lines: new Map([['/tree/f.go', label.startsWith('features') ? [1, 2] : [1]]]),
          },
        ],
      }))
    const offers = [isCounted ? 'instructions' : 'cpuS', 'allocations', 'liveBytes', 'sentBytes']
    const ending = isUndone ? { undone: UNDONE.undone } : { undoneIn: undefined }
    return { phases, offers, conduct: HEALTHY, measured: MEASURED, ...fields, ...ending }
  }
  const opened = {
    ...context,
    builds: { base: build, candidate: build },
    protocol: configFrom('lan'),
    format: 'memberlist',
    members: 1000,
    phases: ['join', 'idle', 'sync', 'updates', 'turnover', 'retained'],
    seed: 1,
    conditions: {},
    isSerial,
    tracesDir: join(options.tracesDir ?? folder, 'traces'),
    machine: fakeMachine({ programs }),
    attempt,
    ...options.setup,
  }
  const setup = (await options.prepare?.(opened)) ?? opened
  const { criteria = { margin: 0.05 } } = options
  const file = await CostFile.open(folder, setup)
  await measureCost(setup, { criteria, budgetMs: Infinity, ...options.plan }, file)
  if (explains) await explainCost(setup, criteria, file)
  const { measurement } = file
  const { cost, verdict, evidence } = judgeCost(measurement, criteria)
  const { comparison: settled, ruling } = decideComparison({ verdict, metrics: [] }, [evidence])
  const runs = [...Map.groupBy(attempts, (name) => name.replace(/-(?:base|candidate)-.*/, ''))]
  return {
    ...ruling,
    verdict: settled.verdict,
    cost,
    missing: evidence.required.filter(({ isPresent }) => !isPresent).map(({ name }) => name),
    warnings: measurement.warnings.map(({ code }) => code),
    /** The number of attempts of both sides, by their label. */
    runs: Object.fromEntries(runs.map(([label, names]) => [label, names.length])),
    attempts,
    peak,
    file,
    setup,
  }
}
