/**
 * A library's simulator, as harness/cluster/simulation/library/README.md describes it. Its members follow a script: they
 * see a start at once, and a crash after a few probe intervals.
 */
import type { Line, VirtualProcess } from './process.ts'

type Command = {
  readonly command: string
  readonly member: string
  readonly members: readonly string[]
  readonly untilNs: number
  readonly watch: boolean
  readonly settings: { readonly probeIntervalMs: number }
}

const DETECTION_INTERVALS = 3

export class Simulator {
  readonly process: VirtualProcess
  /** Which events of its first member it prints. */
  admits: (line: Line) => boolean = () => true
  /** The identity of each running member, by address. */
  readonly #running = new Map<string, string>()
  /** In the order of their times. */
  #tasks: { readonly atNs: number; run(): void }[] = []
  #members: readonly string[] = []
  #nowNs = 0
  #intervalMs = 0

  /** `onBegin` is called before the cluster of a run forms. */
  constructor(process: VirtualProcess, onBegin: (simulator: Simulator) => void) {
    this.process = process
    process.onInputEnd = () => process.exit(0)
    process.onLine = (line) => {
      const command: Command = JSON.parse(line)
      if (command.command === 'begin') onBegin(this)
      const reply = this.#obey(command)
      process.after(0, () => process.print(reply))
    }
  }

  get livingPeers(): string[] {
    return [...this.#running.keys()].filter((peer) => peer !== this.#members[0])
  }

  /** On the simulator's own clock. */
  after(delayMs: number, run: () => void): void {
    this.#tasks = [...this.#tasks, { atNs: this.#nowNs + delayMs * 1e6, run }].sort(
      (a, b) => a.atNs - b.atNs,
    )
  }

  /** Prints an event of a member, by default of the first. */
  report(line: Line, agent = this.#members[0]): void {
    if (agent === this.#members[0] && !this.admits(line)) return
    const id = this.#running.get(String(line.peer))
    this.process.print({ id, ...line, agent, timeNs: this.#nowNs })
  }

  #obey({ command, member, members, untilNs, watch, settings }: Command): object {
    if (command === 'describe') return { settings, own: {} }
    if (command === 'counts') return { cut: 0, lost: 0, held: 0 }
    if (command === 'traffic')
      return { members: this.#members.map((one) => trafficOf(one, this.#nowNs)) }
    if (command === 'advance') return { nowNs: this.#advance(untilNs, watch) }
    if (command === 'begin') {
      this.#members = members
      this.#intervalMs = settings.probeIntervalMs
      for (const one of members) this.#start(one)
    }
    if (command === 'start') this.#join(member)
    if (command === 'kill') this.#kill(member)
    return {}
  }

  #advance(untilNs: number, stopsAtEvent: boolean): number {
    for (let next = this.#tasks[0]; next && next.atNs <= untilNs; next = this.#tasks[0]) {
      this.#tasks.shift()
      this.#nowNs = next.atNs
      next.run()
      if (stopsAtEvent) return this.#nowNs
    }
    this.#nowNs = untilNs
    return untilNs
  }

  #start(member: string): void {
    const id = `${member}/${this.#nowNs}`
    this.#running.set(member, id)
    this.process.print({ event: 'ready', agent: member, timeNs: this.#nowNs, id })
  }

  #join(member: string): void {
    const others = [...this.#running.keys()]
    this.#start(member)
    this.after(1, () => {
      for (const peer of others) {
        this.report({ event: 'member', peer: member, state: 'alive' }, peer)
        this.report({ event: 'member', peer, state: 'alive' }, member)
      }
    })
  }

  #kill(peer: string): void {
    const id = this.#running.get(peer)
    this.#running.delete(peer)
    this.after(DETECTION_INTERVALS * this.#intervalMs, () => {
      for (const agent of this.#running.keys())
        this.report({ event: 'member', peer, id, state: 'dead' }, agent)
    })
  }
}

/** A probe and an ack each second. */
function trafficOf(member: string, nowNs: number) {
  const packets = 2 * Math.floor(nowNs / 1e9)
  return { member, udp: { packets, bytes: 100 * packets }, tcp: { packets: 0, bytes: 0 } }
}
