/**
 * The entry of an agent process, and the only file of the agent that reads `process`: arguments, environment,
 * streams and signals. What happens with them is in `process/telemetry-thread.ts`.
 */
import { randomInt } from 'node:crypto'
import { createInterface } from 'node:readline'
import { setFlagsFromString } from 'node:v8'
import { parseCommandLine } from './process/command-line.ts'
import { LineWriter } from './process/line-writer.ts'
import { TelemetryThread } from './process/telemetry-thread.ts'

/** A seed that nobody chose is short enough to be typed again. */
const RANDOM_SEED_MAX = 2 ** 32
/** After the last line the process should end by itself. If something still keeps it, it ends after this long. */
const EXIT_GRACE_MS = 200
/** How long whoever reads our stdout may take for the last lines. */
const DRAIN_MS_MAX = 1000

/**
 * Switches off V8's memory reducer. Every 100 seconds it collects the garbage of an idle heap to give back a
 * few megabytes: 10 to 40 ms in each thread, in which probes are late, and compiled code is thrown away with
 * it. In minutes with such a collection it was a third of what an idle agent costs. V8 has plainer flags for
 * this, but does not heed them once it runs, and a flag on the command line would only help agents that we
 * start.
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
    { ...options, seed },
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
  // Whoever read our lines is gone.
  process.stdout.on('error', () => telemetryThread.shutdown())
  const stdin = createInterface({ input: process.stdin, terminal: false })
  stdin.on('line', (line) => telemetryThread.command(line))
  stdin.on('close', () => {
    if (!isStdinIgnored) telemetryThread.shutdown()
  })
  process.exitCode = await telemetryThread.finished
  process.stdin.destroy()
  exitAfter(DRAIN_MS_MAX)
  // Not awaited: if nobody reads our lines any more, this never resolves.
  void lines.empty().then(() => process.stdout.write('', () => exitAfter(EXIT_GRACE_MS)))
} else {
  process.stderr.write(`swimbench agent: ${commandLine.problem}\n`)
  process.exitCode = 2
}

function exitAfter(delayMs: number): void {
  setTimeout(() => process.exit(), delayMs).unref()
}
