/** The products on Grafana's dskit: Loki, Mimir, Tempo and Cortex. */
import { BLOCK_FIRST, GENERIC, type Profile, profileLike, type Since } from './profile.ts'

const SERVICE =
  'In Kubernetes, the headless service of the seeds must select every component and have publishNotReadyAddresses: true, and with Istio appProtocol: tcp'
const SIDECAR = 'With a service mesh, exclude the gossip port from the sidecar'
const LABEL_ROLLOUT =
  'give each cluster its own memberlist.cluster_label. Changing it in one step splits a running cluster, so roll out three times: set memberlist.cluster_label_verification_disabled: true, then set the label, then enable verification again. Afterwards forget foreign instances on the ring pages. Members log rejected labels for a few more minutes, until they have declared the foreign ones dead'
const LABEL_HINT =
  'give each its own memberlist.cluster_label, first with cluster_label_verification_disabled on all members, or the cluster splits'
const MAY_MERGE = 'If the name belongs to another installation, the two can merge'

/** Any product on Grafana's dskit. All have the same `memberlist:` block in YAML; only some have flags for it. */
export const dskit: Profile = profileLike(GENERIC, {
  product: 'dskit',
  transport: 'tcp',
  embeds: 'memberlist',
  // Matches a pod name of one of these products with dskit's random suffix, or an error from its memberlist module.
  traces:
    /\b(?:loki|mimir|tempo|cortex|ingester|distributor|querier|compactor)-(?:[\w-]{1,80}-)?[\da-f]{8}(?![\w.-])|memberlist-kv|failed: failed to create memberlist/,
  port: '7946',
  otherPorts: ['80', '3100', '3200', '8080', '9009', '9095'],
  probeIntervalS: 5,
  // Its retries back off, and are not periodic.
  joinRetriesS: [],
  hasRandomSuffix: true,
  pitfalls: {
    'empty-ring': SERVICE,
    'few-replicas': SERVICE,
    unreachable: SIDECAR,
    outbound: SIDECAR,
    dns: 'With memberlist.rejoin_interval, a member joins even if its seeds resolve only later',
    'stale-member':
      'To prevent it, give ingesters a termination grace period that lets them leave the ring',
    reused: `${MAY_MERGE}: ${LABEL_HINT}`,
    'bind-failure':
      'If no other process has the port, it collides with itself: memberlist.bind_addr lists an address twice, or its HTTP or gRPC server has that port',
    'wrong-address': 'If the gossip port is not 7946, set memberlist.advertise_port too',
    running:
      'If its ring address is a loopback address, set it to one that peers reach. Clocks that differ by over a minute look the same',
  },
  settings: {
    advertise: 'memberlist.advertise_addr',
    bind: 'memberlist.bind_addr (a list) and memberlist.bind_port (with advertise_addr, also advertise_port)',
    name: 'memberlist.node_name',
    key: 'memberlist.tls_enabled',
    tls: 'memberlist.tls_enabled and memberlist.tls_ca_path',
    seeds: 'memberlist.join_members',
    seedExample: 'dns+HEADLESS-SERVICE:PORT',
    cluster: 'memberlist.cluster_label',
    queue:
      'raise the limit that the message is about: memberlist.max_concurrent_writes (writer), received_messages_queue_size (handler queue) or processed_messages_queue_size (notify queue). First check that its configuration page lists the setting, because older versions refuse to start with it',
    ...addressSettings("each ring's instance_addr"),
    runAlone: 'run all components in one process, and set the ring store to inmemory',
    tolerance: undefined,
    separate: LABEL_ROLLOUT,
    forget: forgetOn('its ring page'),
    move: 'keep memberlist.randomize_node_name: true',
    oneReplica: "set the ring's replication_factor: 1",
  },
})

/** Advice for the products that have the `readiness_check_ring_health` setting. */
const RING_READINESS =
  'To prevent it, give ingesters a termination grace period that lets them leave the ring. With ingester.lifecycler.readiness_check_ring_health off, the others become ready regardless'

/** Returns the advice for removing an instance from the ring. */
function forgetOn(page: string): string {
  return `press Forget on ${page}. That can lose the data that an ingester has not flushed: first start it again with its volume, and forget it only if it is gone for good`
}

/** `ringAddress` and `ipv6` are the product's settings for a ring's address, and for allowing an IPv6 address there. */
function addressSettings(
  ringAddress: string,
  ipv6?: string,
): { ringAddress: string; chooseAddress: string } {
  return {
    ringAddress,
    chooseAddress: `set memberlist.advertise_addr and ${ringAddress} to its IP address, and memberlist.advertise_port if the gossip port is not 7946. In Kubernetes, take the address from status.podIP through an environment variable, with -config.expand-env=true${ipv6 === undefined ? '' : `. For IPv6, also set ${ipv6}`}`,
  }
}

/** The advice for a product that has had a cluster label only since `version`. */
function labelSince(version: string, since: Since): ReturnType<NonNullable<Profile['byVersion']>> {
  return {
    settings: {
      separate: since(
        version,
        LABEL_ROLLOUT,
        `${BLOCK_FIRST}, then forget foreign instances on the ring pages`,
      ),
    },
    pitfalls: {
      reused: `${MAY_MERGE}: ${since(version, LABEL_HINT, 'block the gossip port between them')}`,
    },
  }
}

/** Grafana Loki. */
export const loki: Profile = profileLike(dskit, {
  product: 'loki',
  embeds: 'dskit',
  marks: /Starting Loki|Loki started|error running loki|\bloki\.go|\/loki\/api\//,
  names: /(?:^|[-_./])loki(?:$|[-_./\d])/,
  pitfalls: { 'stale-member': RING_READINESS },
  settings: {
    seedExample: 'loki-memberlist:PORT',
    forget: forgetOn("the distributor's /ring page"),
    oneReplica: 'set common.replication_factor: 1',
    ...addressSettings(
      'common.instance_addr',
      'common.ring.instance_enable_ipv6: true, which needs 2.9 or later',
    ),
  },
  byVersion: (since) => labelSince('2.7', since),
})

/** Grafana Mimir. */
export const mimir: Profile = profileLike(dskit, {
  product: 'mimir',
  embeds: 'dskit',
  marks: /\bmimir\.go|err-mimir-|Application started/,
  names: /(?:^|[-_./])mimir(?:$|[-_./\d])/,
  settings: {
    seedExample: 'dns+mimir-gossip-ring:PORT',
    forget: forgetOn("the ring's page, such as the distributor's /ingester/ring"),
    oneReplica: 'set ingester.ring.replication_factor: 1',
    ...addressSettings(
      "each ring's instance_addr, such as ingester.ring.instance_addr,",
      'instance_enable_ipv6: true beside it',
    ),
  },
})

/** Grafana Tempo. */
export const tempo: Profile = profileLike(dskit, {
  product: 'tempo',
  embeds: 'dskit',
  marks: /Starting Tempo|Tempo started|error running Tempo/,
  names: /(?:^|[-_./])tempo(?:$|[-_./\d])/,
  settings: { seedExample: 'dns+tempo-gossip-ring:PORT' },
  byVersion: (since) => ({
    settings: {
      forget: forgetOn(`the page ${since('3.0', '/live-store/ring', '/ingester/ring')}`),
      oneReplica: since(
        '3.0',
        'nothing needs to be set',
        'set ingester.lifecycler.ring.replication_factor: 1',
      ),
      ...addressSettings(
        `each ring's address, such as ${since('3.0', 'live_store.ring.instance_addr', 'ingester.lifecycler.address')},`,
        'enable_inet6: true beside it, if its configuration page lists that',
      ),
    },
  }),
})

/** Cortex. It has its own copy of the code that became dskit. */
export const cortex: Profile = profileLike(dskit, {
  product: 'cortex',
  embeds: 'dskit',
  marks: /Starting Cortex|Cortex started|error running cortex|\bcortex\.go/,
  names: /(?:^|[-_./])cortex(?:$|[-_./\d])/,
  pitfalls: { 'stale-member': RING_READINESS },
  settings: {
    queue: 'restart fewer instances at a time',
    forget: forgetOn("the ring's page, such as the distributor's /ingester/ring"),
    oneReplica: 'set ingester.lifecycler.ring.replication_factor: 1',
    cluster: 'the Cortex version',
    ...addressSettings("each ring's instance_addr (address under ingester.lifecycler)"),
  },
  byVersion: (since) => labelSince('1.22', since),
})
