/**
 * Cheap replacements for what most tests pay for but do not examine. The worker injects them around each process test,
 * except those that `suites.ts` lists. They do not reach end-to-end tests, or a command line that runs in its own process.
 */
import { open } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { delimiter, resolve } from 'node:path'
import v8 from 'node:v8'
import vm from 'node:vm'
import { getOrInsert } from '../../analysis/records/get-or-insert.ts'
import type { CommandResult } from '../../harness/machine/command.ts'
import { readEnvironment } from '../../harness/machine/environment.ts'
import { interrupted } from '../../harness/machine/errors.ts'
import { gitRunner } from '../../harness/machine/git.ts'
import { VirtualNetwork } from '../../harness/network/virtual-network.ts'
import { simulateRun } from '../../harness/run/simulation/simulate-run.ts'
import { Simulator } from '../../harness/run/simulation/simulator.ts'
import { emptyCharts } from '../support/empty-charts.ts'
import { replaceProperty } from '../support/replace-property.ts'
import { Launcher } from './launcher.ts'

type StandIn = {
  /** The files that test the real thing. */
  readonly except?: RegExp
  /** By default, it applies to all other files. */
  readonly only?: RegExp
  inject(): Disposable | Promise<Disposable>
}

const STAND_INS: readonly StandIn[] = [
  {
    inject: emptyCharts,
    except: /\/(write-charts|rendering\.failures|render-run|visualize-files)\.test/,
  },
  { inject: simulationsInThisThread, except: /\/simulate-sweep\.test/ },
  { inject: unsyncedWrites, except: /\/machine\/files\/write\.test/ },
  { inject: untunedHeap, except: /\/pauses\.test/ },
  { inject: launchedGit, except: /\/machine\/commit\.test/ },
  {
    inject: noVirtualNetwork,
    only: /\/(experiment\/storage|default-subject|compare\.(reuse|all|updates)|run-blocks\.failures|random-case|bisect-case|against|bisect\.(search|steps|graphs))\.test/,
  },
  {
    inject: untunedAgents,
    only: /^test\/(agent|harness\/(run|cluster\/processes|inspect\/(capture|target)))\//,
  },
  { inject: tinyNpm },
]

const ROOT = resolve(import.meta.dirname, '../..')
const FIXTURES = resolve(ROOT, 'test/fixtures/stand-ins')
const GIT_MS_MAX = 120_000
const launcher = new Launcher()
const ownCheckoutAnswers = new Map<string, Promise<CommandResult>>()

/** Call it after the last file. */
export async function endStandIns(): Promise<void> {
  await launcher[Symbol.asyncDispose]()
}

export async function injectStandIns(file: string): Promise<Disposable> {
  const injected = new DisposableStack()
  for (const { inject, only = /./, except } of STAND_INS)
    if (only.test(file) && !except?.test(file)) injected.use(await inject())
  return injected
}

/** The simulation is the real one. A new thread would spend longer loading and optimizing its code than running it. */
function simulationsInThisThread(): Disposable {
  const realRun = Simulator.prototype.run
  const run: Simulator['run'] = async function (this: Simulator, options, observer) {
    if (options.simulator !== undefined) return await realRun.call(this, options, observer)
    const record = await simulateRun(options, await readEnvironment(), observer)
    if (options.signal.aborted && observer === undefined)
      throw interrupted('interrupted before the run was finished')
    return record
  }
  return replaceProperty(Simulator.prototype, 'run', run)
}

/** No test outlasts a power failure. */
async function unsyncedWrites(): Promise<Disposable> {
  await using anyFile = await open(import.meta.filename)
  return replaceProperty(Object.getPrototypeOf(anyFile), 'sync', async () => {})
}

/**
 * A run sets V8 flags and forces collections. In a shared worker, each collection would walk the heap of all earlier
 * files, and after a change of flags V8 rejects the compile cache.
 */
function untunedHeap(): Disposable {
  const { runInNewContext } = vm
  const withoutGc: typeof runInNewContext = (code, ...rest) =>
    code === 'gc' ? () => {} : runInNewContext(code, ...rest)
  const replaced = new DisposableStack()
  replaced.defer(syncBuiltinESMExports)
  replaced.use(replaceProperty(v8, 'setFlagsFromString', () => {}))
  replaced.use(replaceProperty(vm, 'runInNewContext', withoutGc))
  syncBuiltinESMExports()
  return replaced
}

/** Git is real, but starts from the launcher. Each question about this checkout is asked once. */
function launchedGit(): Disposable {
  const realRun = gitRunner.run
  const run: typeof realRun = (file, args, options) => {
    // On a busy machine, git can miss the short timeout of `readCommit`.
    const patient = { ...options, timeoutMs: GIT_MS_MAX }
    const launch = async () =>
      (await launcher.run(file, args, patient)) ?? (await realRun(file, args, patient))
    const isOwnCheckout = args[0] === '-C' && args[1] === ROOT
    return isOwnCheckout ? getOrInsert(ownCheckoutAnswers, args.join(' '), launch) : launch()
  }
  return replaceProperty(gitRunner, 'run', run)
}

/** After each build, one member is started to observe its files. For `true`, which exits at once, that finds nothing. */
function noVirtualNetwork(): Disposable {
  return replaceProperty(VirtualNetwork, 'open', async () => {
    throw new Error('this test file has no virtual network; see test/runner/stand-ins.ts')
  })
}

/** npm would start twice for each commit of a `TinyRepository`. */
function tinyNpm(): Disposable {
  return replaceVariable('PATH', (path) => FIXTURES + delimiter + path)
}

/** Once an agent has set a V8 flag, its protocol thread must compile all of Node's own modules again. */
function untunedAgents(): Disposable {
  const preload = JSON.stringify(resolve(FIXTURES, 'keep-v8-flags.cjs'))
  return replaceVariable('NODE_OPTIONS', (options) => `${options} --require ${preload}`)
}

function replaceVariable(name: string, change: (value: string) => string): Disposable {
  const before = process.env[name]
  process.env[name] = change(before ?? '')
  return {
    [Symbol.dispose]() {
      if (before === undefined) delete process.env[name]
      else process.env[name] = before
    },
  }
}
