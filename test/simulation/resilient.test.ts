/** Checks the guarantees of `--preset resilient` with seeded clusters on virtual time. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { configFrom } from '../../agent/protocol/presets.ts'
import { Swim } from '../../agent/protocol/swim.ts'
import '../support/seed-properties.ts'
import { type ClusterOptions, VirtualCluster } from '../support/virtual-cluster.ts'

const config = configFrom('resilient')
/** The bounds of docs/reference/agent.md up to 10 members, from the start of the first suspicion. */
const SILENT_MS = 3000
const GRACE_MS = 5000
const ISOLATION_MS = 30_000
/** The time for a witness check on a healthy network, plus gossip. */
const SLACK_MS = 1500

type Fault = Pick<ClusterOptions, 'cut' | 'tcpPath' | 'loss'>
type Trial = {
  readonly cluster: VirtualCluster
  readonly victim: string
  readonly others: readonly [string, ...string[]]
  /** Starts network faults. */
  disturb(fault: Fault): void
}

async function forClusters(
  [min, max]: readonly [number, number],
  check: (trial: Trial) => void,
  more: Partial<ClusterOptions> = {},
): Promise<void> {
  const property = fc.property(fc.nat(), fc.integer({ min, max }), (seed, nodes) => {
    const options = { seed, config, ...more }
    const cluster = new VirtualCluster(options)
    const addresses = cluster.startMany(nodes)
    cluster.run(2000 * nodes + (seed % 1000))
    assert.ok(cluster.converged())
    const [victim = ''] = addresses.splice(seed % nodes, 1)
    const others = addresses as [string, ...string[]]
    check({ cluster, victim, others, disturb: (fault) => Object.assign(options, fault) })
  })
  await fc.assert(property, { numRuns: 8 })
}

function changes(cluster: VirtualCluster, status: string) {
  return cluster.events.flatMap(({ at, event }) =>
    event.kind === 'member' && event.status === status ? [{ at, ...event }] : [],
  )
}

/** The time from the first suspicion until all observers have declared the victim dead. No other member may die. */
function detectionMs({ cluster, victim, others }: Trial): number {
  cluster.run(30_000)
  const deaths = changes(cluster, 'dead')
  assert.deepEqual(
    deaths.map(({ at, member }) => [at, member]).sort(),
    others.map((at) => [at, victim]).sort(),
  )
  return Number(deaths.at(-1)?.atMs) - Number(changes(cluster, 'suspect')[0]?.atMs)
}

function assertWithin(valueMs: number, minMs: number, maxMs: number): void {
  assert.ok(minMs <= valueMs && valueMs <= maxMs, `${valueMs} ms, expected ${minMs} to ${maxMs}`)
}

const between = (victim: string) => (from: string, to: string) => from === victim || to === victim

test('a killed process is declared dead without the suspicion timeout', async () => {
  await forClusters([3, 10], (trial) => {
    trial.cluster.crash(trial.victim)
    assertWithin(detectionMs(trial), 0, SLACK_MS)
  })
})

test('a silent host is declared dead after the suspicion timeout', async () => {
  await forClusters([3, 10], (trial) => {
    trial.disturb({ cut: between(trial.victim) })
    trial.cluster.crash(trial.victim)
    assertWithin(detectionMs(trial), SILENT_MS, SILENT_MS + SLACK_MS)
  })
})

test('a hung process, or a proxy that accepts connections, adds the pause grace and no more', async () => {
  const bounds = [SILENT_MS + GRACE_MS, SILENT_MS + GRACE_MS + SLACK_MS] as const
  await forClusters([2, 10], (trial) => {
    trial.cluster.pause(trial.victim)
    assertWithin(detectionMs(trial), ...bounds)
  })
  await forClusters([2, 10], (trial) => {
    trial.disturb({ tcpPath: () => 'proxied' })
    trial.cluster.crash(trial.victim)
    assertWithin(detectionMs(trial), ...bounds)
  })
})

test('a 7 s pause causes no false death, even with 10 % loss', async () => {
  await forClusters([2, 10], ({ cluster, victim, disturb }) => {
    disturb({ loss: 0.1 })
    const resume = cluster.pause(victim)
    cluster.run(7000)
    resume()
    cluster.run(15_000)
    assert.deepEqual(changes(cluster, 'dead'), [])
  })
})

test('a firewall that rejects TCP kills no member, despite loss and short pauses', async () => {
  await forClusters([2, 10], ({ cluster, victim, disturb }) => {
    disturb({ tcpPath: () => 'rejected', loss: 0.2 })
    for (let count = 0; count < 10; count++) {
      const resume = cluster.pause(victim)
      cluster.run(2000)
      resume()
      cluster.run(4000)
    }
    assert.notDeepEqual(changes(cluster, 'suspect'), [])
    assert.deepEqual(changes(cluster, 'dead'), [])
  })
})

test('a firewall that rejects everything on one link kills no member, despite loss', async () => {
  await forClusters([4, 10], ({ cluster, victim, others: [peer], disturb }) => {
    const cut = (from: string, to: string) => between(victim)(from, to) && between(peer)(from, to)
    disturb({ cut, tcpPath: (from, to) => (cut(from, to) ? 'all-rejected' : 'open'), loss: 0.1 })
    cluster.run(60_000)
    assert.deepEqual(changes(cluster, 'dead'), [])
  })
})

test('a firewall that rejects everything on one link does not make short pauses fatal', async () => {
  await forClusters([4, 10], ({ cluster, victim, others: [peer], disturb }) => {
    const cut = (from, to) => between(victim)(from, to) && between(peer)(from, to)
    disturb({ cut, tcpPath: (from, to) => (cut(from, to) ? 'all-rejected' : 'open') })
    cluster.run(20_000)
    for (let count = 0; count < 15; count++) {
      const resume = cluster.pause(victim)
      cluster.run(2000)
      resume()
      cluster.run(2300)
    }
    assert.deepEqual(changes(cluster, 'dead'), [])
  })
})

test('a member without UDP is never suspected', async () => {
  await forClusters([2, 10], ({ cluster, victim, disturb }) => {
    disturb({ cut: between(victim), tcpPath: () => 'open' })
    cluster.run(30_000)
    assert.deepEqual(changes(cluster, 'suspect'), [])
  })
})

test('a cluster of two detects a killed process and a silent host', async () => {
  for (const path of ['open', 'dropped'] as const) {
    await forClusters([2, 2], (trial) => {
      trial.disturb({ tcpPath: () => path })
      trial.cluster.crash(trial.victim)
      assertWithin(detectionMs(trial), SILENT_MS, SILENT_MS + SLACK_MS)
    })
  }
})

test('the last survivor declares all others dead within the isolation timeout', async () => {
  await forClusters([3, 10], ({ cluster, victim: survivor, others }) => {
    for (const other of others) cluster.crash(other)
    cluster.run(90_000)
    const [suspicions, deaths] = [changes(cluster, 'suspect'), changes(cluster, 'dead')]
    assert.deepEqual(deaths.map(({ member }) => member).sort(), others.toSorted())
    for (const { at, member, atMs } of deaths) {
      const sinceMs = Number(suspicions.find((one) => one.member === member)?.atMs)
      assert.equal(at, survivor)
      assertWithin(atMs - sinceMs, 0, SILENT_MS + ISOLATION_MS + SLACK_MS)
    }
  })
})

test('a member that receives nothing gets no other member declared dead elsewhere', async () => {
  await forClusters(
    [3, 10],
    ({ cluster, victim, disturb }) => {
      disturb({ cut: (_, to) => to === victim })
      const mistakes = () => changes(cluster, 'dead').filter(({ member }) => member !== victim)
      cluster.run(ISOLATION_MS)
      assert.deepEqual(mistakes(), [])
      cluster.run(ISOLATION_MS)
      const observers = new Set(mistakes().map(({ at }) => at))
      assert.deepEqual([...observers], [victim])
    },
    // The test network would deliver the replies of state syncs.
    { config: { ...config, antiEntropyMs: 0 } },
  )
})

test('members with and without the preset keep each other alive, and detect a crash', async () => {
  const newSwim: ClusterOptions['newSwim'] = (options) =>
    new Swim({ ...options, config: options.random() < 0.5 ? config : configFrom('lan') })
  const check = (trial: Trial) => {
    trial.disturb({ loss: 0.1 })
    trial.cluster.run(20_000)
    trial.cluster.crash(trial.victim)
    assert.ok(0 < detectionMs(trial))
  }
  await forClusters([5, 10], check, { newSwim })
})
