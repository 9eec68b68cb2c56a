/** The faults of the benchmark: how each is planted, how its effect is verified, and which diagnosis is correct. */
import { extname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Member } from './member.ts'
import type { Namespace } from './namespace.ts'
import { type Feature, type MemberSettings, PRODUCTS } from './products.ts'

type Site = {
  readonly bridge: Namespace
  readonly gossipPort: number
  readonly victim: Member
  /** A second member, for the faults that involve two. */
  readonly partner: Member
  /** The healthy member that supplies the single log and the capture. */
  readonly observer: Member
  readonly members: readonly Member[]
  /** The members that a fault of a group affects, or that autoscaling removes. */
  readonly group: readonly Member[]
  /** Not started yet, for autoscaling. */
  readonly spares: readonly Member[]
  /** How long the fault lasts; by default until the run ends. */
  readonly durationMs: number
  readonly isTemporary: boolean
  /** From 0 to 1. */
  readonly severity: number
}

export type Effect = {
  readonly tookEffect: boolean
  readonly detail: string
  /** Packet counters show that the fault never touched the observer's gossip connections. */
  readonly missedObserver?: boolean
}

type Fault = {
  /** The correct diagnoses; empty if nothing is wrong. */
  readonly causes: readonly string[]
  /** Diagnoses that are true but less specific. They are counted separately. */
  readonly symptoms?: readonly string[]
  readonly needs?: Feature
  /** Who may be named besides the victim. */
  readonly involves?: 'partner' | 'group' | 'cluster'
  /** The victim is first started by `plant`. */
  readonly joinsLate?: boolean
  plant(site: Site): Promise<Effect>
}

export const UNUSED_ADDRESS = '10.88.0.99'
/** Below the compressed state of four members, and above a ping. */
export const PATH_MTU = 300
const OTHER_KEY = Buffer.alloc(32, 'other').toString('base64')
const SILENT = ['unreachable', 'flapping']

const faults = {
  crash: {
    causes: ['down'],
    symptoms: ['unreachable'],
    plant: async ({ victim }) => ({ tookEffect: await victim.kill(), detail: 'SIGKILL' }),
  },
  pause: { causes: ['stalled'], symptoms: ['unreachable'], plant: pause },
  'crash-loop': { causes: ['down'], symptoms: SILENT, plant: crashLoop },
  'interface-down': {
    causes: ['send-failure', 'partition'],
    symptoms: ['unreachable'],
    async plant({ victim }) {
      await victim.host.ip('link set eth0 down')
      const link = await victim.host.ip('link show eth0')
      return { tookEffect: link.includes('state DOWN'), detail: 'eth0 down' }
    },
  },
  loss: {
    causes: ['packet-loss'],
    symptoms: SILENT,
    plant: (site) => drop(site, bothWays(site, lossOf(20 + 25 * site.severity))),
  },
  partition: {
    causes: ['partition'],
    symptoms: ['unreachable'],
    involves: 'partner',
    plant: (site) => drop(site, across([site.victim, site.partner], '')),
  },
  'one-way': {
    causes: ['partition'],
    symptoms: SILENT,
    plant: (site) => drop(site, [`ip daddr ${site.victim.settings.address}`]),
  },
  'udp-blocked': {
    causes: ['udp-blocked'],
    plant: (site) => drop(site, bothWays(site, 'ip protocol udp')),
  },
  'tcp-blocked': {
    causes: ['tcp-blocked'],
    async plant(site) {
      const effect = await drop(site, bothWays(site, 'ip protocol tcp'))
      // A SYN that is dropped on its way to the observer leaves no trace there.
      return { ...effect, missedObserver: effect.fromObserver === 0 }
    },
  },
  mtu: {
    causes: ['mtu'],
    async plant(site) {
      const effect = await drop(site, bothWays(site, `ip length > ${PATH_MTU}`))
      return { ...effect, missedObserver: effect.fromObserver + effect.toObserver === 0 }
    },
  },
  'send-failure': {
    causes: ['send-failure'],
    symptoms: ['udp-blocked'],
    plant: (site) => drop(site, ['ip protocol udp'], 'output'),
  },
  'wrong-key': {
    causes: ['key-mismatch'],
    needs: 'key',
    joinsLate: true,
    plant: (site) =>
      joinWith(site, { key: OTHER_KEY }, /no installed keys|encryption is not configured/i),
  },
  'duplicate-name': {
    causes: ['name-conflict'],
    needs: 'name',
    involves: 'partner',
    joinsLate: true,
    plant: (site) => joinWith(site, { name: site.partner.settings.name }, /conflict/i),
  },
  'wrong-address': {
    causes: ['wrong-address'],
    symptoms: SILENT,
    joinsLate: true,
    plant: (site) => joinWith(site, { advertise: UNUSED_ADDRESS }, new RegExp(UNUSED_ADDRESS)),
  },
  'foreign-cluster': {
    causes: ['foreign-cluster'],
    needs: 'cluster',
    joinsLate: true,
    plant: (site) => joinWith(site, { cluster: 'west' }, /wrong datacenter|unacceptable label/i),
  },
  'event-storm': { causes: ['overload'], needs: 'events', involves: 'cluster', plant: eventStorm },
  'rolling-restart': { causes: [], involves: 'cluster', plant: rollingRestart },
} satisfies Record<string, Fault>

/** Planted only in the production shapes. */
const productionFaults = {
  autoscaling: { causes: [], involves: 'cluster', plant: autoscale },
  throttle: { causes: ['stalled'], symptoms: SILENT, plant: throttle },
  'cut-off': {
    causes: ['partition'],
    symptoms: ['unreachable'],
    plant: (site) => drop(site, bothWays(site, '')),
  },
  'mass-termination': {
    causes: ['down'],
    symptoms: ['unreachable'],
    involves: 'group',
    async plant({ group, severity, isTemporary, durationMs }) {
      const isHostGone = severity < 0.5
      const kills = await Promise.all(
        group.map(async (member, turn) => {
          // A duration spreads the terminations over that time.
          if (isTemporary) await sleep((turn * durationMs) / group.length)
          if (isHostGone) await member.host.ip('link set eth0 down')
          return member.kill()
        }),
      )
      const detail = `${group.length} ${isHostGone ? 'hosts' : 'processes'} terminated`
      return { tookEffect: kills.every(Boolean), detail }
    },
  },
  'zone-loss': {
    causes: ['packet-loss'],
    involves: 'group',
    plant: (site) => drop(site, across(site.group, lossOf(20 + 15 * site.severity))),
  },
  'zone-udp-blocked': {
    causes: ['udp-blocked'],
    involves: 'group',
    plant: (site) => drop(site, across(site.group, 'ip protocol udp')),
  },
  'zone-partition': {
    causes: ['partition'],
    symptoms: ['unreachable'],
    involves: 'group',
    plant: (site) => drop(site, across(site.group, '')),
  },
  'cluster-loss': {
    causes: ['packet-loss'],
    involves: 'cluster',
    plant: (site) => drop(site, [`ether type ip ${lossOf(10 + 15 * site.severity)}`]),
  },
} satisfies Record<string, Fault>

/** Planted only in dskit and in the test of the advice. */
const configurationFaults = {
  'port-blocked': {
    causes: ['tcp-blocked'],
    symptoms: SILENT,
    plant: (site) =>
      drop(site, [`ip daddr ${site.victim.settings.address} tcp dport ${site.gossipPort}`]),
  },
  'stale-ring-entry': {
    causes: ['stale-member'],
    symptoms: ['down', 'unreachable'],
    async plant({ victim, observer, durationMs }) {
      await victim.kill()
      await victim.host.ip('link set eth0 down')
      await sleep(durationMs)
      return logged(observer, /unhealthy instances/)
    },
  },
  merge: { causes: ['merged-clusters'], involves: 'cluster', plant: merge },
  'bad-seed': {
    causes: ['bad-seed'],
    joinsLate: true,
    async plant({ victim, observer, durationMs }) {
      const { apiPort } = PRODUCTS[victim.product]
      await victim.start({ seeds: [`${observer.settings.address}:${apiPort}`] })
      await sleep(durationMs)
      return logged(victim, /connection refused/)
    },
  },
  'port-in-use': {
    causes: ['bind-failure'],
    joinsLate: true,
    async plant({ victim, gossipPort }) {
      const listen = `net.createServer((socket) => socket.destroy()).listen(${gossipPort}, '0.0.0.0')`
      await victim.host.start([process.execPath, '-e', listen], '/dev/null', '/')
      await sleep(5000)
      await victim.start()
      await sleep(5000)
      return logged(victim, /address already in use/)
    },
  },
} satisfies Record<string, Fault>

export type FaultName =
  keyof typeof faults | keyof typeof productionFaults | keyof typeof configurationFaults
export const FAULTS: Readonly<Record<FaultName, Fault>> = {
  ...faults,
  ...productionFaults,
  ...configurationFaults,
}
export const BASIC_FAULTS = Object.keys(faults) as FaultName[]

/**
 * The victim's pod is replaced, and a pod of another cluster gets its address. Peers still gossip to that address, and
 * so introduce the replacement to the other cluster. No member has a seed in the other cluster.
 */
async function merge({ victim, observer, spares, durationMs }: Site): Promise<Effect> {
  const [replacement, heir, ...founders] = spares as [Member, Member, ...Member[]]
  const endMs = performance.now() + durationMs
  const seeds = founders.map(({ settings }) => settings.address)
  for (const founder of founders) await founder.start({ seeds })
  await sleep(3000)
  const { address } = victim.settings
  await victim.kill()
  await heir.host.takeOver(address, victim.host)
  await heir.start({ address, advertise: address, seeds })
  await sleep(2000)
  await replacement.start()
  await sleep(endMs - performance.now())
  const known = await Promise.all(seeds.map((seed) => observer.knows(seed)))
  return { tookEffect: known.every(Boolean), detail: `${heir.settings.name} reused ${address}` }
}

/** One member leaves gracefully and a new one starts, in turn. */
async function autoscale({ group, spares, durationMs }: Site): Promise<Effect> {
  const leaves: Promise<boolean>[] = []
  for (const [index, member] of group.entries()) {
    leaves.push(member.leave())
    await spares[index]?.start()
    await sleep((durationMs - 20_000) / group.length)
  }
  const clean = await Promise.all(leaves)
  return { tookEffect: clean.every(Boolean), detail: `${clean.length} members replaced` }
}

/** As under a CPU quota: the process runs for 200 ms at a time. */
async function throttle({ victim, severity, durationMs }: Site): Promise<Effect> {
  const stopMs = Math.round(1300 + 1500 * severity)
  const endMs = performance.now() + durationMs
  let tookEffect = false
  while (performance.now() < endMs) {
    victim.signal('SIGSTOP')
    await sleep(stopMs)
    tookEffect = await victim.isPaused()
    victim.signal('SIGCONT')
    await sleep(200)
  }
  return { tookEffect, detail: `stopped for ${stopMs} ms at a time` }
}

function lossOf(percent: number): string {
  return `numgen random mod 100 < ${Math.round(percent)}`
}

/** Packets between these members and all others. */
function across(members: readonly Member[], match: string): string[] {
  const side = `{ ${members.map(({ settings }) => settings.address).join(', ')} }`
  return [
    `ip saddr ${side} ip daddr != ${side} ${match}`,
    `ip saddr != ${side} ip daddr ${side} ${match}`,
  ]
}

async function pause({ victim, severity }: Site): Promise<Effect> {
  const seconds = Math.round(15 + 25 * severity)
  victim.signal('SIGSTOP')
  await sleep(seconds * 1000)
  const wasPaused = await victim.isPaused()
  return { tookEffect: victim.signal('SIGCONT') && wasPaused, detail: `SIGSTOP for ${seconds} s` }
}

async function crashLoop({ victim, durationMs }: Site): Promise<Effect> {
  const [downMs, upMs] = [14_000, 6000]
  const rounds = Math.floor(durationMs / (downMs + upMs))
  let kills = 0
  for (let round = 0; round < rounds; round++) {
    if (await victim.kill()) kills++
    await sleep(downMs)
    await victim.start()
    await sleep(upMs)
  }
  return { tookEffect: kills === rounds, detail: `killed and restarted ${kills} times` }
}

/** Restarts as many members as fit into the run. */
async function rollingRestart({ members, observer, partner, durationMs }: Site): Promise<Effect> {
  const lastStartMs = performance.now() + durationMs - 20_000
  const clean: boolean[] = []
  for (const member of members) {
    if (performance.now() > lastStartMs) break
    clean.push(await member.leave())
    await member.start({ seeds: [observer.settings.address, partner.settings.address] })
    await sleep(5000)
  }
  return { tookEffect: clean.every(Boolean), detail: `${clean.length} graceful restarts` }
}

async function eventStorm({ victim, durationMs }: Site): Promise<Effect> {
  const sender = join(import.meta.dirname, `send-serf-events${extname(import.meta.filename)}`)
  await Promise.all([victim.host.run(process.execPath, sender), sleep(durationMs)])
  return logged(victim, /queue depth/)
}

async function joinWith(
  site: Site,
  settings: Partial<MemberSettings>,
  proof: RegExp,
): Promise<Effect> {
  await site.victim.start(settings)
  await sleep(site.durationMs)
  return logged(site.observer, proof)
}

async function logged(member: Member, proof: RegExp): Promise<Effect> {
  const line = (await member.log()).split('\n').find((text) => proof.test(text))
  return { tookEffect: line !== undefined, detail: line?.trim() ?? `no log line matches ${proof}` }
}

function bothWays({ victim }: Site, match: string): string[] {
  return ['saddr', 'daddr'].map((end) => `ip ${end} ${victim.settings.address} ${match}`)
}

/**
 * Drops packets for the fault's duration, on the bridge or in the victim's own output chain. The observer's counts cover TCP
 * on the gossip port only, not Consul's RPC.
 */
async function drop(
  { bridge, gossipPort, victim, observer, durationMs, isTemporary }: Site,
  matches: readonly string[],
  hook: 'forward' | 'output' = 'forward',
): Promise<Effect & { fromObserver: number; toObserver: number }> {
  const [place, family] = hook === 'forward' ? [bridge, 'bridge'] : [victim.host, 'ip']
  const table = `table ${family} ${victim.settings.name}`
  const { address } = observer.settings
  await place.run(
    'nft',
    `${table} {
      chain observed { ip saddr ${address} counter; ip daddr ${address} counter; }
      chain discard {
        tcp sport ${gossipPort} jump observed
        tcp dport ${gossipPort} jump observed
        counter drop
      }
      chain select {
        type filter hook ${hook} priority 0
        ${matches.map((match) => `${match} goto discard`).join('\n')}
      }
    }`,
  )
  await sleep(durationMs)
  const counters = (await place.run('nft', `list ${table}`)).matchAll(/packets (\d+)/g)
  if (isTemporary) await place.run('nft', `delete ${table}`)
  const [fromObserver = 0, toObserver = 0, total = 0] = counters.map(([, count]) => Number(count))
  const detail = `dropped ${total} packets: ${matches.join('; ')}`
  return { tookEffect: total > 0, detail, fromObserver, toObserver }
}
