/**
 * Cheap replacements for what many tests pay for but do not examine. A file declares them below its imports, as in
 * `useMocks(emptyCharts, tinyNpm)`. A single test can write `using _charts = emptyCharts()`.
 */
import { syncBuiltinESMExports } from 'node:module'
import { delimiter, resolve } from 'node:path'
import v8 from 'node:v8'
import vm from 'node:vm'
import { LaunchedProcess } from '../../harness/cluster/processes/launched-process.ts'
import { readEnvironment } from '../../harness/machine/environment.ts'
import { interrupted } from '../../harness/machine/errors.ts'
import { VirtualNetwork } from '../../harness/network/virtual-network.ts'
import { ChartRenderer } from '../../harness/pages/chart-renderers.ts'
import { simulateRun } from '../../harness/run/simulation/simulate-run.ts'
import { Simulator } from '../../harness/run/simulation/simulator.ts'
import { disposeAfterFile } from '../runner/file-scope.ts'
import { replaceProperty } from './replace-property.ts'

const FIXTURES = resolve(import.meta.dirname, '../fixtures/stand-ins')

/** Applies the mocks from now until the last hook of the calling test file has ended. */
export function useMocks(...mocks: readonly (() => Disposable)[]): void {
  for (const mock of mocks) disposeAfterFile(mock())
}

/** Every chart is empty. Each report would otherwise start two processes, which load echarts and rasterize every chart. */
export function emptyCharts(): Disposable {
  const replaced = new DisposableStack()
  replaced.use(replaceProperty(ChartRenderer.prototype, 'prepare', () => {}))
  replaced.use(
    replaceProperty(ChartRenderer.prototype, 'draw', async function* () {
      yield '<svg xmlns="http://www.w3.org/2000/svg"/>'
    }),
  )
  return replaced
}

/** The simulation is the real one. A new thread would spend longer loading and optimizing its code than running it. */
export function simulationsInThisThread(): Disposable {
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

/**
 * Setting a V8 flag and forcing a collection do nothing in this process.
 * A run does both. In a shared worker, each collection would walk the heap of all earlier
 * files, and after a change of flags V8 rejects the compile cache.
 */
export function untunedHeap(): Disposable {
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

/**
 * Opening a virtual network fails. After each build, one member would be started on one to observe its files, which
 * finds nothing for a program such as `true` that exits at once.
 */
export function noVirtualNetwork(): Disposable {
  return replaceProperty(VirtualNetwork, 'open', async () => {
    throw new Error('this test file uses the mock noVirtualNetwork')
  })
}

/** A shell script builds a `TinyRepository`, for which npm would start twice per commit. Other projects get the real npm. */
export function tinyNpm(): Disposable {
  return replaceVariable('PATH', (path) => FIXTURES + delimiter + path)
}

/** Agents set no V8 flags. After setting one, an agent's protocol thread must compile all of Node's own modules again. */
export function untunedAgents(): Disposable {
  const preload = JSON.stringify(resolve(FIXTURES, 'keep-v8-flags.cjs'))
  return replaceVariable('NODE_OPTIONS', (options) => `${options} --require ${preload}`)
}

/** Members have five minutes to become ready. Beside other tests, an agent can miss the usual 30 s. */
export function patientStarts(): Disposable {
  const { ready } = LaunchedProcess.prototype
  return replaceProperty(LaunchedProcess.prototype, 'ready', function (this: LaunchedProcess) {
    return ready.call(this, 300_000)
  })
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
