/** Starts a real agent process for a test, and gives access to its events, its stdin and its exit status. */
import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { TestContext } from 'node:test'
import type { AgentCommand, AgentEvent } from '../../agent/contract.ts'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { configFrom } from '../../agent/protocol/presets.ts'
import type { TransportChoice } from '../../agent/transport/transport.ts'
import { memberLines } from '../../harness/cluster/members/member-rows.ts'
import { AGENT_ENTRY } from './cli.ts'

/** Probes are fast, but no wait for a CPU is long enough to fail a join or to get a member declared dead. */
const KNOBS: Partial<ProtocolConfig> = {
  probeIntervalMs: 100,
  probeTimeoutMs: 50,
  suspicionMs: 60_000,
  leaveMs: 200,
  joinTimeoutMs: 60_000,
}

/** Longer than any expected wait, but below the test timeout, so that the failure can name the missing event. */
const PATIENCE_MS = 60_000

export type Start = {
  readonly transport?: TransportChoice
  readonly seeds?: readonly string[]
  readonly knobs?: Partial<ProtocolConfig>
  /** Additional command-line arguments. */
  readonly more?: readonly string[]
  readonly variables?: Readonly<Record<string, string>>
}

/** Starts an agent with short intervals and timeouts on a free port. */
export function startAgent(t: TestContext, options: Start = {}): AgentChild {
  const { transport = 'auto', seeds = [], knobs = {}, more = [], variables = {} } = options
  const config = JSON.stringify(configFrom('default', { ...KNOBS, ...knobs }))
  const args = [
    ...['--bind', '127.0.0.1:0', '--transport', transport],
    ...['--config', config, '--report-ms', '200'],
    ...seeds.flatMap((seed) => ['--join', seed]),
    ...more,
  ]
  return new AgentChild(t, args, variables)
}

type EventOf<Name extends AgentEvent['event']> = Extract<AgentEvent, { event: Name }>

/** How a process ended. */
export type ChildEnd = {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  readonly stderr: string
}

export class AgentChild {
  readonly events: AgentEvent[] = []
  readonly ended: Promise<ChildEnd>
  readonly #news = new EventEmitter()
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>

  /** The process is killed when the test ends, even if it fails. */
  constructor(
    t: TestContext,
    args: readonly string[],
    variables: Readonly<Record<string, string>> = {},
  ) {
    this.#child = spawn(process.execPath, [AGENT_ENTRY, ...args], {
      stdio: ['pipe', 'pipe', 'pipe'],
      env: { ...process.env, ...variables },
    })
    t.after(() => this.#child.kill('SIGKILL'))
    // A test may write to a process that is ending.
    this.#child.stdin.on('error', () => {})
    createInterface({ input: this.#child.stdout }).on('line', (line) => {
      const event: AgentEvent = JSON.parse(line)
      this.events.push(...(event.event === 'members' ? memberLines(event) : [event]))
      this.#news.emit('event')
    })
    const stderr = text(this.#child.stderr)
    this.ended = once(this.#child, 'close').then(async ([code, signal]) => {
      return { code, signal, stderr: await stderr }
    })
    void this.ended.then(() => this.#news.emit('event'))
  }

  get pid(): number {
    return this.#child.pid ?? 0
  }

  /** The addresses of its agents, once they listen. */
  async addresses(count = 1): Promise<string[]> {
    return (await this.until('ready', () => true, count)).map(({ agent }) => agent)
  }

  /** Waits until this agent sees the peer alive. The peer's own `joined` event comes slightly earlier. */
  async met(peer: AgentChild): Promise<void> {
    const [address] = await peer.addresses()
    await this.until('member', (event) => event.peer === address && event.state === 'alive')
  }

  /** Waits for `count` matching events and returns them. Throws on a timeout, or if the process exits first. */
  async until<Name extends AgentEvent['event']>(
    name: Name,
    matches: (event: EventOf<Name>) => boolean = () => true,
    count = 1,
  ): Promise<EventOf<Name>[]> {
    const signal = AbortSignal.timeout(PATIENCE_MS)
    let end: ChildEnd | undefined
    void this.ended.then((ended) => {
      end = ended
    })
    for (;;) {
      const found = this.of(name).filter(matches)
      if (found.length >= count) return found
      if (end !== undefined || signal.aborted) {
        const why = end === undefined ? `${PATIENCE_MS / 1000} s` : JSON.stringify(end)
        throw new Error(`no ${name} until ${why}; last event ${JSON.stringify(this.events.at(-1))}`)
      }
      await once(this.#news, 'event', { signal }).catch(() => {})
    }
  }

  of<Name extends AgentEvent['event']>(name: Name): EventOf<Name>[] {
    return this.events.filter((event): event is EventOf<Name> => event.event === name)
  }

  command(command: AgentCommand | string): void {
    const line = typeof command === 'string' ? command : JSON.stringify(command)
    this.#child.stdin.write(`${line}\n`)
  }

  closeStdin(): void {
    this.#child.stdin.end()
  }

  /** Simulates the death of the process that reads the agent's output. */
  closeStdout(): void {
    this.#child.stdout.destroy()
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal)
  }
}
