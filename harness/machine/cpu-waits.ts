/**
 * How long processes waited for a CPU in the last seconds. Looking at a thread takes some twenty microseconds, so there
 * are only so many looks a second, however many processes there are: with more of them the past that is told grows
 * longer.
 */
import { readTreeTimes, type ThreadTimes } from './thread-times.ts'

export type CpuWait = Pick<ThreadTimes, 'usedS' | 'waitedS'> & {
  /** How long ago this began. */
  readonly withinS: number
}

type Look = ThreadTimes & { readonly atS: number }

const LOOK_MS = 1000
/** Half of them are for those who are asked about. */
const THREADS_PER_SECOND_MAX = 600
/** Between two looks at the same process. A probe cycle, which somebody may want to explain, takes about a second. */
const APART_S_MIN = 2.5

export class CpuWaits {
  readonly #pids: () => readonly number[]
  /** The last two looks at each process. */
  readonly #past = new Map<number, readonly [older: Look, newer: Look]>()
  #threadsLeft = 0
  #timer: NodeJS.Timeout | undefined

  /** `pids` is called each time, because processes come and go. */
  constructor(pids: () => readonly number[]) {
    this.#pids = pids
  }

  start(): void {
    this.#lookAround()
    this.#timer = setInterval(() => this.#lookAround(), LOOK_MS)
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  /** Until now, or until the last look where there were too many. Undefined where it is not known. */
  of(pid: number): CpuWait | undefined {
    const past = this.#past.get(pid)
    if (past === undefined) return undefined
    const [older, newer] = past
    const last = this.#look(pid) ?? newer
    const usedS = last.usedS - older.usedS
    const waitedS = last.waitedS - older.waitedS
    // Threads that have ended took their times with them.
    if (last === older || usedS < 0 || waitedS < 0) return undefined
    return { usedS, waitedS, withinS: last.atS - older.atS }
  }

  /** Those come first whom nobody has looked at for longest: the map is in that order. */
  #lookAround(): void {
    this.#threadsLeft = THREADS_PER_SECOND_MAX
    const pids = new Set(this.#pids())
    for (const pid of this.#past.keys()) if (!pids.has(pid)) this.#past.delete(pid)
    const unseen = [...pids].filter((pid) => !this.#past.has(pid))
    for (const pid of [...unseen, ...this.#past.keys()]) {
      const newer = this.#past.get(pid)?.[1]
      const isDue = newer === undefined || nowS() - newer.atS >= APART_S_MIN
      if (!isDue || this.#threadsLeft <= THREADS_PER_SECOND_MAX / 2) return
      const look = this.#look(pid)
      if (look === undefined) continue
      this.#past.delete(pid)
      this.#past.set(pid, [newer ?? look, look])
    }
  }

  #look(pid: number): Look | undefined {
    if (this.#threadsLeft <= 0) return undefined
    const times = readTreeTimes(pid)
    this.#threadsLeft -= times?.threads ?? 1
    return times && { ...times, atS: nowS() }
  }
}

function nowS(): number {
  return performance.now() / 1000
}
