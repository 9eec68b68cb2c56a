/**
 * A process of fake agents that only print contract events, as fast as the harness reads them. In `cycles` mode they
 * report the given number of probe cycles, from both the prober's and the target's side; in `changes` mode, that many
 * state changes. They start at the first `report` command.
 */
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { zeroCounters } from '../../../agent/protocol/counters.ts'
import { lagNs, rttNs } from './latencies.ts'

/** The measurement starts right after all agents have answered the first `report` command. */
const BEGIN_AFTER_MS = 500
const ROWS = 1000

const [mode, count = '0', ...flags] = process.argv.slice(2)
const agents = flags.flatMap((flag, index) => (flags[index - 1] === '--bind' ? [flag] : []))
const nowNs = () => Number(process.hrtime.bigint())
const sent = agents.map(() => 0)
let hasBegun = false

async function say(line: string): Promise<void> {
  if (!process.stdout.write(`${line}\n`)) await once(process.stdout, 'drain')
}

async function greet(): Promise<void> {
  const implementation = { name: 'quick', version: '0' }
  for (const agent of agents) {
    const common = { agent, timeNs: nowNs(), contract: 1, pid: process.pid, transport: 'none' }
    await say(JSON.stringify({ event: 'ready', ...common, implementation }))
    await say(JSON.stringify({ event: 'joined', agent, timeNs: nowNs() }))
    const rows = agents.flatMap((peer, index) => {
      return peer === agent ? [] : [[nowNs(), index, 'alive', 0, 'joined']]
    })
    await say(JSON.stringify({ event: 'members', agent, timeNs: nowNs(), peers: agents, rows }))
  }
}

async function report(): Promise<void> {
  for (const [index, agent] of agents.entries()) {
    const totals = {
      members: { alive: agents.length, suspect: 0, dead: 0, left: 0 },
      incarnation: 0,
      localHealth: 0,
      probesInFlight: 0,
      counters: { ...zeroCounters(), probesSent: sent[index] },
      messages: { sent: {}, received: {}, malformed: {}, sendErrors: {} },
      telemetry: { spansStarted: 0, spansExported: 0, spansDropped: 0, eventsDropped: 0 },
    }
    await say(JSON.stringify({ event: 'stats', agent, timeNs: nowNs(), ...totals }))
  }
}

/** Agents take turns, and each pings the next. */
async function tellCycles(cycles: number): Promise<void> {
  const names = JSON.stringify(agents)
  for (let first = 0, turn = 0; first < cycles; first += ROWS, turn += 1) {
    const prober = turn % agents.length
    const peer = (prober + 1) % agents.length
    const rows: string[] = []
    const arrivals: string[] = []
    const answers: string[] = []
    const atNs = nowNs()
    const last = Math.min(cycles, first + ROWS)
    for (let cycle = first; cycle < last; cycle += 1) {
      const sentNs = atNs + lagNs(cycle)
      const tookNs = rttNs(cycle)
      if (tookNs === undefined) {
        rows.push(`[${cycle},${peer},${atNs},${sentNs},null,"timed-out"]`)
        arrivals.push('null')
        continue
      }
      const at = (share: number) => sentNs + Math.round(share * tookNs)
      rows.push(`[${cycle},${peer},${atNs},${sentNs},${sentNs + tookNs},"acked"]`)
      arrivals.push(`[${cycle},${at(0.6)},${at(0.95)}]`)
      answers.push(`[${prober},${cycle},${at(0.1)},${at(0.4)},${at(0.45)}]`)
    }
    sent[prober] = (sent[prober] ?? 0) + last - first
    const by = (agent: number) => `"agent":${JSON.stringify(agents[agent])},"timeNs":${nowNs()}`
    await say(
      `{"event":"probes",${by(prober)},"targets":${names},"rows":[${rows}],"arrivals":[${arrivals}]}`,
    )
    await say(`{"event":"answers",${by(peer)},"peers":${names},"rows":[${answers}]}`)
  }
}

/** Each agent in turn suspects every other agent, which then refutes the suspicion. */
async function tellChanges(changes: number): Promise<void> {
  const names = JSON.stringify(agents)
  for (let told = 0, turn = 0; told < changes; told += ROWS, turn += 1) {
    const agent = turn % agents.length
    const round = Math.floor(turn / agents.length)
    const atNs = nowNs()
    const rows = Array.from({ length: ROWS }, (_, index) => {
      const peer = (agent + 1 + ((index >> 1) % (agents.length - 1))) % agents.length
      const incarnation = round * ROWS + index
      return index % 2 === 0
        ? `[${atNs + index},${peer},"suspect",${incarnation},"probe-failed",${agent}]`
        : `[${atNs + index},${peer},"alive",${incarnation},"refuted",${peer}]`
    })
    const by = `"agent":${JSON.stringify(agents[agent])},"timeNs":${nowNs()}`
    await say(`{"event":"members",${by},"peers":${names},"rows":[${rows}]}`)
  }
}

async function begin(): Promise<void> {
  if (hasBegun) return
  hasBegun = true
  await sleep(BEGIN_AFTER_MS)
  if (mode === 'changes') await tellChanges(Number(count))
  await tellCycles(mode === 'cycles' ? Number(count) : 1)
}

await greet()
for await (const line of createInterface({ input: process.stdin })) {
  const { command } = JSON.parse(line) as { command: string }
  if (command !== 'report') continue
  await report()
  void begin()
}
process.exit(0)
