/** Says what a blocked thread waits for, from the functions in which it blocks. */
import type { WaitPurpose } from '../records/tail.ts'

export const PURPOSE_NOUNS: Readonly<Record<WaitPurpose, string>> = {
  disk: 'the disk',
  lock: 'a lock',
  timer: 'a timer',
  thread: 'another thread',
}

/** `read` and `write` are missing, because sockets and pipes block in them too. */
const SYSTEM_CALLS: Readonly<Partial<Record<WaitPurpose, RegExp>>> = {
  disk: /^(?:f(?:data)?sync|m?sync|syncfs|sync_file_range2?|p(?:read|write)(?:64|v2?)|f?truncate|fallocate|(?:rename|unlink|mkdir)(?:at2?)?)$/,
  timer: /^(?:clock_)?nanosleep$/,
  lock: /^flock$/,
}

/** The functions of Linux, libc, Go, Rust, the JVM, Python and Node.js, by the purpose that they have for their caller. */
const FUNCTIONS: readonly (readonly [WaitPurpose, RegExp])[] = [
  ['disk', /^(?:io_schedule|jbd2_|folio_wait_|wait_on_page|submit_bio_wait|__wait_on_buffer)/],
  ['disk', /^(?:f(?:data)?sync(?:Sync)?|os\.\(\*File\)\.Sync)$|\.FileChannelImpl\.force$/],
  ['disk', /^java\.io\.FileDescriptor\.sync/],
  ['timer', /^(?:time\.Sleep|u?sleep)$|^java\.lang\.Thread\.sleep|^std::thread::(?:\w+::)?sleep/],
  ['lock', /^sync\.\(\*(?:RW)?Mutex\)|pthread_(?:mutex|rwlock)_\w*lock|lll_lock_wait/],
  ['lock', /^ObjectMonitor::enter|\.locks\.Reentrant\w*Lock[.$]|::(?:Mutex|RwLock)\b.*::lock/],
  ['thread', /^runtime\.chan(?:recv|send)|^sync\.\(\*(?:WaitGroup|Cond)\)\.Wait/],
  [
    'thread',
    /^(?:_*pthread_(?:cond_\w*wait|join)|_*(?:new_)?sem_\w*wait|java\.lang\.Object\.wait)/,
  ],
  ['thread', /\bstd::(?:sync::(?:\w+::)*(?:Condvar|mpsc|mpmc)|thread::(?:\w+::)?park)/],
  ['thread', /^java\.util\.concurrent\.\w*(?:Future|Queue|Latch|Semaphore)/],
]

type Named = { readonly name: string; readonly file: string }

const SYSTEM_CALL = /^__(?:x64|arm64|se|do)_sys_(\w+)/
const PYTHON_THREADING = /(?:^|\/)(?:threading|queue|futures\/_base)\.py$/

export function systemCallIn(stack: readonly Pick<Named, 'name'>[]): string | undefined {
  return stack.flatMap(({ name }) => SYSTEM_CALL.exec(name)?.[1] ?? [])[0]
}

/** Undefined for a system call that has several purposes, such as `futex`. */
export function purposeOfCall(call: string): WaitPurpose | undefined {
  const purposes = Object.keys(SYSTEM_CALLS) as WaitPurpose[]
  return purposes.find((purpose) => SYSTEM_CALLS[purpose]?.test(call))
}

/**
 * `stack` has the frames below the program's own code, outermost first. The outermost that has a purpose decides, because
 * runtimes build one kind of wait from another: the JVM sleeps, and waits for its locks, on a condition variable.
 */
export function purposeOfWait(stack: readonly Named[]): WaitPurpose | undefined {
  return stack.flatMap((frame) => purposeOfFrame(frame) ?? [])[0]
}

function purposeOfFrame(frame: Named): WaitPurpose | undefined {
  const call = systemCallIn([frame])
  if (call !== undefined) return purposeOfCall(call)
  // Every Python thread starts in threading.py, so the file alone is not enough.
  if (PYTHON_THREADING.test(frame.file))
    return /\b(?:wait|join|get|result)$/.test(frame.name) ? 'thread' : undefined
  return FUNCTIONS.find(([, names]) => names.test(frame.name))?.[0]
}
