/** Starts the member's process with the V8 options that make its counts repeat, and reads its outcome. */
import { addAbortListener } from 'node:events'
import { extname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { startCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { replayNodeFlags } from '../../measurements/sides/build-agent.ts'
import { WorkUndone } from '../measured-phase.ts'
import { type Job, type Outcome, type Results, WARM_LINE } from './process/job.ts'

export type JobOptions = {
  /** A private folder, the same for all jobs of one build. */
  readonly folder: string
  readonly signal: AbortSignal
  /** The command that starts Node, such as Valgrind's. */
  readonly wrapper?: readonly string[]
  /** Called after the warm-up of `count`, which waits for it. */
  readonly onWarm?: (pid: number) => Promise<void>
}

const ENTRY = fileURLToPath(new URL(`./process/main${extname(import.meta.url)}`, import.meta.url))
const NODE_FLAGS = [
  '--predictable',
  '--hash-seed=1',
  '--random-seed=1',
  '--no-lazy-feedback-allocation',
  '--no-flush-bytecode',
  // Marking would go on during the phases, and a decision to pretenure discards optimized code.
  '--no-incremental-marking',
  '--no-allocation-site-pretenuring',
  // No collection falls into a counted phase, unless the phases allocate more than this many MiB.
  '--expose-gc',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
]
/** These end a member that hangs. A slow one is refused much earlier, by its CPU time. */
const NATIVE_MS_MAX = 60_000
const WRAPPED_MS_MAX = 300_000

/** Throws `WorkUndone`, `UserError`, or the signal's reason. */
export async function runJob<Kind extends Job['kind']>(
  job: Job & { readonly kind: Kind },
  { folder, signal, wrapper, onWarm }: JobOptions,
): Promise<{ readonly result: Results[Kind]; readonly pid: number }> {
  signal.throwIfAborted()
  const node = [
    process.execPath,
    ...replayNodeFlags(job.build),
    ...NODE_FLAGS,
    ENTRY,
    JSON.stringify(job),
  ]
  const [file = '', ...args] = [...(wrapper ?? []), ...node]
  // When swimbench runs from source, the cache saves stripping types under Valgrind. Cached code has no counters for coverage.
  const cache =
    job.kind === 'cover'
      ? { NODE_DISABLE_COMPILE_CACHE: '1' }
      : { NODE_COMPILE_CACHE: join(folder, 'compiled') }
  const environment = { NODE_OPTIONS: '', ...cache }
  await using command = await startCommand(file, args, { environment, bound: true, stdin: 'pipe' })
  let isOverdue = false
  const kill = (): void => void command.signal('SIGKILL')
  const killOverdue = (): void => {
    isOverdue = true
    kill()
  }
  using _timer = setTimeout(killOverdue, wrapper === undefined ? NATIVE_MS_MAX : WRAPPED_MS_MAX)
  using _listener = addAbortListener(signal, kill)
  let lastLine = ''
  for await (const line of command.lines()) {
    lastLine = line
    if (line !== WARM_LINE) continue
    await onWarm?.(command.pid).finally(() => signal.throwIfAborted())
    command.stdin?.end()
  }
  const exit = await command.exited
  signal.throwIfAborted()
  if (isOverdue) throw cannotRun('it took too long')
  const outcome = exit.code === 0 ? jsonObject(lastLine) : undefined
  if (outcome === undefined) {
    const error = /^(?:\w*Error|FATAL ERROR|valgrind)\b.*$/m.exec(await command.lastWords())?.[0]
    throw cannotRun(`its process exited (${error ?? exit.signal ?? `code ${exit.code}`})`)
  }
  return { result: resultOf(outcome as Outcome<Results[Kind]>), pid: command.pid }
}

function resultOf<Result>(outcome: Outcome<Result>): Result {
  if (outcome.kind === 'done') return outcome.result
  if (outcome.kind === 'undone') throw new WorkUndone(outcome.symptom, outcome.detail)
  throw cannotRun(outcome.reason)
}

function cannotRun(reason: string): UserError {
  return new UserError(`this build of the agent cannot run on virtual time: ${reason}`)
}
