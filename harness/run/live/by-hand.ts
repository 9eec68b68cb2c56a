/**
 * A scenario that somebody makes while the cluster lives: each deed is a fault of the run like any other, can be undone,
 * and is written down, so that a module replays it. Deeds are done one after the other, however quickly they are asked for.
 */
import { z } from 'zod'
import { formatPercent } from '../../../analysis/formatting/format.ts'
import type { LiveUpdate } from '../../../analysis/reports/live/live-update.ts'
import { messageOf } from '../../machine/errors.ts'
import type { Conditions } from '../../network/conditions/conditions.ts'
import type { End, Member, Stage } from '../scenarios/scenario.ts'

const DEED = z.union([
  z.object({ kind: z.enum(['crash', 'leave', 'pause', 'starve', 'cut']), member: z.string() }),
  z.object({ kind: z.literal('loss'), amount: z.number().min(0).max(1) }),
  z.object({ kind: z.literal('delay'), amount: z.number().min(0).max(5000) }),
  z.object({ kind: z.literal('split') }),
  z.object({ kind: z.literal('undo'), id: z.number() }),
])

type Deed = z.infer<typeof DEED>
type OnMember = Extract<Deed, { readonly member: string }>['kind']
type Begun = LiveUpdate['underWay'][number] & { readonly ends: readonly End[] }
type About = Omit<Begun, 'id' | 'ends'>

const STARVED_MS = 1500
const WORDS: Readonly<Record<OnMember, { readonly done: string; readonly undo: string }>> = {
  crash: { done: 'killed', undo: 'Restart' },
  leave: { done: 'has left', undo: 'Restart' },
  pause: { done: 'is paused', undo: 'Resume' },
  starve: { done: 'is a slow receiver', undo: 'Restore' },
  cut: { done: 'is isolated', undo: 'Reconnect' },
}

export class ByHand {
  readonly #stage: Stage
  readonly #nowMs: () => number
  /** Those that there were at first: a replay knows them by their places. */
  readonly #members: readonly Member[]
  readonly #steps: string[] = []
  #underWay: readonly Begun[] = []
  #newest: Promise<unknown> = Promise.resolve()
  #lastMs: number
  #deeds = 0

  constructor(stage: Stage, nowMs: () => number) {
    this.#stage = stage
    this.#nowMs = nowMs
    this.#members = [...stage.members]
    this.#lastMs = nowMs()
  }

  get underWay(): LiveUpdate['underWay'] {
    return this.#underWay.map(({ ends, ...told }) => told)
  }

  /** Why it cannot be done; undefined when it was. */
  do(asked: unknown): Promise<string | undefined> {
    const read = DEED.safeParse(asked)
    if (!read.success) return Promise.resolve('unknown action, or a value out of range')
    const done = this.#newest.then(() => this.#do(read.data)).catch(messageOf)
    this.#newest = done
    return done
  }

  /** A module that does the same again, as long after one another. */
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

  async #do(deed: Deed): Promise<string | undefined> {
    if (deed.kind === 'undo') {
      const begun = this.#underWay.find(({ id }) => id === deed.id)
      return begun === undefined ? 'this fault has already ended' : this.#end(begun)
    }
    if (deed.kind === 'split') return this.#split()
    if ('amount' in deed) return this.#setWeather(deed.kind, deed.amount)
    const { kind, member } = deed
    const is = (what: OnMember) => this.#underWay.some((one) => one.what === `${what} ${member}`)
    if (member === '') return 'choose a member first'
    if (!this.#stage.members.includes(member)) return `${member} is not running`
    if (is('pause')) return `${member} is paused: resume it first`
    if (is(kind)) return `${member} ${WORDS[kind].done} already`
    const { done, undo } = WORDS[kind]
    const about = { what: `${kind} ${member}`, text: `${member} ${done}`, undo }
    if (kind === 'starve') return this.#disturb(about, [{ to: member, starvedMs: STARVED_MS }])
    if (kind === 'cut') {
      return this.#disturb(about, [
        { to: member, cut: true },
        { from: member, cut: true },
      ])
    }
    const call = `stage.${kind}(${this.#placeOf(member)})`
    return this.#begin(about, [call], [() => this.#stage[kind](member)])
  }

  /** Those that were started first hear nothing of the others. */
  async #split(): Promise<string | undefined> {
    if (this.#underWay.some(({ what }) => what === 'split'))
      return 'the network is already partitioned'
    const half = Math.ceil(this.#members.length / 2)
    const [one, other] = [this.#members.slice(0, half), this.#members.slice(half)]
    const about = { what: 'split', text: 'the network is partitioned', undo: 'Heal' }
    return this.#disturb(about, [
      { from: one, to: other, cut: true },
      { from: other, to: one, cut: true },
    ])
  }

  async #setWeather(kind: 'loss' | 'delay', amount: number): Promise<undefined> {
    const before = this.#underWay.find(({ what }) => what === kind)
    if (before !== undefined) await this.#end(before)
    if (amount === 0) return
    const [text, conditions] =
      kind === 'loss'
        ? [`${formatPercent(amount)} of all packets are lost`, { loss: amount }]
        : [`all packets are delayed by ${amount} ms`, { delayMs: amount }]
    await this.#disturb({ what: kind, amount, text, undo: 'Remove' }, [conditions])
  }

  #disturb(about: About, all: readonly Conditions[]): Promise<undefined> {
    const calls = all.map((conditions) => {
      const parts = Object.entries(conditions).map(([name, value]) => {
        return `${name}: ${this.#said(value)}`
      })
      return `stage.disturb({ ${parts.join(', ')} })`
    })
    const begins = all.map((conditions) => () => this.#stage.disturb(conditions))
    return this.#begin(about, calls, begins)
  }

  /** As a module writes it. */
  #said(value: Conditions[keyof Conditions]): string {
    if (typeof value === 'string') return this.#placeOf(value)
    return typeof value === 'object'
      ? `[${value.map((one) => this.#placeOf(one)).join(', ')}]`
      : `${value}`
  }

  /** What a module calls it. */
  #placeOf(member: Member): string {
    return `members[${this.#members.indexOf(member)}] as string`
  }

  /** `calls` is what a module says for `begins`. */
  async #begin(
    about: About,
    calls: readonly string[],
    begins: readonly (() => Promise<End>)[],
  ): Promise<undefined> {
    const id = ++this.#deeds
    const steps = calls.map((call, index) => `const end${id}_${index} = await ${call}`)
    const ends = await this.#written(steps, async () => {
      const begun: End[] = []
      for (const begin of begins) begun.push(await begin())
      return begun
    })
    this.#underWay = [...this.#underWay, { id, ...about, ends }]
  }

  async #end(begun: Begun): Promise<undefined> {
    const steps = begun.ends.map((_, index) => `await end${begun.id}_${index}()`)
    await this.#written(steps, async () => {
      for (const end of begun.ends) await end()
    })
    // What has failed can be tried again.
    this.#underWay = this.#underWay.filter((one) => one !== begun)
  }

  /** Notes steps that were done, and how long nothing was done before. */
  async #written<T>(steps: readonly string[], does: () => Promise<T>): Promise<T> {
    const idleMs = Math.round(this.#nowMs() - this.#lastMs)
    const result = await does()
    if (idleMs > 0) this.#steps.push(`await stage.wait(${idleMs})`)
    this.#steps.push(...steps)
    this.#lastMs = this.#nowMs()
    return result
  }
}
