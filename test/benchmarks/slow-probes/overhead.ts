/**
 * Runs clusters of two idle agents from this checkout and from another at the same time, at one probe a second. A
 * cluster is the unit: each gives one median RTT and one CPU time. Telemetry is off, which makes the CPU ratio stricter.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { mean, median, sampleStandardDeviation } from 'simple-statistics'
import type { AgentEvent } from '../../../agent/contract.ts'
import { agentNodeFlags } from '../../../agent/process/node-flags.ts'
import { readThreadTimes } from '../../../harness/machine/thread-times.ts'

type Agent = { readonly child: ChildProcess; readonly address: string; readonly rttsNs: number[] }

const OWN_CHECKOUT = resolve(import.meta.dirname, '../../..')
const CLUSTERS_PER_SIDE = 10
/** Student's t for a 95 % interval from ten pairs of clusters. */
const T_95 = 2.262
const SETTLE_MS = 10_000

/** The ratios of this checkout to the other. */
export async function compareOverhead(
  other: string,
  seconds: number,
): Promise<{ rtt: number; cpu: number }> {
  const clusters: Agent[][] = []
  try {
    // Neither side always starts first.
    for (let index = 0; index < CLUSTERS_PER_SIDE; index++) {
      const started = await Promise.all(
        inOrder(index, [resolve(other), OWN_CHECKOUT]).map(startCluster),
      )
      clusters.push(...inOrder(index, started))
    }
    await sleep(SETTLE_MS)
    for (const { rttsNs } of clusters.flat()) rttsNs.length = 0
    const beforeS = clusters.map(cpuS)
    await sleep(1000 * seconds)
    const usedUs = clusters.map(
      (cluster, at) => (1e6 * (cpuS(cluster) - (beforeS[at] ?? 0))) / 2 / seconds,
    )
    const rttsUs = clusters.map((cluster) => median(cluster.flatMap(({ rttsNs }) => rttsNs)) / 1000)
    return { rtt: ratioOf('RTT p50', rttsUs), cpu: ratioOf('CPU time per second', usedUs) }
  } finally {
    for (const { child } of clusters.flat()) child.kill('SIGKILL')
  }
}

function inOrder<T>(index: number, pair: readonly T[]): readonly T[] {
  return index % 2 === 0 ? pair : pair.toReversed()
}

async function startCluster(checkout: string): Promise<Agent[]> {
  const seed = await startAgent(checkout, [])
  return [seed, await startAgent(checkout, ['--join', seed.address])]
}

function startAgent(checkout: string, args: readonly string[]): Promise<Agent> {
  const flags = agentNodeFlags(1, 1000)
  const entry = join(checkout, 'dist/agent/main.js')
  const child = spawn(process.execPath, [...flags, entry, '--bind', '127.0.0.1:0', ...args], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const rttsNs: number[] = []
  return new Promise((resolveAgent, reject) => {
    child.on('exit', () => reject(new Error(`${entry} did not start`)))
    createInterface({ input: child.stdout }).on('line', (line) => {
      const event: AgentEvent = JSON.parse(line)
      if (event.event === 'ready') resolveAgent({ child, address: event.agent, rttsNs })
      if (event.event !== 'probes') return
      for (const [, , , sentNs, ackNs] of event.rows)
        if (ackNs !== null) rttsNs.push(ackNs - sentNs)
    })
  })
}

function cpuS(cluster: readonly Agent[]): number {
  return cluster.reduce(
    (sum, { child }) => sum + (readThreadTimes(child.pid ?? 0)?.usedS ?? Number.NaN),
    0,
  )
}

/** `valuesUs` alternates between the other checkout and this one. */
function ratioOf(name: string, valuesUs: readonly number[]): number {
  const [others = [], own = []] = [0, 1].map((side) => valuesUs.filter((_, at) => at % 2 === side))
  const logs = own.map((value, at) => Math.log(value / (others[at] ?? Number.NaN)))
  const margin = (T_95 * sampleStandardDeviation(logs)) / Math.sqrt(logs.length)
  const [low, ratio = Number.NaN, high] = [-margin, 0, margin].map((shift) =>
    Math.exp(mean(logs) + shift),
  )
  const sides = `${median(others).toFixed(0)} µs there, ${median(own).toFixed(0)} µs here`
  console.log(
    `${name}: ${sides}; ratio ${ratio.toFixed(3)} (95 % CI ${low?.toFixed(3)} … ${high?.toFixed(3)})`,
  )
  return ratio
}
