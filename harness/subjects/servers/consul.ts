/** Consul client agents, which form a LAN gossip pool without any server. */

import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { refuse } from '../../machine/option.ts'
import type { Member } from '../adapter.ts'
import { builtIn } from '../from-adapter.ts'
import { RETRANSMIT_STEP } from '../memberlist/go-member.ts'
import { configure, MEMBERLIST_SETTINGS } from '../memberlist/settings.ts'
import { serfGuarantees } from '../serf/guarantees.ts'
import { swimDetection } from '../swim-detection.ts'
import { installedServer } from './installed-server.ts'

const SETTINGS = [
  'probeIntervalMs',
  'probeTimeoutMs',
  'suspicionMs',
  'gossipIntervalMs',
  'gossipFanout',
  'retransmitFactor',
] as const

export const consul = builtIn({
  ...installedServer({
    name: 'consul',
    executables: ['consul'],
    version: /^Consul v?(\d\S*)/m,
    install: 'conda install -c conda-forge consul',
  }),
  facts: { causes: { lossDeaths: RETRANSMIT_STEP, resources: 'whole servers' } },
  command: (member) => [
    ...member.program,
    'agent',
    `-config-file=${member.dataDir}/consul.json`,
    ...member.seeds.map((seed) => `-retry-join=${seed}`),
  ],
  files: (member) => ({ 'consul.json': JSON.stringify(configuration(member)) }),
  environment: () => ({ CHECKPOINT_DISABLE: '1' }),
  // The first join that an agent logs is its own, as soon as it listens.
  ready: /serf: EventMemberJoin: /,
  patterns: {
    alive: /serf: EventMemberJoin: (?<name>\S+) (?<host>\S+)/,
    dead: /serf: EventMemberFailed: (?<name>\S+) (?<host>\S+)/,
    left: /serf: EventMemberLeave(?: \(forced\))?: (?<name>\S+) (?<host>\S+)/,
    reaped: /serf: EventMemberReap(?: \(forced\))?: (?<name>\S+)/,
  },
  pprof: httpSocket,
  leave: 'SIGINT',
  decoder: 'memberlist',
  overridable: ['key', 'name', 'advertise'],
  presets: ['lan'],
  settings: SETTINGS,
  fixedSettings: MEMBERLIST_SETTINGS,
  configure(preset, changed) {
    if (Number.isInteger(changed.retransmitFactor ?? 0)) return configure(preset, changed)
    refuse('--retransmit-factor must be an integer for Consul')
  },
  predictDetection: swimDetection,
  guarantees: serfGuarantees,
  notes: [
    'Members are client agents without servers, with HTTP, DNS and update checks turned off.',
    'A failed join is retried every second instead of every 30 s.',
  ],
})

function httpSocket({ dataDir }: Member): string {
  return `${dataDir}/http.sock`
}

function configuration(member: Member): object {
  const { name, host, port, advertise, dataDir, key, protocol, isProfiled } = member
  if (portOf(advertise) !== port) {
    refuse(
      'Consul cannot advertise a port that it does not listen on',
      `Advertise another host with port ${port}.`,
    )
  }
  return {
    node_name: name,
    bind_addr: host,
    advertise_addr: hostOf(advertise),
    // With a Unix socket as its address, the HTTP port only has to be positive, and is not opened.
    ports: { serf_lan: port, http: isProfiled ? 8500 : -1, dns: -1 },
    ...(isProfiled && { addresses: { http: `unix://${httpSocket(member)}` }, enable_debug: true }),
    data_dir: dataDir,
    disable_update_check: true,
    retry_interval: '1s',
    encrypt: key,
    // A stored key would outlast the fault that set it.
    disable_keyring_file: true,
    gossip_lan: {
      probe_interval: `${protocol.probeIntervalMs}ms`,
      probe_timeout: `${protocol.probeTimeoutMs}ms`,
      suspicion_mult: Math.round(protocol.suspicionMs / protocol.probeIntervalMs),
      gossip_interval: `${protocol.gossipIntervalMs}ms`,
      gossip_nodes: protocol.gossipFanout,
      retransmit_mult: protocol.retransmitFactor,
    },
  }
}
