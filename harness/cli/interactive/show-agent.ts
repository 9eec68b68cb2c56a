/** One agent in a process of its own, shown in this terminal until it ends or is told to. */

import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { isTelemetryWanted } from '../../../agent/telemetry/environment.ts'
import type { TransportChoice } from '../../../agent/transport/transport.ts'
import { printable } from '../../../analysis/formatting/printable.ts'
import { LaunchedProcess, type ProcessObserver } from '../../cluster/processes/launched-process.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { takePorts } from '../../machine/ports.ts'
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
  /** It may listen without a key where other machines reach it. */
  readonly isWithoutKey: boolean
  readonly metadata?: string | undefined
  readonly seed: number
  readonly protocol: ProtocolConfig
  readonly transport: TransportChoice
  /** The agent's own lines instead of ours. */
  readonly json: boolean
  readonly signal: AbortSignal
}

const READY_DEADLINE_MS = 30_000
const TICK_MS = 1000
/** As wide as the time of day before each line. */
const MARGIN = ' '.repeat('00:00:00  '.length)
const ADDRESS = /^(.+):(\d+)$/

export async function showAgent(options: ShownAgent): Promise<void> {
  const stream = process.stdout
  const paint = paintFor(stream)
  const view = new AgentView(paint)
  const say = (text: string) => {
    const lines = wrap(text, columnsOf(stream), `${paint('dim', clockTime())}  `, MARGIN)
    stream.write(`${lines.join('\n')}\n`)
  }
  const observer: ProcessObserver = {
    line(_agent, text) {
      // What it spells out stays the same to whoever reads JSON.
      if (options.json) stream.write(`${printable(text)}\n`)
    },
    event(_agent, event) {
      if (!options.json) for (const text of view.take(event)) say(paintText(text, paint))
    },
    ended() {},
  }
  const agent = await LaunchedProcess.start(
    {
      number: 0,
      addresses: [await freeAddress(options.bind)],
      join: options.join,
      clusterName: options.cluster,
      keyFile: options.keyFile,
      isWithoutKey: options.isWithoutKey,
      seed: options.seed,
      protocol: options.protocol,
      spans: isTelemetryWanted(process.env),
      transport: options.transport,
      reportMs: TICK_MS,
      environment: {},
    },
    observer,
  )
  const stop = () => void agent.stop()
  options.signal.addEventListener('abort', stop)
  if (options.signal.aborted) stop()
  let ticking: NodeJS.Timeout | undefined
  try {
    await agent.ready(READY_DEADLINE_MS)
    if (options.metadata !== undefined) {
      agent.send({ command: 'set-metadata', metadata: options.metadata })
    }
    const tick = () => {
      const text = view.tick(columnsOf(stream) - MARGIN.length)
      if (text !== undefined) say(text)
    }
    if (!options.json) ticking = setInterval(tick, TICK_MS)
    await agent.finished
  } catch (error) {
    // Told to end while it was still starting: that is no failure.
    if (!options.signal.aborted) throw error
  } finally {
    clearInterval(ticking)
    options.signal.removeEventListener('abort', stop)
    if (agent.isRunning) await agent.stop()
  }
  if (agent.condition === 'died') {
    throw new UserError(`the agent exited unexpectedly (${agent.describeEnd()})`)
  }
}

/** `bind` with a real port, once nobody else has it: a taken one is refused before anything starts. */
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
