/** Prometheus Alertmanager in high-availability mode: memberlist, with a new random name at every start. */
import { builtIn } from '../from-adapter.ts'
import { RETRANSMIT_STEP } from '../memberlist/go-member.ts'
import { configure, MEMBERLIST_SETTINGS } from '../memberlist/settings.ts'
import { swimDetection } from '../swim-detection.ts'
import { swimGuarantees } from '../swim-guarantees.ts'
import { installedServer } from './installed-server.ts'

/** --cluster.reconnect-interval, plus the TCP timeout of an attempt that fails. */
const RECONNECT_MS = 10_000 + 10_000

export const alertmanager = builtIn({
  ...installedServer({
    name: 'alertmanager',
    executables: ['alertmanager', 'prometheus-alertmanager'],
    version: /alertmanager, version (\S+)/,
    install: 'apt-get install prometheus-alertmanager',
  }),
  facts: { causes: { lossDeaths: RETRANSMIT_STEP, resources: 'whole servers' } },
  files: () => ({ 'alertmanager.yml': 'route:\n  receiver: none\nreceivers:\n  - name: none\n' }),
  command: ({ program, address, advertise, seeds, dataDir, protocol }) => [
    ...program,
    `--config.file=${dataDir}/alertmanager.yml`,
    `--storage.path=${dataDir}`,
    '--web.listen-address=127.0.0.1:0',
    '--log.level=debug',
    `--cluster.listen-address=${address}`,
    `--cluster.advertise-address=${advertise}`,
    `--cluster.probe-interval=${protocol.probeIntervalMs}ms`,
    `--cluster.probe-timeout=${protocol.probeTimeoutMs}ms`,
    `--cluster.gossip-interval=${protocol.gossipIntervalMs}ms`,
    `--cluster.pushpull-interval=${protocol.antiEntropyMs}ms`,
    ...seeds.map((seed) => `--cluster.peer=${seed}`),
  ],
  // The first join that a member logs is its own, as soon as it listens.
  ready: /NotifyJoin\b.* node=(?<id>\S+)/,
  patterns: {
    alive: /NotifyJoin\b.* node=(?<id>\S+) addr=(?<address>\S+)/,
    dead: /NotifyLeave\b.* node=(?<id>\S+) addr=(?<address>\S+)/,
  },
  // Its web server has the endpoint, on a loopback port that the kernel picks.
  pprof: 0,
  leave: 'SIGTERM',
  decoder: 'memberlist',
  overridable: ['advertise'],
  settings: ['probeIntervalMs', 'probeTimeoutMs', 'gossipIntervalMs', 'antiEntropyMs'],
  fixedSettings: MEMBERLIST_SETTINGS,
  defaults: { antiEntropyMs: 60_000 },
  configure,
  predictDetection: swimDetection,
  guarantees(protocol) {
    const swim = swimGuarantees(protocol)
    return {
      ...swim,
      repairMs: RECONNECT_MS + swim.repairMs,
      notGuaranteed: {
        'graceful-leave': 'Alertmanager treats a graceful leave like a failure.',
        churn:
          'Departed peers are dialled every 10 s until --cluster.reconnect-timeout, 6 h by default.',
      },
    }
  },
  notes: [
    'Members log at debug level, the only one that shows membership changes. They have no alerts or silences.',
    'The log does not tell a graceful leave from a failure: both count as dead.',
    'A member is given its seeds as --cluster.peer, not the whole cluster.',
  ],
})
