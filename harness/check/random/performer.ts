/** Performs the steps of a schedule on a stage, and marks in the record which of them took effect. */

import { seededRandom } from '../../../agent/runtime/random.ts'
import { RANDOM_MARKS, skippedMark } from '../../../analysis/check/random/marks.ts'
import {
  faultOf,
  MEMBERS,
  type Schedule,
  type Step,
} from '../../../analysis/check/random/schedule.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'
import type { DrivenStage, End, Member, Misconfiguration } from '../../run/scenarios/scenario.ts'
import { callsOf } from './calls.ts'

const NO_HOST = '10.77.254.1:9000'
const LOAD_TICK_MS = 25
/**
 * Sending is synchronous, so all loads together pause after this many bytes. Otherwise a large burst would keep Ctrl-C
 * and the budget from being noticed. Each command counts as `commandBytes` more than its payload.
 */
const PAUSE = { afterBytes: 4 * 2 ** 20, commandBytes: 512, ms: 1 }

/** A numbered member of the schedule. A move changes its address. */
type Slot = { address: Member; isBusy: boolean; interfaceUp?: Promise<void> }

/** Why a step had no effect. Undefined if it had one. */
type SkipReason = string | undefined

/** Sends the update or call with this index, and returns whether its member took it. */
type Send = (index: number) => boolean

export class Performer {
  /** The steps that took effect. */
  readonly done = new Set<Step>()
  readonly #stage: DrivenStage
  readonly #steps: Schedule['steps']
  readonly #slots: readonly Slot[]
  #updates = 0
  #bytesSincePause = 0
  #pendingPause: Promise<void> | undefined

  constructor(stage: DrivenStage, { members, steps }: Schedule) {
    this.#stage = stage
    this.#steps = steps
    this.#slots = stage.members.slice(0, members).map((address) => ({ address, isBusy: false }))
  }

  /** Resolves when all steps have ended. */
  async performAll(): Promise<void> {
    const performances = this.#steps.map(async (step, index) => {
      await this.#stage.wait(step.atMs)
      const reason = await this.#perform(step)
      if (reason !== undefined) this.#stage.mark(skippedMark(index, reason))
    })
    await Promise.all(performances)
  }

  async #perform(step: Step): Promise<SkipReason> {
    const fault = faultOf(step.kind)
    if (fault === undefined) return await this.#load(step)
    if (fault.condition === undefined) return await this.#actOnProcess(step)
    const effect: Conditions = { [fault.condition]: fault.amount ? step.amount : true }
    if (step.kind === 'interface-down') return await this.#takeInterfaceDown(step, effect)
    const conditions =
      fault.target === 'host'
        ? [{ ...effect, to: this.#addresses(step.members) }]
        : this.#onLinks(step, effect)
    await this.#disturb(step, conditions)
    return undefined
  }

  /** One set of conditions for each direction that the step affects. */
  #onLinks(step: Step, effect: Conditions): Conditions[] {
    const { protocol, largerThanBytes, direction } = step
    const members = this.#addresses(step.members)
    const peers = step.peers && this.#addresses(step.peers)
    const fault = {
      ...effect,
      ...(effect.delayMs !== undefined && { jitterMs: effect.delayMs / 2 }),
      ...(protocol && { protocol }),
      ...(largerThanBytes !== undefined && { largerThanBytes }),
    }
    if (members.length === this.#slots.length && peers === undefined) return [fault]
    const outwards = { ...fault, from: members, to: peers }
    const inwards = { ...fault, from: peers, to: members }
    if (direction === undefined) return [outwards, inwards]
    return [direction === 'in' ? inwards : outwards]
  }

  async #takeInterfaceDown(step: Step, effect: Conditions): Promise<SkipReason> {
    const slot = this.#availableSlot(step)
    if (slot === undefined) return unavailable(step)
    const ended = this.#disturb(step, [{ ...effect, to: slot.address }])
    slot.interfaceUp = Promise.all([slot.interfaceUp, ended]).then(() => {})
    await ended
    return undefined
  }

  async #actOnProcess(step: Step): Promise<SkipReason> {
    const stage = this.#stage
    const slot = this.#availableSlot(step)
    if (slot === undefined) return unavailable(step)
    if (step.kind === 'join') {
      if (stage.members.length >= MEMBERS.max) return `${MEMBERS.max} members were running already`
      this.#note(step)
      await stage.join({ seeds: this.#addresses(step.members) })
      return undefined
    }
    // The run would end if no member were left.
    const other = this.#slots.find((one) => one !== slot && this.#isAvailable(one))
    if (other === undefined) return `member ${step.members[0]} was the last one running`
    slot.isBusy = true
    this.#note(step)
    await this.#interrupt(step, slot, other)
    slot.isBusy = false
    return undefined
  }

  async #interrupt({ kind, forMs, returns }: Step, slot: Slot, other: Slot): Promise<void> {
    const stage = this.#stage
    const { address } = slot
    const isStop = kind === 'crash' || kind === 'leave'
    let end: End
    if (isStop || kind === 'pause') end = await stage[kind](address)
    else {
      await slot.interfaceUp
      end = await stage.misconfigure(address, misconfigurationOf(kind, other.address))
    }
    if (isStop && returns === undefined) return
    await stage.wait(forMs)
    // A program cannot bind an address whose interface is down.
    if (kind !== 'pause') await slot.interfaceUp
    if (returns === 'move') slot.address = await stage.move(address)
    else await (returns === 'replace' ? stage.replace(address) : end())
  }

  async #disturb(step: Step, faults: readonly Conditions[]): Promise<void> {
    const ends = await Promise.all(faults.map((fault) => this.#stage.disturb(fault)))
    this.#note(step)
    await this.#stage.wait(step.forMs)
    await Promise.all(ends.map((end) => end()))
  }

  async #load(step: Step): Promise<SkipReason> {
    const { kind, amount = 0, forMs, bytes = 16 } = step
    const send = kind === 'calls' ? this.#caller(step) : this.#publisher(step, bytes)
    const ticks = Math.max(1, Math.min(amount, Math.floor(forMs / LOAD_TICK_MS)))
    for (let [tick, sent] = [1, 0]; tick <= ticks; tick++) {
      for (; sent < (amount * tick) / ticks; sent++) {
        while (this.#bytesSincePause >= PAUSE.afterBytes) await this.#pause()
        this.#bytesSincePause += bytes + PAUSE.commandBytes
        if (send(sent)) this.#note(step)
      }
      await this.#stage.wait(forMs / ticks)
    }
    return this.done.has(step) ? undefined : `no member took the ${kind}`
  }

  #caller(step: Step): Send {
    const calls = callsOf(step)
    return (index) => {
      const call = calls[index]
      const slot = call && this.#slots[call.member - 1]
      return (
        call !== undefined && slot !== undefined && this.#stage.exercise(slot.address, call.seed)
      )
    }
  }

  #publisher({ members, seed = 0 }: Step, bytes: number): Send {
    const random = seededRandom(seed, 0)
    const below = (limit: number): number => Math.floor(random() * limit)
    return () => {
      const member = this.#addresses(members)[below(members.length)] as Member
      // Stored schedules depend on the number of draws per update.
      random()
      return this.#stage.publish(member, this.#payload(bytes, below))
    }
  }

  #pause(): Promise<void> {
    this.#pendingPause ??= this.#stage.wait(PAUSE.ms).then(() => {
      this.#bytesSincePause = 0
      this.#pendingPause = undefined
    })
    return this.#pendingPause
  }

  /** Unique in its first 16 characters. The rest is random, so that compression does not remove it. */
  #payload(bytes: number, below: (limit: number) => number): string {
    const filler = Buffer.alloc(bytes)
    for (let index = 0; index < bytes; index++) filler[index] = below(256)
    return (String(++this.#updates).padStart(16, '0') + filler.toString('base64url')).slice(
      0,
      bytes,
    )
  }

  #addresses(numbers: readonly number[]): Member[] {
    return numbers.flatMap((number) => this.#slots[number - 1]?.address ?? [])
  }

  /** The step's first member, unless it has stopped or another step is acting on its process. */
  #availableSlot({ members: [number = 1] }: Step): Slot | undefined {
    const slot = this.#slots[number - 1]
    return slot !== undefined && this.#isAvailable(slot) ? slot : undefined
  }

  #isAvailable({ isBusy, address }: Slot): boolean {
    return !isBusy && this.#stage.members.includes(address)
  }

  #note(step: Step): void {
    if (!this.done.has(step)) this.#stage.mark(RANDOM_MARKS.step + step.kind)
    this.done.add(step)
  }
}

function unavailable({ members }: Step): string {
  return `member ${members[0]} was stopped, paused or misconfigured`
}

function misconfigurationOf(kind: Step['kind'], other: Member): Misconfiguration {
  const setting = faultOf(kind)?.setting
  if (setting === undefined) throw new Error(`no operation of the stage performs a ${kind} step`)
  const wrong = { key: 'random', name: other, advertise: NO_HOST }
  return { [setting]: wrong[setting] }
}
