/** Runs the cells of the table of misconduct: real command lines on the virtual machine. */

import { resolve } from 'node:path'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { gitRunner } from '../../../harness/machine/git.ts'
import { fromAdapter } from '../../../harness/subjects/from-adapter.ts'
import { findImplementation } from '../../../harness/subjects/registry.ts'
import { tuneWorker } from '../../runner/worker-tuning.ts'
import type { CliResult } from '../cli.ts'
import { cliInProcess } from '../cli-in-process.ts'
import { emptyCharts, simulationsInThisThread, untunedHeap } from '../mocks.ts'
import { replaceProperty } from '../replace-property.ts'
import { VirtualMachine } from '../virtual-machine/machine.ts'
import { MISCONDUCT } from './kinds.ts'
import { type Column, type Mode, outcomeOf } from './mode.ts'
import { CellPlot } from './plot.ts'
import { projects } from './project.ts'

type Cell = CliResult & {
  /** The mark and the exit code. */
  readonly outcome: string
  readonly misdeeds: number
}

const OWN_CHECKOUT = resolve(import.meta.dirname, '../../..')
const FALLS_BACK = /^(?:run|compare|bisect|check|trace-syscalls|flamegraph|perf-stat|clinic) /

type Table = AsyncDisposable & { run(mode: Mode, column: Column): Promise<Cell> }

/** Until it is disposed of, this process runs on the virtual machine. */
export async function openTable(): Promise<Table> {
  await using resources = new AsyncDisposableStack()
  const sandbox = resources.use(await projects())
  resources.use(await tuneWorker())
  for (const mock of [emptyCharts, simulationsInThisThread, untunedHeap]) resources.use(mock())
  resources.use(rememberingGit([OWN_CHECKOUT, sandbox.at('plain'), sandbox.at('peered')]))
  resources.use(withoutSimulatorBuild())
  const machine = resources.use(new VirtualMachine())
  const owned = resources.move()
  let cells = 0
  return {
    async run(mode, column) {
      const plot = new CellPlot(machine, mode, column)
      const budget = mode.budgets?.[column]
      const command = budget
        ? `${mode.command.replace(/ --budget \S+/, '')} --budget ${budget}`
        : mode.command
      // A folder of its own keeps a cell from reusing the runs of another.
      const out = sandbox.at(`out-${++cells}`)
      const options = {
        cwd: sandbox.at(/\bpeers\b/.test(mode.command) ? 'peered' : 'plain'),
        environment: { XDG_CACHE_HOME: sandbox.at('cache') },
      }
      const execute = (line: string, acting = plot) =>
        machine.run(acting, () => cliInProcess(line.replaceAll('OUT', out).split(' '), options))
      // Without the flag these commands fall back to loopback, which test/benchmarks/network-rows.ts covers.
      const insists = (line: string) => column === 'no namespaces' && FALLS_BACK.test(line)
      const withFlags = (line: string): string => {
        const flags = insists(line) ? '--network virtual' : MISCONDUCT[column]?.flags
        return flags === undefined || line.includes(flags) ? line : `${line} ${flags}`
      }
      await mode.prepare?.(out, (line, isHealthy) =>
        execute(withFlags(line), isHealthy ? new CellPlot(machine, mode, 'healthy') : plot),
      )
      const result = await execute(mode.prepare ? command : withFlags(command))
      return { ...result, outcome: outcomeOf(result, mode), misdeeds: plot.misdeeds }
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}

/** swimbench only reads these repositories, so each question about one always has the same answer. */
function rememberingGit(repositories: readonly string[]): Disposable {
  const { run } = gitRunner
  const answers = new Map<string, ReturnType<typeof run>>()
  const remembering: typeof run = (file, args, options) => {
    const ask = () => run(file, args, options)
    const question = JSON.stringify([args, options])
    return repositories.includes(args[1] ?? '') ? getOrInsert(answers, question, ask) : ask()
  }
  return replaceProperty(gitRunner, 'run', remembering)
}

/** Only a built-in library can be simulated. memberlist's simulator becomes that of the virtual machine. */
function withoutSimulatorBuild(): Disposable {
  const memberlist = findImplementation('memberlist')
  const adapter = {
    name: 'memberlist',
    presets: ['lan'],
    settings: ['probeIntervalMs'],
    command: () => ['simulator'],
  } as const
  return replaceProperty(memberlist, 'simulated', {
    simulator: {
      ...memberlist.simulated?.simulator,
      settings: ({ protocol }: { protocol: { probeIntervalMs: number } }) => ({
        probeIntervalMs: protocol.probeIntervalMs,
      }),
    },
    implementation: fromAdapter(adapter, undefined, true),
  })
}
