/** Grafana Alloy, and Grafana Agent before it. Packets and streams are HTTP/2 requests to its HTTP server. */
import { GENERIC, labelSteps, type Profile, profileLike } from './profile.ts'

export const alloy: Profile = profileLike(GENERIC, {
  product: 'alloy',
  embeds: 'memberlist',
  marks: /\{\^_\^\} Alloy is running|boringcrypto enabled/,
  names: /(?:^|[-_./])(?:alloy|grafana-agent)(?:$|[-_./\d])/,
  traces: /\/api\/v1\/ckit\/|:12345\b/,
  transport: 'http2',
  port: '12345',
  joinRetriesS: [60],
  pitfalls: {
    alone:
      'If its joins end in EOF, its --cluster.name or --cluster.enable-tls differs from that of its peers',
    'wrong-port': 'A seed that runs without --cluster.enabled answers 404',
    resets: 'A peer with another --cluster.name or --cluster.enable-tls closes connections too',
    unreachable:
      'Its --server.http.listen-addr must accept peers; the default is a loopback address',
    outbound:
      'The --server.http.listen-addr of its peers must accept it; the default is a loopback address',
  },
  settings: {
    advertise: '--cluster.advertise-address',
    bind: '--server.http.listen-addr',
    name: '--cluster.node-name',
    key: '--cluster.enable-tls',
    tls: '--cluster.enable-tls and --cluster.tls-ca-path',
    seeds: '--cluster.join-addresses',
    seedExample: 'HEADLESS-SERVICE:PORT',
    cluster: '--cluster.name',
    chooseAddress:
      'name its interface in --cluster.advertise-interfaces, or set --cluster.advertise-address. --server.http.listen-addr must accept peers too, such as 0.0.0.0:12345',
    runAlone: 'remove --cluster.enabled',
    tolerance: undefined,
    separate: labelSteps('--cluster.name'),
  },
})
