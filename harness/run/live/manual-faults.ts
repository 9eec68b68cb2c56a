/**
 * Injects the faults that the user requests on the live page. Each is an ordinary fault of the run, can be undone, and
 * is recorded as a step of a scenario module that replays it. Requests are performed one at a time, in order.
 */
import { z } from 'zod'
import type { LiveUpdate } from '../../../analysis/documents/live-update.ts'
import { formatPercent } from '../../../analysis/formatting/format.ts'
import { messageOf } from '../../machine/errors.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'
import type { End, Member, Stage } from '../scenarios/scenario.ts'

const ACTION = z.union([
  z.object({ kind: z.enum(['crash', 'leave', 'pause', 'starve', 'cut']), member: z.string() }),
  z.object({ kind: z.literal('loss'), amount: z.number().min(0).max(1) }),
  z.object({ kind: z.literal('delay'), amount: z.number().min(0).max(5000) }),
  z.object({ kind: z.literal('split') }),
  z.object({ kind: z.literal('undo'), id: z.number() }),
])

type Action = z.infer<typeof ACTION>
type MemberFault = Extract<Action, { readonly member: string }>['kind']
type ActiveFault = LiveUpdate['underWay'][number] & { readonly ends: readonly End[] }
type FaultDescription = Omit<ActiveFault, 'id' | 'ends'>

const STARVED_MS = 1500
const LABELS: Readonly<Record<MemberFault, { readonly done: string; readonly undo: string }>> = {
  crash: { done: 'killed', undo: 'Restart' },
  leave: { done: 'has left', undo: 'Restart' },
  pause: { done: 'is paused', undo: 'Resume' },
  starve: { done: 'is a slow receiver', undo: 'Restore' },
  cut: { done: 'is isolated', undo: 'Reconnect' },
}

export class ManualFaults {
  readonly #stage: Stage
  readonly #nowMs: () => number
  /** The initial members. The replay refers to them by their index in this list. */
  readonly #members: readonly Member[]
  readonly #steps: string[] = []
  #activeFaults: readonly ActiveFault[] = []
  #queue: Promise<unknown> = Promise.resolve()
  #lastMs: number
  #faultCount = 0

  constructor(stage: Stage, nowMs: () => number) {
    this.#stage = stage
    this.#nowMs = nowMs
    this.#members = [...stage.members]
    this.#lastMs = nowMs()
  }

  get underWay(): LiveUpdate['underWay'] {
    return this.#activeFaults.map(({ ends, ...description }) => description)
  }

  /** Performs an action. Resolves to the reason if it was refused or failed, and to undefined otherwise. */
  do(request: unknown): Promise<string | undefined> {
    const parsed = ACTION.safeParse(request)
    if (!parsed.success) return Promise.resolve('unknown action, or a value out of range')
    const done = this.#queue.then(() => this.#apply(parsed.data)).catch(messageOf)
    this.#queue = done
    return done
  }

  /** The source of a scenario module that repeats the actions, with the same pauses between them. */
  get module(): string {
    return `import type { Scenario } from 'swimbench/scenario'

export default {
  summary: 'Recorded on the live page.',
  needs: ['network', 'processes'],
  membersMin: ${this.#members.length},
  async run(stage) {
    const members = [...stage.members]
${this.#steps.map((step) => `    ${step}\n`).join('')}    await stage.agreed()
  },
} satisfies Scenario
`
  }

  async #apply(action: Action): Promise<string | undefined> {
    if (action.kind === 'undo') {
      const fault = this.#activeFaults.find(({ id }) => id === action.id)
      return fault === undefined ? 'this fault has already ended' : this.#end(fault)
    }
    if (action.kind === 'split') return this.#split()
    if ('amount' in action) return this.#setCondition(action.kind, action.amount)
    const { kind, member } = action
    const isActive = (what: MemberFault) =>
      this.#activeFaults.some((one) => one.what === `${what} ${member}`)
    if (member === '') return 'choose a member first'
    if (!this.#stage.members.includes(member)) return `${member} is not running`
    if (isActive('pause')) return `${member} is paused: resume it first`
    if (isActive(kind)) return `${member} ${LABELS[kind].done} already`
    const { done, undo } = LABELS[kind]
    const description = { what: `${kind} ${member}`, text: `${member} ${done}`, undo }
    if (kind === 'starve')
      return this.#disturb(description, [{ to: member, starvedMs: STARVED_MS }])
    if (kind === 'cut') {
      return this.#disturb(description, [
        { to: member, cut: true },
        { from: member, cut: true },
      ])
    }
    const call = `stage.${kind}(${this.#memberSource(member)})`
    return this.#begin(description, [{ call, inject: () => this.#stage[kind](member) }])
  }

  /** Partitions the cluster into the half that started first and the rest. */
  async #split(): Promise<string | undefined> {
    if (this.#activeFaults.some(({ what }) => what === 'split'))
      return 'the network is already partitioned'
    const half = Math.ceil(this.#members.length / 2)
    const [one, other] = [this.#members.slice(0, half), this.#members.slice(half)]
    const description = { what: 'split', text: 'the network is partitioned', undo: 'Heal' }
    return this.#disturb(description, [
      { from: one, to: other, cut: true },
      { from: other, to: one, cut: true },
    ])
  }

  async #setCondition(kind: 'loss' | 'delay', amount: number): Promise<undefined> {
    const previous = this.#activeFaults.find(({ what }) => what === kind)
    if (previous !== undefined) await this.#end(previous)
    if (amount === 0) return
    const [text, conditions] =
      kind === 'loss'
        ? [`${formatPercent(amount)} of all packets are lost`, { loss: amount }]
        : [`all packets are delayed by ${amount} ms`, { delayMs: amount }]
    await this.#disturb({ what: kind, amount, text, undo: 'Remove' }, [conditions])
  }

  #disturb(
    description: FaultDescription,
    conditionSets: readonly Conditions[],
  ): Promise<undefined> {
    const injections = conditionSets.map((conditions) => {
      const parts = Object.entries(conditions).map(
        ([name, one]) => `${name}: ${this.#sourceOf(one)}`,
      )
      const call = `stage.disturb({ ${parts.join(', ')} })`
      return { call, inject: () => this.#stage.disturb(conditions) }
    })
    return this.#begin(description, injections)
  }

  /** A value of a network condition, as source code. */
  #sourceOf(value: Conditions[keyof Conditions]): string {
    if (typeof value === 'string') return this.#memberSource(value)
    return typeof value === 'object'
      ? `[${value.map((one) => this.#memberSource(one)).join(', ')}]`
      : `${value}`
  }

  /** The expression for a member in the scenario module. */
  #memberSource(member: Member): string {
    return `members[${this.#members.indexOf(member)}] as string`
  }

  /** `calls` is the source code that corresponds to `injections`. */
  async #begin(
    description: FaultDescription,
    injections: readonly { readonly call: string; inject(): Promise<End> }[],
  ): Promise<undefined> {
    const id = ++this.#faultCount
    const steps = injections.map(({ call }, index) => `const end${id}_${index} = await ${call}`)
    const ends: End[] = []
    await this.#recordSteps(steps, async () => {
      for (const { inject } of injections) ends.push(await inject())
    })
    this.#activeFaults = [...this.#activeFaults, { id, ...description, ends }]
  }

  async #end(fault: ActiveFault): Promise<undefined> {
    const steps = fault.ends.map((_, index) => `await end${fault.id}_${index}()`)
    await this.#recordSteps(steps, async () => {
      for (const end of fault.ends) await end()
    })
    // The fault is removed only after success, so that a failed undo can be retried.
    this.#activeFaults = this.#activeFaults.filter((one) => one !== fault)
  }

  /**
   * Runs `action` and, if it succeeds, appends its steps to the module, after a wait for the idle time before them.
   */
  async #recordSteps(steps: readonly string[], action: () => Promise<void>): Promise<void> {
    const idleMs = Math.round(this.#nowMs() - this.#lastMs)
    await action()
    if (idleMs > 0) this.#steps.push(`await stage.wait(${idleMs})`)
    this.#steps.push(...steps)
    this.#lastMs = this.#nowMs()
  }
}
