/** Rows in JSON or YAML. Only named fields are read, so the environment and arguments of a pod are never seen. */
import { isMessageField, isObject } from '../../../readers/logs/fields.ts'
import { leadingTimestamp } from '../../../readers/logs/timestamps.ts'
import {
  COLLECTED_FROM,
  type MemberRow,
  NOT_COLLECTED,
  type PodRow,
  type Row,
  SIDECAR,
  stateOf,
  withPort,
} from './row.ts'

const DEFAULT_CONTAINER = 'kubectl.kubernetes.io/default-container'

/** Undefined if the document may hold log entries. Other Kubernetes objects give no rows. */
export function documentRows(document: unknown): Row[] | undefined {
  if (!isObject(document)) return undefined
  const { items, shards, SortedMembers, Members, members } = document
  if (isObject(document['metadata']) && isObject(document['spec'])) return podRows(document)
  if (typeof document['apiVersion'] === 'string' && ('items' in document || 'kind' in document))
    return listOf(items).flatMap(podRows)
  const atS = timeOf(document['now'] ?? document['Now'])
  const rows = [
    ...listOf(shards).map((shard) => memberRow(shard, 'ring')),
    ...listOf(SortedMembers).map((member) => memberRow(member, 'memberlist')),
    ...[...listOf(Members ?? members), document].map((member) => memberRow(member, 'serf')),
  ].flatMap((row) => (row ? { ...row, atS } : []))
  return rows.length > 0 ? rows : undefined
}

function memberRow(member: unknown, list: MemberRow['kind']): MemberRow | undefined {
  const field = (name: string): string => textAt(member, name) || textAt(member, name.toLowerCase())
  const name = field(list === 'ring' ? 'ID' : 'Name')
  const host = field(list === 'ring' ? 'Address' : 'Addr')
  const stateText = field(list === 'serf' ? 'Status' : 'State').trim()
  // An unknown state must not be mistaken for a healthy one.
  const state = stateOf(stateText, list) ?? 'suspect'
  if (name === '' || stateText === '' || (host === '' && field('Port') === '')) return undefined
  if (list === 'serf' && (field('Port') === '' || Object.keys(member ?? {}).some(isMessageField)))
    return undefined
  const role = textAt(member, 'Tags', 'role')
  const isWhole = /^[^:]*:\d+$|\]:/.test(host) || list === 'ring' || field('Port') === 'none'
  return {
    kind: role === 'nomad' ? role : /^(?:consul|node|server|client)$/.test(role) ? 'consul' : list,
    name,
    address: isWhole ? host : withPort(host, field('Port')),
    state,
    role: textAt(member, 'Tags', 'Leader') || role || undefined,
    region: textAt(member, 'Tags', 'region') || undefined,
    zone: field('Zone') || undefined,
    datacenter: textAt(member, 'Tags', 'dc') || undefined,
  }
}

function podRows(pod: unknown): PodRow[] {
  const name = textAt(pod, 'metadata', 'name')
  const containers = listOf(at(pod, 'spec', 'containers')).map((one) => textAt(one, 'name'))
  if (name === '' || containers.length === 0) return []
  const mainContainer =
    textAt(pod, 'metadata', 'annotations', DEFAULT_CONTAINER) ||
    (containers.find((container) => !SIDECAR.test(container)) ?? containers[0])
  const status = listOf(at(pod, 'status', 'containerStatuses')).find(
    (one) => textAt(one, 'name') === mainContainer,
  )
  const termination = at(status, 'state', 'terminated') ?? at(status, 'lastState', 'terminated')
  const reason = textAt(pod, 'status', 'reason') || textAt(termination, 'reason') || 'Error'
  const hasFailed = reason === 'OOMKilled' || /^[1-9]/.test(textAt(termination, 'exitCode'))
  const isDeleted = textAt(pod, 'metadata', 'deletionTimestamp') !== ''
  const isFinished = /^(?:Succeeded|Failed)$/.test(textAt(pod, 'status', 'phase'))
  const exit = {
    reason,
    atS: timeOf(at(termination, 'finishedAt')),
    isDown: at(status, 'state', 'running') === undefined,
  }
  return [
    {
      kind: 'pod',
      name,
      namespace: textAt(pod, 'metadata', 'namespace') || undefined,
      address: (!isFinished && textAt(pod, 'status', 'podIP')) || undefined,
      node: textAt(pod, 'spec', 'nodeName') || undefined,
      startS: timeOf(at(pod, 'status', 'startTime')),
      restarts: Number(textAt(status, 'restartCount')) || 0,
      exit: hasFailed && !isDeleted ? exit : undefined,
      context: /^context:(.*)/.exec(textAt(pod, 'metadata', 'annotations', COLLECTED_FROM))?.[1],
      notCollected: textAt(pod, 'metadata', 'annotations', NOT_COLLECTED) || undefined,
    },
  ]
}

function at(value: unknown, ...path: string[]): unknown {
  return path.reduce((inner, key) => (isObject(inner) ? inner[key] : undefined), value)
}

/** Empty unless the value is a short text or a number. */
export function textAt(value: unknown, ...path: string[]): string {
  const field = at(value, ...path)
  return typeof field === 'string' || typeof field === 'number' ? `${field}`.slice(0, 300) : ''
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : []
}

function timeOf(value: unknown): number | undefined {
  return typeof value === 'string' ? leadingTimestamp(value)?.time.atS : undefined
}
