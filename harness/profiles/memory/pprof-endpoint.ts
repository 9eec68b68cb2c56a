/** Fetches Go's heap and goroutine profiles from the endpoint that a member's adapter names. */
import { gunzipSync } from 'node:zlib'
import { Profile as PprofProfile } from 'pprof-format'
import {
  type HeapTotal,
  presentInBoth,
  withoutStacks,
} from '../../../analysis/profiles/metrics/memory-profiles.ts'
import { parsePprof } from '../../../analysis/profiles/readers/pprof-reader.ts'
import { portOf } from '../../../analysis/readers/packets/address.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { isGzip } from '../../capture/capture-bytes.ts'
import type { LaunchedProcess } from '../../cluster/processes/launched-process.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { heldBy, listenersOf } from '../../machine/port-owner.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { NEVER, waitFor } from '../../machine/wait.ts'
import type { Adapter } from '../../subjects/adapter.ts'
import { GO_PROFILES } from '../../subjects/memberlist/go-member.ts'
import { type MemoryProfiler, type Reading, watchReadings } from './memory-profiler.ts'
import { pprofRequest } from './pprof-request.ts'
import { samplingEnvironment } from './sampling-environment.ts'

/**
 * Our own members are built here, and take a sample every 4 KiB. Others record every allocation, because an old Go
 * applies any other rate only after the first megabytes: Consul 1.7.3 showed a seventh of its heap.
 */
const INTERVAL_BYTES = { ours: 4096, others: 1 } as const
/** The runtime's start-up, and the profiler's buffers, whose stacks are left out. */
const UNSAMPLED_BYTES = 2 * 1024 ** 2
const ANSWER_MS_MAX = 30_000
const RETRY_MS = 250
const ATTEMPTS_MAX = 12
const PROFILE_BYTES_MAX = 32 * 1024 ** 2
/** Writing a profile takes more than a megabyte, which the next one would show. */
const PROFILER = /^(?:runtime\/pprof\.|net\/http\/pprof\.|main\.serveProfiles$)/

export function goProfiler({ pprof }: Adapter): MemoryProfiler {
  const intervalBytes = INTERVAL_BYTES[pprof === GO_PROFILES.pprof ? 'ours' : 'others']
  return {
    name: 'pprof',
    version: '',
    launch: {
      environment: samplingEnvironment({ intervalBytes, nodeView: 'heap' }),
    },
    // After Ctrl-C, the last profiles are still fetched.
    watch: (target, { signal }) =>
      watchReadings(target, (isLast) =>
        readPprofEndpoint(target.agent?.process, isLast ? NEVER : signal, isLast),
      ),
  }
}

export async function readPprofEndpoint(
  member: LaunchedProcess | undefined,
  signal: AbortSignal,
  wantsTotal = false,
): Promise<Reading> {
  const pprof = member?.program.adapted?.adapter.pprof
  if (member?.access === undefined || pprof === undefined) throw new Error('no pprof endpoint')
  const { access, program } = member
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(ANSWER_MS_MAX)])
  try {
    const { at, pathOf, headers } = pprofRequest(
      typeof pprof === 'function' ? pprof(access.member) : pprof,
      access.member.host,
    )
    const fetch = async (profile: string) => {
      const endpoint = typeof at === 'string' ? at : await listeningPort(member, at)
      return access.download(endpoint, pathOf(profile), deadline, headers)
    }
    const firstHeap = await whenListening(() => fetch('heap?gc=1'), deadline)
    const heap = await fetch('heap?gc=1')
    const atMs = performance.now()
    const goroutines = await fetch('goroutine')
    const heapTotal = wantsTotal ? await readHeapTotal(fetch) : undefined
    // One collection spares the contents of a sync.Pool, and whatever is allocated while it runs.
    const earlier = profilesIn(firstHeap, program.name).find(({ kind }) => kind === 'heap')
    const profiles = [heap, goroutines]
      .flatMap((content) => profilesIn(content, program.name))
      .map((one) => (one.kind === 'heap' ? presentInBoth(earlier, one) : one))
    const raw = [
      { name: 'go-heap.pb.gz', content: heap },
      { name: 'go-goroutine.pb.gz', content: goroutines },
    ]
    // A program may set its own rate, and Go 1.17 to 1.19 ignore ours.
    const intervalBytes = Math.max(1, Number(PprofProfile.decode(unzipped(heap)).period))
    return { profiles, raw, warnings: [], intervalBytes, atMs, heapTotal }
  } catch (error) {
    signal.throwIfAborted()
    const reason = deadline.aborted ? `no answer in ${ANSWER_MS_MAX / 1000} s` : messageOf(error)
    throw new UserError(`cannot read the pprof endpoint of ${program.name}: ${reason}`, {
      suggestion:
        "The adapter's pprof must name the port, Unix socket or URL at which the member serves net/http/pprof. See docs/reference/adapters.md.",
      cause: error,
    })
  }
}

/** Undefined if the endpoint does not serve the text form of the profile, which ends with the runtime's statistics. */
async function readHeapTotal(
  fetch: (profile: string) => Promise<Buffer>,
): Promise<HeapTotal | undefined> {
  const read = async (): Promise<number> => {
    const text = await fetch('heap?gc=1&debug=1').then(String, () => '')
    return Number(/^# HeapAlloc = (\d+)$/m.exec(text)?.[1])
  }
  // The first collection spares what the earlier requests have left in a sync.Pool.
  const bytes = Math.min(await read(), await read())
  return bytes > 0 ? { bytes, unsampledBytes: UNSAMPLED_BYTES } : undefined
}

/** A server may open its endpoint some time after it has joined. */
async function whenListening(fetch: () => Promise<Buffer>, signal: AbortSignal): Promise<Buffer> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await fetch()
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || signal.aborted) throw error
      await waitFor(RETRY_MS, signal)
    }
  }
}

/** With port 0, the member's only TCP port besides that for gossip. A port that the member does not hold is never used. */
async function listeningPort({ pid, addresses }: LaunchedProcess, port: number): Promise<number> {
  const sockets = (await listenersOf(pid)).filter((one) => one.protocol === 'tcp')
  const held = await Promise.all(pidsOfTree(pid).map((one) => heldBy(one, sockets)))
  const ports = new Set(held.flat().map((one) => one.port))
  if (ports.has(port)) return port
  const others = [...ports].filter((one) => !addresses.some((address) => portOf(address) === one))
  const [first] = others
  if (port === 0 && first !== undefined && others.length === 1) return first
  throw new Error(
    `besides its gossip port, the member listens on ${others.join(' and ') || 'no TCP port'}${port === 0 ? '' : `, not on ${port}`}`,
  )
}

function unzipped(bytes: Buffer): Buffer {
  return isGzip(bytes) ? gunzipSync(bytes, { maxOutputLength: PROFILE_BYTES_MAX }) : bytes
}

function profilesIn(bytes: Buffer, title: string): Profile[] {
  const parsed = parsePprof(unzipped(bytes), title)
  if (!parsed.ok) throw new Error('its answer is not a pprof profile')
  return parsed.profiles.map((one) => withoutStacks(one, ({ name }) => PROFILER.test(name)))
}
