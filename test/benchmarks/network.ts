/**
 * Checks the virtual network against its targets: `npm run bench -- network`. For the part `switch`, the hosts run a small
 * C program (test/fixtures/c/udp-hosts.c), so nearly all of the measured cost is the network's.
 */
import { spawnSync } from 'node:child_process'
import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { median } from 'simple-statistics'
import { formatCount } from '../../analysis/formatting/format.ts'
import type { Column } from '../../harness/cli/terminal/table.ts'
import { runCommand, startCommand } from '../../harness/machine/command.ts'
import type { Conditions } from '../../harness/network/conditions/conditions.ts'
import { fellBehind, type NetworkUsage } from '../../harness/network/messages.ts'
import { VirtualNetwork } from '../../harness/network/virtual-network.ts'
import type { VirtualHost } from '../../harness/network/virtual-switch.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { ownRtt } from './network/own-rtt.ts'
import { compileCProgram } from './rtt/c-program.ts'
import { atMost, printTable, printTargets } from './rtt/targets.ts'

const HELP = `node dist/test/benchmarks/network.js [--only PARTS] [--rounds N] [--seconds N] [--interval MS] [--rate N] [--hosts N]

  --only PARTS   members,switch by default
                 members: their own RTT on loopback and under run, probe counts and a planted delay (8 minutes)
                 switch:  its added delay and throughput (1 minute)
                 compare: whether compare finds a planted 15 µs in a C member and in memberlist (up to 30 minutes)
                 jobs:    the speed-up of --jobs auto (9 minutes)
  --rounds N     how often each path is measured, in turns; 5 by default
  --seconds N    how long each cluster or crowd is measured; 10 by default
  --interval MS  the members' probe interval; 200 by default
  --rate N       packets a second that 16 hosts send; 60,000 by default
  --hosts N      how many more send 20 packets a second each; 250 by default`

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: 'members,switch' },
    rounds: { type: 'string', default: '5' },
    interval: { type: 'string', default: '200' },
    rate: { type: 'string', default: '60000' },
    seconds: { type: 'string', default: '10' },
    hosts: { type: 'string', default: '250' },
    help: { type: 'boolean', default: false },
  },
})

const ROUND_TRIP_COLUMNS: readonly Column[] = [
  { header: 'round trip, p50', align: 'left' },
  { header: 'loopback', align: 'right' },
  { header: 'virtual switch', align: 'right' },
  { header: 'added', align: 'right' },
]
const CROWD_COLUMNS: readonly Column[] = [
  { header: 'crowd', align: 'left' },
  { header: 'packets/s', align: 'right' },
  { header: 'overrun', align: 'right' },
  { header: 'held p50 / p99', align: 'right' },
  { header: 'CPU', align: 'right' },
  { header: 'µs a packet', align: 'right' },
  { header: '', align: 'left' },
]
const PACES = [
  { name: 'one after the other', gapNs: 0, count: 20_000 },
  { name: '50 ms of sleep between', gapNs: 50e6, count: 60 },
]
const PACKETS_PER_SECOND_MIN = 50_000
const SMALL_CROWD = 16
/** Ten times the packet rate of a typical cluster member. */
const PACKETS_PER_HOST = 20
const WEATHER: Conditions = { loss: 0.01, delayMs: 5, jitterMs: 2, duplicates: 0.001 }

const ROOT = dirname(findPackageJSON(import.meta.url) ?? '')
const PARTS: Readonly<Record<string, () => Promise<void>>> = {
  async members() {
    await using folder = await temporaryFolder()
    const [rounds, seconds, intervalMs] = [
      Number(values.rounds),
      Number(values.seconds),
      Number(values.interval),
    ]
    printTargets(await ownRtt(folder.path, { rounds, seconds, intervalMs }))
  },
  switch: measureSwitch,
  async compare() {
    await using folder = await temporaryFolder()
    for (const subject of ['native', 'memberlist']) {
      const flags = ['--subject', subject, '--only', 'slowdown', '--delay-us', '15', '--tries', '5']
      benchmark('test/benchmarks/compare.ts', [...flags, '--out', folder.path])
    }
  },
  jobs: async () => benchmark('dist/test/benchmarks/jobs.js', []),
}

const parts = values.only.split(',').map((name) => PARTS[name])
if (values.help || parts.includes(undefined)) console.log(HELP)
else for (const part of parts) await part?.()

function benchmark(file: string, args: readonly string[]): void {
  const { status } = spawnSync(process.execPath, [join(ROOT, file), ...args], { stdio: 'inherit' })
  if (status !== 0) process.exitCode = 1
}

async function measureSwitch(): Promise<void> {
  await using folder = await temporaryFolder()
  const program = await compileCProgram(folder.path, 'udp-hosts')
  const addedUs = await roundTrips(program)
  const rate = Number(values.rate)
  const calm = await crowd(program, SMALL_CROWD, rate, {})
  const disturbed = await crowd(program, SMALL_CROWD, rate, WEATHER)
  const hosts = Number(values.hosts)
  const many = await crowd(program, hosts, hosts * PACKETS_PER_HOST, WEATHER)
  printTable(CROWD_COLUMNS, [
    [`${SMALL_CROWD} hosts`, ...row(calm)],
    [`${SMALL_CROWD} hosts, disturbed`, ...row(disturbed)],
    [`${hosts} hosts, disturbed`, ...row(many)],
  ])
  const perSecond = packetsPerSecond(disturbed)
  printTargets([
    atMost('added to a hot round trip, µs', Math.round(addedUs), 60),
    {
      what: 'packets a second, disturbed',
      value: formatCount(perSecond),
      wanted: `≥ ${formatCount(PACKETS_PER_SECOND_MIN)}`,
      isMet: perSecond >= PACKETS_PER_SECOND_MIN,
    },
    atMost('packets that came too fast for it', calm.overrun + disturbed.overrun + many.overrun, 0),
  ])
}

/** Prints the RTT table, and returns the microseconds that the virtual network adds to back-to-back round trips. */
async function roundTrips(program: string): Promise<number> {
  await using network = await VirtualNetwork.open({ seed: 1 })
  const [one, other] = [await network.addHost(), await network.addHost()]
  const { file, args } = other.enter(program, ['echo'])
  await using _ = await startCommand(file, args, { bound: true })
  const rows = []
  for (const { name, gapNs, count } of PACES) {
    const loopback: number[] = []
    const virtual: number[] = []
    for (let round = 0; round < Number(values.rounds); round++) {
      // A host reaches its own address through its loopback.
      for (const [from, rtts] of [
        [other, loopback],
        [one, virtual],
      ] as const) {
        rtts.push(await medianRttUs(from, program, [other.address, gapNs, count]))
      }
    }
    const [less, more] = [median(loopback), median(virtual)]
    rows.push({ name, less, more })
  }
  const us = (value: number) => `${value.toFixed(1)} µs`
  printTable(
    ROUND_TRIP_COLUMNS,
    rows.map(({ name, less, more }) => [name, us(less), us(more), us(more - less)]),
  )
  const [hot] = rows
  return hot === undefined ? Number.NaN : hot.more - hot.less
}

async function medianRttUs(
  from: VirtualHost,
  program: string,
  ping: readonly (string | number)[],
): Promise<number> {
  const { file, args } = from.enter(program, ['ping', ...ping.map(String)])
  const { stdout } = await runCommand(file, args, { bound: true })
  return median(stdout.trim().split('\n').map(Number)) / 1000
}

/** Measures the network's load while every host pings all other hosts in rotation. */
async function crowd(
  program: string,
  count: number,
  rate: number,
  weather: Conditions,
): Promise<NetworkUsage> {
  await using network = await VirtualNetwork.open({ seed: 1 })
  const beganMs = performance.now()
  const hosts: VirtualHost[] = []
  for (let host = 0; host < count; host++) hosts.push(await network.addHost())
  console.error(`${count} hosts in ${((performance.now() - beganMs) / 1000).toFixed(1)} s`)
  await network.disturb(weather)
  // Half of the packets are answers.
  const pingsPerSecond = Math.round(rate / 2 / count)
  const commands = await Promise.all(
    hosts.map(({ enter }, self) => {
      const plan = [self, count, pingsPerSecond].map(String)
      const { file, args } = enter(program, ['crowd', ...plan])
      return startCommand(file, args, { bound: true })
    }),
  )
  await Promise.all(commands.map((command) => command.lines().next()))
  await network.usage()
  await sleep(Number(values.seconds) * 1000)
  const usage = await network.usage()
  await Promise.all(commands.map((command) => command.stop()))
  return usage
}

function row(usage: NetworkUsage): string[] {
  const { packets, durationS, overrun, heldMs, cpuS } = usage
  const us = (ms = 0) => (ms * 1000).toFixed(0)
  return [
    formatCount(packetsPerSecond(usage)),
    formatCount(overrun),
    `${us(heldMs?.p50)} / ${us(heldMs?.p99)} µs`,
    `${((cpuS / durationS) * 100).toFixed(0)} %`,
    ((cpuS / packets) * 1e6).toFixed(1),
    fellBehind(usage) ? 'fell behind' : '',
  ]
}

function packetsPerSecond({ packets, durationS }: NetworkUsage): number {
  return Math.round(packets / durationS)
}
