/**
 * The entry point of the two processes that measure the baseline RTT: `echo PRIORITY HOST` and `probe PRIORITY HOST
 * ECHO GAP_MS COUNT`. Each prints one line of JSON: its port, its measurements, or the reason why this machine cannot
 * measure.
 */
import { openBareEcho } from '../../../agent/bare-rtt/echo.ts'
import { probeBareRtt } from '../../../agent/bare-rtt/prober.ts'

/** How long the echo process blocks without a packet before it checks that its parent still exists. */
const IDLE_MS = 1500

const [role, priority, host = '', echo = '', ...numbers] = process.argv.slice(2)
const isRealtime = priority === 'realtime'
if (role === 'echo') serve()
else {
  const [gapMs = 0, count = 0] = numbers.map(Number)
  const probed = probeBareRtt(host, echo, gapMs, count, isRealtime)
  printJson(probed.ok ? probed.value : { reason: probed.reason })
}

/** A blocked thread cannot see stdin close, so a change of the parent's pid is the signal to exit. */
function serve(): void {
  const parent = process.ppid
  const opened = openBareEcho(host, isRealtime)
  if (!opened.ok) {
    printJson({ reason: opened.reason })
    return
  }
  printJson({ port: opened.value.port })
  while (process.ppid === parent) opened.value.serve(IDLE_MS)
}

/** On Linux, writes to a pipe are synchronous, so this works although the event loop never runs. */
function printJson(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`)
}
