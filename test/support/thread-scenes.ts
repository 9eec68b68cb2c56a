/** Round trips whose threads are written down, in microseconds: `TID STATE AT [CPU]`, separated by commas. */
import { Divider } from '../../analysis/round-trips/divider.ts'
import { StretchLog } from '../../analysis/round-trips/stretch-log.ts'
import { ThreadStates } from '../../analysis/round-trips/thread-states.ts'

export const SCENE_NS = 100e6

/** One member, whose scenes follow each other. Time 0 of a scene is the arrival of its ping. */
export class Peer {
  readonly log = new StretchLog()
  readonly #divider = new Divider(this.log)
  readonly #queuedNs = new Map<number, number>()
  readonly #states = new ThreadStates([], 0, (tid) => ({
    queuedNs: this.#queuedNs.get(tid) ?? 0,
    usedNs: this.usedNs,
    atNs: 0,
  }))
  /** The CPU time of every thread. It grows by a whole scene, unless a test takes some away. */
  usedNs = 0
  #startNs = 0

  /** `queuedUs` is what the kernel adds to each thread's time in run queues. */
  answer(script: string, ackUs: number, queuedUs: Record<number, number> = {}) {
    const fromNs = this.#startNs + SCENE_NS / 2
    const period = { fromNs: this.#startNs, toNs: this.#startNs + SCENE_NS }
    this.#startNs = period.toNs
    this.usedNs += SCENE_NS
    const events = script.split(', ').map((line) => {
      const [tid, kind, us, cpu = tid] = line.split(' ')
      return { kind, pid: 1, tid: Number(tid), atNs: fromNs + 1000 * Number(us), cpu: Number(cpu) }
    })
    for (const [tid, us] of Object.entries(queuedUs))
      this.#queuedNs.set(Number(tid), (this.#queuedNs.get(Number(tid)) ?? 0) + 1000 * us)
    this.log.add('peer', period, this.#states.advance(events, period))
    const whole = { fromNs, toNs: fromNs + 1000 * ackUs }
    const legs = [{ ...whole, role: 'peer', member: 'peer' }]
    return this.#divider.divide({ ...whole, legs, networkNs: 0, isCut: true })
  }

  /** Twenty answers, by default of 100 µs from thread 1. */
  usually(script = '1 running 30, 1 asleep 120', ackUs = 100) {
    return Array.from({ length: 20 }, () => this.answer(script, ackUs))
  }
}

export const SLEEP = '1 running 30, 1 asleep 60, 1 running 1060, 1 asleep 1120'
export const WORK = '1 running 30, 1 asleep 1120'
export const LOCK = `${SLEEP}, 2 running 70, 2 asleep 1050`
