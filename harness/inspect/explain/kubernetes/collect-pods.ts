/** Collects pods and their current and previous logs into a folder that `explain` can read again later. */
import { readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { plural } from '../../../../analysis/formatting/format.ts'
import { parseJson } from '../../../../analysis/readers/logs/fields.ts'
import { COLLECTED_FROM, NOT_COLLECTED } from '../../../../analysis/readers/logs/listings/row.ts'
import { inParallel } from '../../../cluster/processes/in-parallel.ts'
import { systemCode, UserError } from '../../../machine/errors.ts'
import { Capture } from '../../../machine/files/capture.ts'
import { temporaryFolder } from '../../../machine/files/temporary-folder.ts'
import {
  finishFile,
  makeFolder,
  removeLeftovers,
  writeWhole,
} from '../../../machine/files/write.ts'
import { refuse } from '../../../machine/option.ts'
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
}

export type Collection = AsyncDisposable & {
  /** The display name of each file, keyed by its path. */
  readonly names: ReadonlyMap<string, string>
  readonly label: string
}

type Log = { readonly pod: Pod; readonly container: string; readonly isPrevious: boolean }

const SINCE_MS = 3_600_000
const PODS_MAX = 500
const LIST_BYTES_MAX = 2 ** 28
/** The line limit per log, which keeps the newest lines. kubectl's --limit-bytes would keep the oldest. */
const LINES_MAX = 200_000
const REQUESTS_AT_ONCE = 6

export async function collectPods(
  query: PodQuery,
  { signal, onCollect }: Controls,
): Promise<Collection> {
  const { save, sinceMs = SINCE_MS } = query
  if (save !== undefined) await requireEmpty(save)
  const pods = await listPods(query, signal)
  await using stack = new AsyncDisposableStack()
  const folder = save ?? stack.use(await temporaryFolder()).path
  // The advice repeats the context, also when the folder is read later.
  for (const { metadata } of pods)
    metadata.annotations[COLLECTED_FROM] = `context:${query.context ?? ''}`
  const logs = pods.flatMap(logsOf)
  const files = ['pods.json']
  const progress = { done: 0, total: logs.length, bytes: 0 }
  onCollect?.({ ...progress })
  await inParallel(logs, REQUESTS_AT_ONCE, async ({ pod, container, isPrevious }) => {
    const { name, namespace } = pod.metadata
    const file = join(name, `${container}${isPrevious ? '.previous' : ''}.log`)
    const args = [
      name,
      ...flags({ namespace, container, context: query.context }),
      ...[
        '--prefix',
        '--timestamps',
        `--since=${Math.ceil(sinceMs / 1000)}s`,
        `--tail=${LINES_MAX}`,
      ],
      ...(isPrevious ? ['--previous'] : []),
    ]
    const { bytes, failure } = await saveLog(join(folder, file), args, signal)
    if (bytes > 0) files.push(file)
    // A failure to fetch a previous container's log is ignored, because Kubernetes may remove it at any time.
    if (failure !== undefined && !isPrevious) {
      pod.metadata.annotations[NOT_COLLECTED] ??= logFailure(failure)
    }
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
  signal: AbortSignal | undefined,
): Promise<Pod[]> {
  const chunks: Buffer[] = []
  let bytes = 0
  const failure = await kubectl({
    verb: 'get',
    args: ['pods', '--output=json', ...flags({ namespace, selector, context })],
    signal,
    take(chunk) {
      bytes += chunk.length
      if (bytes > LIST_BYTES_MAX) throw tooManyPodsError()
      chunks.push(chunk)
    },
  })
  if (failure !== undefined) throw listFailure(failure)
  const pods = PodList.safeParse(parseJson(Buffer.concat(chunks).toString())).data?.items
  if (pods === undefined) throw listFailure('its output is not a list of pods')
  if (pods.length > PODS_MAX) throw tooManyPodsError()
  if (pods.length > 0) return pods
  const where = namespace === undefined ? "the context's namespace" : `namespace ${namespace}`
  refuse(
    `no pods in ${where}${selector === undefined ? '' : ` match ${selector}`}`,
    'List the namespaces and labels with kubectl get pods --all-namespaces --show-labels.',
  )
}

function tooManyPodsError(): UserError {
  return new UserError(`more than ${PODS_MAX} pods match`, {
    suggestion: 'Narrow them with --selector.',
    exitCode: 2,
  })
}

function logsOf(pod: Pod): Log[] {
  return pod.spec.containers.flatMap(({ name: container }) => {
    const status = pod.status.containerStatuses.find(({ name }) => name === container)
    const previous = status?.restartCount ? [{ pod, container, isPrevious: true }] : []
    return [...previous, { pod, container, isPrevious: false }]
  })
}

/** Writes one log to `path`. If kubectl fails midway, the output received until then is kept. */
async function saveLog(
  path: string,
  args: readonly string[],
  signal: AbortSignal | undefined,
): Promise<{ bytes: number; failure: string | undefined }> {
  const unfinished = `${path}.unfinished`
  let bytes = 0
  await makeFolder(dirname(path))
  const copy = new Capture(unfinished)
  try {
    const take = (chunk: Buffer): Promise<void> => {
      bytes += chunk.length
      return copy.write(chunk)
    }
    const failure = await kubectl({ verb: 'logs', args, signal, take }).finally(() =>
      copy[Symbol.asyncDispose](),
    )
    if (copy.failure !== undefined) throw copy.failure
    if (bytes > 0) await finishFile(unfinished, path)
    return { bytes, failure }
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
