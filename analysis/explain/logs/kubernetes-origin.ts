/** Finds a member's Kubernetes namespace and pod, if the input came from Kubernetes. */
import type { LogRecord } from '../../readers/logs/log-record.ts'
import { withoutRandomSuffix } from '../../readers/member-labels.ts'
import type { SourceCoverage } from '../model/coverage.ts'

export type KubernetesOrigin = {
  readonly namespace: string | undefined
  readonly pod: string | undefined
  /** Undefined unless swimbench collected the pods. Empty for kubectl's current context. */
  readonly context?: string
}

const NAMESPACE_FIELDS = ['namespace', 'namespace_name', 'namespace.name', 'kube_namespace']

export function namespaceOf({ marks }: LogRecord): string | undefined {
  const envelopeFields = marks.filter((fields) => !fields.has('caller'))
  return envelopeFields.flatMap((fields) =>
    NAMESPACE_FIELDS.flatMap((name) => fields.get(name) ?? []),
  )[0]
}

/** `names`: a member's name and aliases. Undefined if no input came from Kubernetes. */
export function kubernetesOf(
  coverage: readonly SourceCoverage[],
  names: readonly string[],
): KubernetesOrigin | undefined {
  const { pods, fallback } = indexOf(coverage)
  const [first] = names
    .flatMap((name) => [name, withoutRandomSuffix(name)])
    .flatMap((name) => pods.get(name) ?? [])
    .sort((a, b) => a.rank - b.rank)
  return first?.origin ?? fallback
}

type PodIndex = {
  readonly pods: ReadonlyMap<string, { readonly origin: KubernetesOrigin; readonly rank: number }>
  readonly fallback: KubernetesOrigin | undefined
}

const INDEXES = new WeakMap<readonly SourceCoverage[], PodIndex>()

/** Inputs that name their namespace rank first. Cached, because a large cluster can have a problem for every pod. */
function indexOf(coverage: readonly SourceCoverage[]): PodIndex {
  const cached = INDEXES.get(coverage)
  if (cached !== undefined) return cached
  const origins = coverage
    .flatMap(({ kubernetes }) => kubernetes ?? [])
    .sort((a, b) => Number(a.namespace === undefined) - Number(b.namespace === undefined))
  const contexts = new Set(origins.flatMap(({ context }) => context ?? []))
  const shared = contexts.size === 1 && { context: [...contexts][0] as string }
  const pods = new Map<string, { origin: KubernetesOrigin; rank: number }>()
  for (const { namespace, pods: names } of origins) {
    for (const pod of names)
      if (!pods.has(pod)) pods.set(pod, { origin: { namespace, pod, ...shared }, rank: pods.size })
  }
  const fallback = origins[0] && { namespace: origins[0].namespace, pod: undefined, ...shared }
  INDEXES.set(coverage, { pods, fallback })
  return { pods, fallback }
}
