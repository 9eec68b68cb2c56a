/**
 * The entry of the two processes of the bare round trip: `echo PRIORITY HOST`, and
 * `probe PRIORITY HOST ECHO GAP_MS COUNT`.
 * Each says one line of JSON: where it listens, what it measured, or why this machine cannot.
 */
import { openBareEcho } from '../../../agent/bare-rtt/echo.ts'
import { probeBareRtt } from '../../../agent/bare-rtt/prober.ts'

/** How long the echo stays blocked when nothing comes; then it looks whether anybody still wants it. */
const IDLE_MS = 1500

const [role, priority, host = '', echo = '', ...numbers] = process.argv.slice(2)
const isRealtime = priority === 'realtime'
if (role === 'echo') serve()
else {
  const [gapMs = 0, count = 0] = numbers.map(Number)
  const probed = probeBareRtt(host, echo, gapMs, count, isRealtime)
  say(probed.ok ? probed.value : { reason: probed.reason })
}

/** A thread that is blocked hears no end of stdin: a parent that is gone shows in the parent's id. */
function serve(): void {
  const parent = process.ppid
  const opened = openBareEcho(host, isRealtime)
  if (!opened.ok) {
    say({ reason: opened.reason })
    return
  }
  say({ port: opened.value.port })
  while (process.ppid === parent) opened.value.serve(IDLE_MS)
}

/** Pipes take it at once on Linux: nothing waits for a turn of an event loop that does not turn. */
function say(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`)
}
