/** Prometheus Alertmanager, and Grafana, which embeds it. */
import { BLOCK_FIRST, GENERIC, labelSteps, type Profile, profileLike } from './profile.ts'

/** Prometheus Alertmanager. */
export const alertmanager: Profile = profileLike(GENERIC, {
  product: 'alertmanager',
  embeds: 'memberlist',
  // Members are named by ULIDs.
  traces: /:9094\b|\b01[\dA-Z]{24}\b/,
  port: '9094',
  otherPorts: ['9093'],
  hidesSuspicions: { name: 'Alertmanager', debugLevel: '--log.level=debug' },
  joinRetriesS: [10, 15],
  pitfalls: {
    'wrong-address': 'The value needs the port too, as in IP:9094',
    alone: 'Name each instance or a headless service there, not a load balancer',
    'udp-blocked': 'A Kubernetes service or container must declare the port for both protocols',
  },
  settings: {
    advertise: '--cluster.advertise-address',
    bind: '--cluster.listen-address',
    name: '--cluster.peer-name',
    key: '--cluster.tls-config',
    tls: '--cluster.tls-config',
    seeds: '--cluster.peer',
    cluster: '--cluster.label',
    runAlone: 'turn clustering off with --cluster.listen-address=""',
    queue: 'make sure that it reaches its peers',
    tolerance: 'raise --cluster.probe-interval',
    forget: 'wait for --cluster.reconnect-timeout',
  },
  byVersion: (since) => ({
    settings: {
      separate: since(
        '0.26',
        `${labelSteps('--cluster.label')}. While it is split, notifications are sent twice`,
        BLOCK_FIRST,
      ),
    },
  }),
})

/** Grafana's alerting, which embeds Alertmanager's cluster code and is configured in grafana.ini. */
export const grafana: Profile = profileLike(alertmanager, {
  product: 'grafana',
  embeds: 'alertmanager',
  marks: /\bngalert\b|Starting Grafana(?:$|")/,
  names: /(?:^|[-_./])grafana(?:$|[-_./\d])(?!agent)/,
  traces: undefined,
  otherPorts: ['3000'],
  hidesSuspicions: { name: 'Grafana', debugLevel: '[log] level = debug' },
  settings: {
    advertise: '[unified_alerting] ha_advertise_address',
    bind: '[unified_alerting] ha_listen_address',
    name: 'the node name',
    seeds: '[unified_alerting] ha_peers',
    cluster: '[unified_alerting] ha_label and the database',
    runAlone: 'leave [unified_alerting] ha_peers empty',
    key: 'the Grafana version',
    tls: 'any TLS proxy in front of the gossip port',
    tolerance: undefined,
    separate: `${labelSteps('[unified_alerting] ha_label')}. While it is split, notifications are sent twice`,
    forget: 'wait for [unified_alerting] ha_reconnect_timeout',
  },
  byVersion: () => ({ settings: {} }),
})
