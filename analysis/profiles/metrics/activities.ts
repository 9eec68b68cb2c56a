/**
 * Divides busy time into activities that an engineer would name, such as garbage collection. A function name like
 * `runtime.scanobject` means little by itself, and one activity is spread over dozens of them. Each sample counts for at
 * most one activity, so the shares add up.
 */

import { ACTIVITIES, type Activity } from '../../records/profile-report.ts'
import { beforeTypeArguments } from '../../stacks/code-origin.ts'
import { KERNEL_FILE, SYSTEM_CALL_FILE } from '../../stacks/layers.ts'
import { busyPart, type Frame, type Profile, type ProfileThread } from '../../stacks/profile.ts'
import { PYTHON_BUILT_IN } from '../../stacks/waiting.ts'

type Rule = { readonly functions: RegExp; readonly threads?: RegExp }

const anyOf = (...patterns: readonly RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('|'))

/** The functions through which each activity is entered, in Go, V8, the JVM, Python, C and Rust. */
const RULES: Readonly<Record<Activity, Rule>> = {
  'garbage collection': {
    functions: anyOf(
      /^runtime\.(?:gc(?:BgMarkWorker|Drain|AssistAlloc|Start|Mark)|bgsweep|bgscavenge|sweepone|markroot|scanobject|wbBufFlush|deductSweepCredit|\(\*sweepLocked\)\.sweep|_?GC$)/,
      /^\(garbage collector\)$|^Garbage Collection$|^v8::internal::(?:Heap::(?:Collect|Perform)Garbage|Scavenger|MarkCompact|ConcurrentMarking|Sweeper)/,
      /^(?:G1(?:ConcurrentMark|ParScan|YoungCollector)|VM_(?:G1|GenCollect|Serial|Parallel)|PSScavenge|PSParallelCompact|ZDriver)/,
      /^gc_collect_(?:main|with_callback|region)$|^_PyGC_Collect$/,
    ),
    threads: /^(?:GC Thread|G1 |ZWorker|ZDriver|Shenandoah|\.NET (?:BGC|Server GC))/,
  },
  'JIT compilation': {
    functions:
      /^CompileBroker::compiler_thread_loop|^v8::internal::(?:compiler::|maglev::|OptimizingCompile)/,
    // The kernel may have cut these names.
    threads: /^(?:C[12] Compiler|JVMCI|JIT Compilation|\.NET Tiered)/,
  },
  'memory allocation': {
    functions:
      /^runtime\.(?:mallocgc|copystack$)|^(?:__libc_|__GI___libc_|_?_?rjem_|je_|tc_|mi_)?(?:malloc|calloc|realloc|c?free)$|^_int_(?:malloc|free)$|^operator (?:new|delete)|(?:^|::)__r(?:ust|dl)_(?:de|re)?alloc/,
  },
  logging: {
    functions:
      /^(?:log|log\/slog)\.|\/(?:go-hclog|logrus|zap|zerolog|logutils|go-kit\/log)[./]|^<?(?:log|env_logger|tracing_subscriber|tracing_core|spdlog)::|^builtin_print(?:_impl)?$|^_*(?:IO_)?(?:(?:f|v?d)?printf(?:_chk)?|puts|v?syslog)$|^fmt\.Print|^std::io::stdio::_e?print$|^(?:ch\.qos\.logback|org\.apache\.logging|java\.util\.logging)\.|^java\.io\.PrintStream\.(?:print(?:ln|f)?|format)$/,
  },
  compression: {
    functions:
      /^compress\/|\/(?:snappy|klauspost\/compress|lz4)[./]|^(?:deflate|inflate)$|^(?:ZSTD|LZ4)_|^<?(?:zstd|flate2|miniz_oxide)::|^java\.util\.zip\./,
  },
  cryptography: {
    functions:
      /^crypto\/(?:aes|cipher|hmac|sha\d|ed25519|ecd|rsa)|golang\.org\/x\/crypto\/|^(?:EVP|HMAC)_|^<?(?:ring::(?:aead|digest|hmac|hkdf|ec|rsa|signature)|aes_gcm|chacha20poly1305|sha2)::|^javax\.crypto\.|^node::crypto::/,
  },
  serialization: {
    functions:
      /^encoding\/(?:json|gob|xml)[./]|\/go-msgpack\/|\/ugorji\/go\/|^(?:google\.golang\.org|github\.com\/(?:gogo|golang))\/protobuf\/|^<?(?:serde\w*|bincode|postcard|prost|rmp_serde)::|^com\.(?:fasterxml\.jackson|google\.protobuf)\.|^java\.io\.Object(?:In|Out)putStream\.|^v8::internal::Json(?:Parser|Stringifier)/,
  },
  'thread scheduling': {
    functions:
      /^runtime\.(?:schedule|findRunnable|findrunnable|park_m|sysmon|wakep|goready|ready|futex(?:sleep|wakeup))$|^(?:__(?:x64|arm64|se)_sys_|do_)futex$|^<?tokio::runtime::.*::(?:un)?park/,
  },
  'system calls': {
    functions:
      /^(?:syscall|(?:internal\/runtime|runtime\/internal)\/syscall(?:\/linux)?)\.(?:Raw)?Syscall|^(?:do_syscall_64|el0_svc|invoke_syscall)$|^__(?:x64|arm64)_sys_|^(?:__libc_|__)?(?:send(?:to|m?msg)|recv(?:from|m?msg)|epoll_p?wait2?|p?poll|syscall)$/,
  },
}

/** In scripts, the file tells what the name of a function cannot. */
const LOGGING_FILE =
  /^node:internal\/console\/|^node_modules\/(?:pino|winston|bunyan|log4js|debug)\/|(?:^|\/python[\d.]+\/)logging\/(?:__init__|handlers)\.py$|\/(?:loguru|structlog)\//
const SCRIPT_FILE = /\.(?:[cm]?[jt]s|py)$|^node:/
/** The calls that only a timer ends. */
const TIMER_WAIT =
  /^(?:__\w*_|__)?(?:clock_)?nanosleep$|^usleep$|^time\.Sleep$|^std::thread::(?:\w+::)?sleep$|^java\.lang\.Thread\.sleep/
/** The calls that an event or a timeout ends. Their stacks do not show which. */
const EVENT_WAIT =
  /^(?:__\w*_|__)?(?:epoll_p?wait2?|ppoll|pselect6?|pthread_cond_\w*wait)$|^__(?:\w+_sys_|GI___|libc_)?(?:poll|select)$/

const C_LIBRARY = /^(?:libc|ld-musl)[-.]/

/** Not an index of `ACTIVITIES`. */
const NONE = ACTIVITIES.length

export type ActivityWeight = { readonly activity: Activity; readonly weight: number }

/** Largest first. If a stack fits several, as when logging allocates, the earlier in `ACTIVITIES` wins. */
export function weighActivities(
  { frames }: Pick<Profile, 'frames'>,
  threads: readonly ProfileThread[],
): ActivityWeight[] {
  const ranks = frames.map(rankOfFrame)
  const weights = ACTIVITIES.map(() => 0)
  for (const { name, tree } of threads) {
    const { self } = busyPart(tree, frames)
    const ofThread = rankOfThread(name)
    const ofNodes: number[] = []
    tree.frames.forEach((frame, node) => {
      const rank = Math.min(ofNodes[tree.parents[node] ?? -1] ?? ofThread, ranks[frame] ?? NONE)
      ofNodes.push(rank)
      if (rank !== NONE) weights[rank] = (weights[rank] ?? 0) + (self[node] ?? 0)
    })
  }
  return ACTIVITIES.map((activity, rank) => ({ activity, weight: weights[rank] ?? 0 }))
    .filter(({ weight }) => weight > 0)
    .sort((a, b) => b.weight - a.weight)
}

export function activityOfFrame(frame: Frame): Activity | undefined {
  return ACTIVITIES[rankOfFrame(frame)]
}

export function activityOfThread(name: string): Activity | undefined {
  return ACTIVITIES[rankOfThread(name)]
}

/** The names for the CPU time that it takes to put a thread to sleep and to wake it. */
export const WAITS = { timer: 'waking for a timer', other: 'thread scheduling' } as const

/** One of `WAITS`, if the frame puts threads to sleep or wakes them. */
export function waitOf(frame: Frame): string | undefined {
  const { name, file } = frame
  if (SCRIPT_FILE.test(file)) return undefined
  if (TIMER_WAIT.test(name)) return WAITS.timer
  const isPoll = /^(?:poll|select)$/.test(name) && C_LIBRARY.test(file)
  const isWait = isPoll || EVENT_WAIT.test(name) || activityOfFrame(frame) === WAITS.other
  return isWait ? WAITS.other : undefined
}

function rankOfThread(name: string): number {
  return rankOf(({ threads }) => threads?.test(name) === true)
}

function rankOfFrame({ name, file, layer }: Frame): number {
  if (file === SYSTEM_CALL_FILE) return ACTIVITIES.indexOf('system calls')
  if (LOGGING_FILE.test(file)) return ACTIVITIES.indexOf('logging')
  if (file === PYTHON_BUILT_IN) return name === 'print' ? ACTIVITIES.indexOf('logging') : NONE
  // A script may have a function called `free` or `poll`.
  if (layer === 'python' || SCRIPT_FILE.test(file)) return NONE
  // Rust's futures have that name too, and lose their path when they are inlined.
  if (name === 'poll' && !C_LIBRARY.test(file)) return NONE
  const plainName = beforeTypeArguments(name)
  const rank = rankOf(({ functions }) => functions.test(plainName))
  // The kernel's own allocations and ciphers are part of the call that needs them.
  return file === KERNEL_FILE && rank < ACTIVITIES.indexOf('thread scheduling') ? NONE : rank
}

function rankOf(fits: (rule: Rule) => boolean): number {
  const rank = ACTIVITIES.findIndex((activity) => fits(RULES[activity]))
  return rank < 0 ? NONE : rank
}
