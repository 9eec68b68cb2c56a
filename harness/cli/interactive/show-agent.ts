/** Runs one agent in a child process and prints its events, until it exits or is stopped. */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { isTelemetryWanted } from '../../../agent/telemetry/environment.ts'
import type { TransportChoice } from '../../../agent/transport/transport.ts'
import { printable } from '../../../analysis/formatting/printable.ts'
import type { ProcessObserver } from '../../cluster/processes/launched-process.ts'
import { startAgent } from '../../cluster/start-agent.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { takePorts } from '../../machine/ports.ts'
import { onAbort } from '../../machine/wait.ts'
import { ownAgent } from '../../subjects/own-agent.ts'
import { AgentView } from '../terminal/agent-view.ts'
import { clockTime } from '../terminal/member-change.ts'
import { columnsOf, paintFor } from '../terminal/paint.ts'
import { paintText } from '../terminal/paint-text.ts'
import { wrap } from '../terminal/text.ts'

export type ShownAgent = {
  readonly bind: string
  readonly join: readonly string[]
  readonly cluster: string
  readonly keyFile: string | undefined
  /** Allows a non-loopback address without a key. */
  readonly isWithoutKey: boolean
  readonly metadata?: string | undefined
  readonly seed: number
  readonly protocol: ProtocolConfig
  readonly transport: TransportChoice
  /** Prints the agent's JSON lines instead of formatted text. */
  readonly json: boolean
  readonly signal: AbortSignal
}

const TICK_MS = 1000
/** As wide as the time of day before each line. */
const MARGIN = ' '.repeat('00:00:00  '.length)
const ADDRESS = /^(.+):(\d+)$/

export async function showAgent(options: ShownAgent): Promise<void> {
  const stream = process.stdout
  const paint = paintFor(stream)
  const view = new AgentView(paint)
  const printLine = (text: string) => {
    const lines = wrap(text, columnsOf(stream), `${paint('dim', clockTime())}  `, MARGIN)
    stream.write(`${lines.join('\n')}\n`)
  }
  const observer: ProcessObserver = {
    line(_agent, text) {
      // Escaping control characters does not change the value of a JSON line.
      if (options.json) stream.write(`${printable(text)}\n`)
    },
    event(_agent, event) {
      if (!options.json) for (const text of view.take(event)) printLine(paintText(text, paint))
    },
  }
  const { signal, metadata } = options
  const spec = {
    ...options,
    program: ownAgent(),
    address: await freeAddress(options.bind),
    clusterName: options.cluster,
    spans: isTelemetryWanted(process.env),
    reportMs: TICK_MS,
  }
  const agent = await startAgent(spec, observer).catch((error: unknown) => {
    // Being stopped during start-up is not a failure.
    if (!signal.aborted) throw error
  })
  if (agent === undefined) return
  using _abort = onAbort(signal, () => agent.stop())
  if (metadata !== undefined) agent.send({ command: 'set-metadata', metadata })
  const tick = () => {
    const text = view.tick(columnsOf(stream) - MARGIN.length)
    if (text !== undefined) printLine(text)
  }
  using _ticking = options.json ? undefined : setInterval(tick, TICK_MS)
  try {
    await agent.finished
  } finally {
    if (agent.isRunning) await agent.stop()
  }
  if (agent.condition === 'died') {
    throw new UserError(`the agent exited unexpectedly (${agent.describeEnd()})`)
  }
}

/** Returns `bind` with a free port. A port that is in use is refused before the agent starts. */
async function freeAddress(bind: string): Promise<string> {
  const [, host, port] = ADDRESS.exec(bind) ?? []
  if (host === undefined || Number(port) > 65_535) {
    refuse(
      `--bind ${bind} is not a valid address`,
      'Write host and port, such as 127.0.0.1:9000 or [::1]:9000.',
    )
  }
  if (host.startsWith('[')) return bind
  const [free] = await takePorts(host, Number(port), 1)
  return `${host}:${free}`
}
