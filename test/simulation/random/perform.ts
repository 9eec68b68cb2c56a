/** Runs a random scenario on a simulated cluster. Throws if an invariant is violated or the cluster does not converge. */
import assert from 'node:assert/strict'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { SimulatedCluster } from '../../../harness/cluster/simulation/agent/simulated-cluster.ts'
import type { Disturbance } from '../../../harness/network/virtual-network.ts'
import { LIES, type Scene } from '../../support/liars.ts'
import { Laws } from './laws.ts'
import type { Act, RandomScenario } from './scenario.ts'

const NEVER = new AbortController().signal
const JOIN_GAP_MS = 20
/** With fewer running members, none would remember the rest of the cluster. */
const RUNNING_MIN = 2
/** Time for members that declared each other dead to reconnect. They retry dead members rarely, one at a time. */
const REUNION_MS = 300_000

export type Happened = Laws['seen'] & { acts: number; lies: number; agreedMs: number }

export async function perform(scenario: RandomScenario): Promise<Happened> {
  const { nodes, seed, preset, acts } = scenario
  const laws = new Laws()
  const options = { seed, protocol: configFrom(preset) }
  // With an even seed, the cluster starts converged. With an odd seed, the members join one by one.
  const whole = seed % 2 === 0 ? nodes : 1
  const cluster = new SimulatedCluster({ ...options, nodes: whole }, (_, event) => laws.take(event))
  while (cluster.addresses.length < nodes) {
    await cluster.join()
    await cluster.wait(JOIN_GAP_MS, NEVER)
  }
  const run = new Performance(cluster, seededRandom(seed, 0))
  for (const [act, thenMs] of acts) {
    await run.act(act)
    await cluster.wait(thenMs, NEVER)
  }
  await run.calm()
  const calmAtNs = cluster.nowNs()
  const isAgreed = () => cluster.views.isAgreed && run.isKnownGone()
  // A member may consider a dead member alive until it probes that member itself.
  const { length: members } = cluster.running
  const roundMs = members * options.protocol.probeIntervalMs
  const verdictMs = 2 * roundMs + suspicionTimeoutMs(options.protocol, members, 0)
  const calmMs = REUNION_MS + verdictMs
  const hasAgreed = await cluster.until(isAgreed, calmMs, NEVER)
  // Without anti-entropy, as in the SWIM paper, a member that all others declared dead never rejoins.
  const mustAgree = options.protocol.antiEntropyMs > 0
  assert.ok(
    hasAgreed || !mustAgree,
    `they do not agree ${calmMs / 1000} s after it became calm: ${run.views()}`,
  )
  const agreedMs = (cluster.nowNs() - calmAtNs) / 1e6
  await cluster.report(0, NEVER)
  return { ...laws.seen, acts: run.done, lies: run.lies, agreedMs }
}

class Performance {
  readonly #cluster: SimulatedCluster
  readonly #disturbances: Disturbance[] = []
  readonly #paused = new Set<string>()
  readonly #random: () => number
  /** The false messages sent so far, kept for replay. */
  readonly #lies: Scene['cluster']['sent'][number][] = []
  /** The number of actions that had an effect, including false updates. */
  done = 0
  lies = 0

  constructor(cluster: SimulatedCluster, random: () => number) {
    this.#cluster = cluster
    this.#random = random
  }

  async act(act: Act): Promise<void> {
    const cluster = this.#cluster
    if (act.kind === 'join') {
      await cluster.join()
    } else if (act.kind === 'lie') {
      LIES[act.what](this.#sceneOf(this.#member(act.member)))
      this.lies += 1
    } else if (act.kind === 'heal') {
      const oldest = this.#disturbances.shift()
      if (oldest === undefined) return
      await oldest.end()
    } else if (act.kind === 'disturb') {
      const [from, to] = [act.from, act.to].map((who) => who?.map((number) => this.#member(number)))
      const between = { ...(from && { from }), ...(to && { to }) }
      this.#disturbances.push(await cluster.disturb({ ...act.conditions, ...between }))
    } else if (!(await this.#actOn(this.#member(act.member), act.kind))) return
    this.done += 1
  }

  /** Ends all network faults and pauses. Killed members stay down. */
  async calm(): Promise<void> {
    for (const disturbance of this.#disturbances.splice(0)) await disturbance.end()
    for (const member of this.#paused) this.#cluster.resume(member)
    this.#paused.clear()
  }

  /** Whether every stopped member is no longer considered alive by any member. */
  isKnownGone(): boolean {
    const { addresses, running, views } = this.#cluster
    return addresses.every((member) => running.includes(member) || views.aliveBy(member) === 0)
  }

  views(): string {
    const { addresses, running, views } = this.#cluster
    const lines = running.map((agent) => {
      const others = addresses.filter((member) => member !== agent)
      return `${agent}: ${others.map((member) => views.of(agent, member)?.state ?? '?').join(' ')}`
    })
    return lines.join('; ')
  }

  #sceneOf(liar: string): Scene {
    const { addresses, running, views } = this.#cluster
    return {
      liar,
      members: running.filter((one) => one !== liar),
      isInside: true,
      random: this.#random,
      // No false "left" updates: members never reconnect to one that left, so a partitioned member would stay isolated.
      accusations: ['suspect', 'dead'],
      cluster: {
        sent: this.#lies,
        tell: (to, input) => {
          if (input.kind === 'datagram') this.#lies.push({ to, ...input })
          this.#cluster.tell(to, input)
        },
        incarnation: (_, of) =>
          Math.max(...addresses.map((agent) => views.of(agent, of)?.incarnation ?? 0)),
      },
    }
  }

  #member(number: number): string {
    const { addresses } = this.#cluster
    return addresses[number % addresses.length] as string
  }

  async #actOn(
    member: string,
    kind: 'kill' | 'restart' | 'pause' | 'resume' | 'leave',
  ): Promise<boolean> {
    const cluster = this.#cluster
    const isRunning = cluster.running.includes(member)
    const isPaused = this.#paused.has(member)
    const awake = cluster.running.filter((one) => !this.#paused.has(one))
    const maySpare = isRunning && !isPaused && awake.length > RUNNING_MIN
    if (kind === 'restart') {
      if (isRunning) return false
      await cluster.restart(member)
    } else if (kind === 'resume') {
      if (!this.#paused.delete(member)) return false
      cluster.resume(member)
    } else if (!maySpare) {
      return false
    } else if (kind === 'pause') {
      this.#paused.add(member)
      cluster.pause(member)
    } else await cluster[kind](member)
    return true
  }
}
