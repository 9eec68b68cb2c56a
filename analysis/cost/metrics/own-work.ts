/**
 * Separates a program's work from its waiting. A scheduler that looks for work, or a thread that spins before it sleeps,
 * executes more the slower the machine is. Those instructions and system calls would make counts as noisy as clocks.
 */
import type { CountedFunction } from '../readers/parse-callgrind.ts'

const GO_SCHEDULER = new RegExp(
  `^runtime\\.(?:${[
    // The monitor thread, and the preemption that it requests.
    'sysmon|retake|timeSleepUntil|preemptone|newstack|morestack\\w*|gopreempt_m|goschedImpl',
    // The search for a goroutine to run.
    'schedule|find[Rr]unnable|stealWork|netpoll|netpollBreak|check\\w+NoP|globrunq\\w+|resetspinning',
    '\\(\\*timers\\)\\.(?:check|wakeTime)|nanotime1?',
    // Threads that sleep, wake, or hand their processor over.
    'usleep|osyield|procyield\\w*|lock2|unlock2\\w*|note\\w+|sema(?:sleep|wakeup)|mPark|mput|mget',
    'pidle\\w+|handoffp|startm|stopm|wakep|wakeNetPoller|acquirep\\w*|releasep\\w*|wirep',
    'checkdead|incidlelocked|exitsyscall\\w*|setBlockOnExitSyscall',
    // The collector's clocks, which run although it is off.
    'gcTrigger\\.test|\\(\\*(?:gcControllerState|limiterEvent|scavenge\\w+)\\)\\.\\w+|bgscavenge',
  ].join('|')})(?:\\.abi0|\\.func\\d+)?$`,
)
const WAITING =
  /futex|sched_yield|\.EpollWait$|pthread_cond_|(?:^|_)(?:take|drop)_gil$|^<?std::(?:sync::mpmc.*(?:recv|[Ww]aker|[Cc]ontext|[Ss]elect|Backoff)|thread::.*park|sys::.*(?:park|mutex))/
/** These are no system calls without Valgrind, which hides the kernel's vDSO from the program. */
const CLOCKS = /clock_gettime|gettimeofday|^time$/

/** Generic entries to the kernel, which both waiting and working code use. */
const WRAPPERS = /^syscall$|\/syscall(?:\/linux)?\.Syscall6(?:\.abi0)?$/
/** Go makes every system call outside its runtime through one of these. */
const GO_SYSCALLS = /^syscall\.(?:Raw)?Syscall6?(?:\.abi0)?$/
/** Go reads until the kernel has nothing more, so the number of these calls depends on who is faster. */
const GO_READS = /^syscall\.(?:recv|read|Read|accept)/

/** Leaves out the functions that wait, and the part of a system call wrapper that they have called. */
export function ownWork(functions: readonly CountedFunction[]): CountedFunction[] {
  const isGo = isGoProgram(functions)
  return functions
    .filter(({ name }) => !isWaiting(name))
    .map((counted) => {
      const all = WRAPPERS.test(counted.name) ? callsFrom(counted, () => true) : 0
      const share = all === 0 ? 1 : callsFrom(counted, (caller) => !isWaiting(caller)) / all
      const syscalls = CLOCKS.test(counted.name) ? 0 : share * counted.syscalls
      return {
        ...counted,
        instructions: share * counted.instructions,
        syscalls: isGo ? goSyscalls(counted) : syscalls,
      }
    })
}

export function isGoProgram(functions: readonly CountedFunction[]): boolean {
  return functions.some(({ name }) => name.startsWith('runtime.mallocgc'))
}

function isWaiting(name: string): boolean {
  return GO_SCHEDULER.test(name) || WAITING.test(name)
}

/** When Go switches threads, Callgrind charges system calls to the wrong function. It still counts calls correctly. */
function goSyscalls(counted: CountedFunction): number {
  if (!GO_SYSCALLS.test(counted.name)) return 0
  return callsFrom(counted, (caller) => !GO_SYSCALLS.test(caller) && !GO_READS.test(caller))
}

function callsFrom({ callers }: CountedFunction, accepts: (caller: string) => boolean): number {
  return [...callers].reduce((total, [caller, calls]) => total + (accepts(caller) ? calls : 0), 0)
}
