/** Infers from pod names whether members belong to one installation. Helm prefixes each name with its release name. */
import { withoutRandomSuffix } from '../../readers/member-labels.ts'

const PRODUCT = /(?:^|-)(?:loki|mimir|tempo|cortex|pyroscope)(?:-|$)/
/** Matches the part of a pod name after the release: a component's first word, or the ordinal in single-binary mode. */
const COMPONENT =
  /-(?:(?:write|read|backend|ingester|ingest|dataobj|distributor|querier|query|compactor|store|ruler|alertmanager|index|metrics|pattern|bloom|block|live|overrides|admin|gateway|zone)(?:-|$)|\d+$)/
/** Alloy's charts run one cluster for each kind of telemetry. */
const COLLECTOR =
  /^(?:.{0,200}-)?(?:alloy|grafana-agent)(?:-(?:logs|metrics|traces|profiles|receiver|singleton|events))?(?=-)/

/** `prod-loki` for `prod-loki-write-0`. Undefined if the name does not look like a pod of a known chart. */
function installationOf(name: string): string | undefined {
  const pod = withoutRandomSuffix(name)
  const release = pod.slice(0, Math.max(0, pod.search(COMPONENT)))
  return COLLECTOR.exec(pod)?.[0] ?? (PRODUCT.test(release) ? release : undefined)
}

export function areSeparateInstallations(names: readonly string[]): boolean {
  const installations = names.flatMap((name) => installationOf(name) ?? [])
  const longest = installations.reduce(
    (one, other) => (other.length > one.length ? other : one),
    '',
  )
  // `loki-hot` may be a group of pods within `loki`.
  return installations.some((one) => !`${longest}-`.startsWith(`${one}-`))
}
