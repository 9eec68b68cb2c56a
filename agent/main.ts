/**
 * The entry point of an agent process, and the only file of the agent that reads `process`: arguments, environment,
 * streams and signals. It passes them to `process/telemetry-thread.ts`.
 */
import { randomInt } from 'node:crypto'
import { createInterface } from 'node:readline'
import { setFlagsFromString } from 'node:v8'
import { parseCommandLine } from './process/command-line.ts'
import { LineWriter } from './process/line-writer.ts'
import { TelemetryThread } from './process/telemetry-thread.ts'
import { compilerOf } from './runtime/tiering.ts'

/** Keeps a generated seed short enough to type when repeating a run. */
const RANDOM_SEED_MAX = 2 ** 32
/** The process should exit by itself after its last line. If a handle keeps it alive, it exits after this delay. */
const EXIT_GRACE_MS = 200
/** How long to wait for the reader of stdout to take the last lines. */
const DRAIN_MS_MAX = 1000

/**
 * Disables V8's memory reducer, which collects an idle heap every 100 seconds to release a few megabytes. Each
 * collection pauses each thread for 10 to 40 ms, which delays probes, and discards compiled code. In a minute with
 * such a collection, it accounted for a third of an idle agent's cost. V8 has more direct flags for this, but ignores
 * them after startup, and a command-line flag would apply only to agents that swimbench starts.
 * To check: `node --trace-memory-reducer agent/main.ts --bind 127.0.0.1:0 --ignore-stdin` must not print
 * "started GC" within four minutes.
 *
 * Flags that work only on Node's command line are in `process/node-flags.ts`.
 */
setFlagsFromString('--memory-reducer-gc-count=0')

const commandLine = parseCommandLine(process.argv.slice(2), process.env)
if (commandLine.ok) {
  const { options, isStdinIgnored } = commandLine
  const seed = options.seed ?? randomInt(RANDOM_SEED_MAX)
  const lines = new LineWriter(process.stdout)
  const telemetryThread = new TelemetryThread(
    { ...options, seed, compiler: compilerOf(process.execArgv) },
    {
      environment: process.env,
      processId: process.pid,
      write: lines.write,
    },
  )
  let signals = 0
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const) {
    process.on(signal, () => {
      if (++signals > 1) process.exit(code)
      telemetryThread.leave()
    })
  }
  process.on('SIGCONT', () => telemetryThread.continued())
  // The reader of stdout has gone away.
  process.stdout.on('error', () => telemetryThread.shutdown())
  const stdin = createInterface({ input: process.stdin, terminal: false })
  stdin.on('line', (line) => telemetryThread.command(line))
  stdin.on('close', () => {
    if (!isStdinIgnored) telemetryThread.shutdown()
  })
  process.exitCode = await telemetryThread.finished
  process.stdin.destroy()
  exitAfter(DRAIN_MS_MAX)
  // Not awaited, because this never resolves if stdout is no longer being read.
  void lines.empty().then(() => process.stdout.write('', () => exitAfter(EXIT_GRACE_MS)))
} else {
  process.stderr.write(`swimbench agent: ${commandLine.problem}\n`)
  process.exitCode = 2
}

function exitAfter(delayMs: number): void {
  setTimeout(() => process.exit(), delayMs).unref()
}
