/** Collects pods and their current and previous logs into a folder that `explain` can read again later. */
import { readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import {
  COLLECTED_FROM,
  EMPTY_LOG,
  NOT_COLLECTED,
  SIDECAR,
} from '../../../analysis/explain/logs/list-rows/row.ts'
import { formatCount, plural } from '../../../analysis/formatting/format.ts'
import { parseJson } from '../../../analysis/readers/logs/fields.ts'
import { findTimestamp } from '../../../analysis/readers/logs/timestamps.ts'
import { inParallel } from '../../cluster/processes/in-parallel.ts'
import { systemCode } from '../../machine/errors.ts'
import { Capture } from '../../machine/files/capture.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { finishFile, makeFolder, removeLeftovers, writeWhole } from '../../machine/files/write.ts'
import { refuse } from '../../machine/option.ts'
import { kubectl, listFailure, logFailure } from './kubectl.ts'
import { type Pod, PodList } from './pod-list.ts'

export type PodQuery = {
  readonly namespace?: string | undefined
  readonly selector?: string | undefined
  readonly context?: string | undefined
  readonly sinceMs?: number | undefined
  /** A new or empty folder. Without it, the collection is temporary. */
  readonly save?: string | undefined
}

export type OnCollect = (progress: { done: number; total: number; bytes: number }) => void

type Controls = {
  readonly signal?: AbortSignal | undefined
  readonly onCollect?: OnCollect | undefined
  /** Receives what kubectl prints while it waits, such as the prompt of a login. */
  readonly onPrompt?: ((text: string) => void) | undefined
}

export type Collection = AsyncDisposable & {
  /** The display name of each file, keyed by its path. */
  readonly names: ReadonlyMap<string, string>
  readonly label: string
}

type Log = {
  readonly pod: Pod
  readonly container: string
  readonly isPrevious: boolean
  /** NaN unless the container is running. */
  readonly startedAtMs: number
}

type Fetched = { head: string; bytes: number; lines: number; failure: string | undefined }

const SINCE_MS = 3_600_000
const PODS_MAX = 500
const LIST_BYTES_MAX = 2 ** 28
/** The line limit per log, which keeps the newest lines. kubectl's --limit-bytes would keep the oldest. */
const LINES_MAX = 200_000
const REQUESTS_AT_ONCE = 6
const HEAD_BYTES = 1024
/** A member logs its first line within this time. */
const FIRST_LINE_MS = 120_000
const KUBELET_ERROR =
  /^(?:\[pod\S+ )?(?:unable to retrieve container logs|failed to try resolving symlinks)/

export async function collectPods(
  query: PodQuery,
  { signal, onCollect, onPrompt }: Controls,
): Promise<Collection> {
  const { save, sinceMs = SINCE_MS } = query
  if (save !== undefined) await requireEmpty(save)
  const pods = await listPods(query, { signal, onPrompt })
  await using stack = new AsyncDisposableStack()
  const folder = save ?? stack.use(await temporaryFolder()).path
  // The advice repeats the context, also when the folder is read later.
  for (const { metadata } of pods)
    metadata.annotations[COLLECTED_FROM] = `context:${query.context ?? ''}`
  const logs = pods.flatMap(logsOf)
  const files = ['pods.json']
  const progress = { done: 0, total: logs.length, bytes: 0 }
  onCollect?.({ ...progress })
  const sinceAtMs = Date.now() - sinceMs
  await inParallel(logs, REQUESTS_AT_ONCE, async (log) => {
    const { pod, container, isPrevious } = log
    const { name, namespace } = pod.metadata
    const file = join(name, `${container}${isPrevious ? '.previous' : ''}.log`)
    const target = [name, ...flags({ namespace, container, context: query.context })]
    const range = [`--since=${Math.ceil(sinceMs / 1000)}s`, `--tail=${LINES_MAX}`]
    const args = [...target, '--prefix', '--timestamps', ...range]
    if (isPrevious) args.push('--previous')
    const fetched = await saveLog(join(folder, file), args, signal)
    const { bytes } = fetched
    if (bytes > 0) files.push(file)
    const readFirstLine = async (): Promise<string> =>
      (await fetchLog([...target, '--timestamps', `--limit-bytes=${HEAD_BYTES}`], signal)).head
    // A missing log of a previous container is ignored, because Kubernetes may remove it at any time.
    const gap =
      isPrevious && fetched.lines < LINES_MAX
        ? undefined
        : await gapIn(log, fetched, sinceAtMs, readFirstLine)
    if (gap !== undefined) pod.metadata.annotations[NOT_COLLECTED] ??= gap
    progress.done += 1
    progress.bytes += bytes
    onCollect?.({ ...progress })
  })
  await writeWhole(
    folder,
    'pods.json',
    `${JSON.stringify({ apiVersion: 'v1', kind: 'List', items: pods }, null, 2)}\n`,
  )
  const cleanup = stack.move()
  return {
    names: new Map(files.sort().map((file) => [join(folder, file), join(save ?? '', file)])),
    label: `${plural(pods.length, 'pod')} in namespace ${pods[0]?.metadata.namespace}`,
    [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
  }
}

async function requireEmpty(folder: string): Promise<void> {
  const entries = await readdir(folder).catch((error) =>
    systemCode(error) === 'ENOENT' ? [] : undefined,
  )
  if (entries?.length === 0) return
  refuse(
    `--save ${folder}: not an empty folder`,
    'Name a new or empty folder, so that two collections are not mixed.',
  )
}

async function listPods(
  { namespace, selector, context }: PodQuery,
  controls: Controls,
): Promise<Pod[]> {
  const chunks: Buffer[] = []
  let bytes = 0
  const failure = await kubectl({
    verb: 'get',
    args: ['pods', '--output=json', ...flags({ namespace, selector, context })],
    ...controls,
    take(chunk) {
      bytes += chunk.length
      if (bytes > LIST_BYTES_MAX) refuseTooMany()
      chunks.push(chunk)
    },
  })
  if (failure !== undefined) throw listFailure(failure)
  const pods = PodList.safeParse(parseJson(Buffer.concat(chunks).toString())).data?.items
  if (pods === undefined) throw listFailure('its output is not a list of pods')
  if (pods.length > PODS_MAX) refuseTooMany()
  if (pods.length > 0) return pods
  const where = namespace === undefined ? "the context's namespace" : `namespace ${namespace}`
  refuse(
    `no pods in ${where}${selector === undefined ? '' : ` match ${selector}`}`,
    'List the namespaces and labels with kubectl get pods --all-namespaces --show-labels.',
  )
}

function refuseTooMany(): never {
  refuse(`more than ${PODS_MAX} pods match`, 'Narrow them with --selector.')
}

/** An init container that is always restarted is a sidecar, and runs as long as the pod. */
function logsOf(pod: Pod): Log[] {
  const { containers, initContainers } = pod.spec
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always')
  const statuses = [...pod.status.containerStatuses, ...pod.status.initContainerStatuses]
  return [...containers, ...sidecars].flatMap(({ name: container }) => {
    const status = statuses.find(({ name }) => name === container)
    const log = { pod, container, startedAtMs: Date.parse(status?.state?.running?.startedAt ?? '') }
    const previous = status?.restartCount ? [{ ...log, isPrevious: true }] : []
    return [...previous, { ...log, isPrevious: false }]
  })
}

/** Why the current log of a container does not cover the requested period, if it does not. */
async function gapIn(
  { pod, container, startedAtMs }: Log,
  { head, lines, failure }: Fetched,
  sinceAtMs: number,
  readFirstLine: () => Promise<string>,
): Promise<string | undefined> {
  if (failure !== undefined) return logFailure(failure)
  if (lines === 0 && !pod.spec.nodeName) return 'the pod is not scheduled'
  if (pod.spec.containers[0]?.name !== container && SIDECAR.test(container)) return undefined
  if (lines >= LINES_MAX) return `only its last ${formatCount(LINES_MAX)} lines were read`
  const timeOf = (line: string): number => (findTimestamp(line)?.atS ?? Number.NaN) * 1000
  const expectedAtMs = Math.max(sinceAtMs, startedAtMs) + FIRST_LINE_MS
  if (Number.isNaN(expectedAtMs) || timeOf(head) <= expectedAtMs) return undefined
  // A log that begins late was either quiet or rotated. Only a quiet one has earlier lines.
  const oldest = await readFirstLine()
  if (oldest === '' && lines === 0) return EMPTY_LOG
  return timeOf(oldest) > expectedAtMs ? 'its earlier lines were rotated away' : undefined
}

/** Passes one log to `write`. If kubectl fails midway, the output received until then is kept. */
async function fetchLog(
  args: readonly string[],
  signal: AbortSignal | undefined,
  write?: (chunk: Buffer) => Promise<void>,
): Promise<Fetched> {
  let [head, bytes, lines] = ['', 0, 0]
  const take = (chunk: Buffer): Promise<void> | undefined => {
    head += chunk.toString('utf8', 0, Math.max(0, HEAD_BYTES - bytes))
    bytes += chunk.length
    for (let at = chunk.indexOf('\n'); at >= 0; at = chunk.indexOf('\n', at + 1)) lines += 1
    return write?.(chunk)
  }
  const failure = await kubectl({ verb: 'logs', args, signal, take })
  // The kubelet sends these errors with status 200, in place of the log.
  if (KUBELET_ERROR.test(head))
    return { head: '', bytes: 0, lines: 0, failure: 'the kubelet could not read it' }
  return { head, bytes, lines, failure }
}

async function saveLog(
  path: string,
  args: readonly string[],
  signal: AbortSignal | undefined,
): Promise<Fetched> {
  const unfinished = `${path}.unfinished`
  await makeFolder(dirname(path))
  const copy = new Capture(unfinished)
  try {
    const fetched = await fetchLog(args, signal, (chunk) => copy.write(chunk)).finally(() =>
      copy[Symbol.asyncDispose](),
    )
    if (copy.failure !== undefined) throw copy.failure
    if (fetched.bytes > 0) await finishFile(unfinished, path)
    return fetched
  } finally {
    await removeLeftovers([unfinished])
  }
}

/** Formats flags as `--name=value`, so that a value cannot be mistaken for another flag. */
function flags(values: Readonly<Record<string, string | undefined>>): string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name}=${value}`,
  )
}
