/** Grafana's alerting, which embeds Alertmanager's cluster code and is configured in grafana.ini. */
import { alertmanager } from './alertmanager.ts'
import { labelSteps, type Profile, profileLike } from './profile.ts'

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
