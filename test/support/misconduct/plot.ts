/** Decides which member of which cluster misbehaves in one cell of the table, and when. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Plot, VirtualMachine } from '../virtual-machine/machine.ts'
import type { Member } from '../virtual-machine/member.ts'
import type { Simulator } from '../virtual-machine/simulator.ts'
import { MISCONDUCT, type Misconduct, type Scene } from './kinds.ts'
import type { Column, Mode } from './mode.ts'
import type { Commit } from './project.ts'

/** After the warm-up, and before the shortest run ends. */
const ONSET_MS = 3000
const TRACER_POLL_MS = 500

export class CellPlot implements Plot {
  /** How often the misconduct took place. */
  misdeeds = 0
  readonly #machine: VirtualMachine
  readonly #mode: Mode
  readonly #column: Column
  readonly #misconduct: Misconduct | undefined
  #clusters = 0

  constructor(machine: VirtualMachine, mode: Mode, column: Column) {
    this.#column = column
    this.#machine = machine
    this.#mode = mode
    this.#misconduct =
      column === 'healthy' || column === 'no namespaces' ? undefined : MISCONDUCT[column]
  }

  start(member: Member): void {
    const { misbehaving = 'tip', isChosen = isFirstJoiner, onsetMs = ONSET_MS } = this.#mode
    const commit = commitOf(member)
    if (commit === 'tip') this.#mode.changeOfTip?.(member)
    const { awaitsTracer } = this.#mode
    // With a tracer, only the traced clusters take turns, whenever they have started.
    const turnOf = () => (awaitsTracer ? this.#misconduct : this.#nextTurn())
    const misconduct = commit === misbehaving && isChosen(member) ? turnOf() : undefined
    const { process } = member
    if (misconduct?.isAtStart) {
      process.after(this.#mode.failedStartMs ?? 0, () => this.#act(misconduct, member))
      return
    }
    member.start()
    const actWhenDue = (one: Misconduct): void => {
      if (awaitsTracer && process.tracerPid === 0)
        process.after(TRACER_POLL_MS, () => actWhenDue(one))
      else if (!awaitsTracer || this.#nextTurn()) this.#act(one, member)
    }
    if (misconduct)
      process.after(misconduct.isFromStart ? 0 : onsetMs, () => actWhenDue(misconduct))
  }

  simulate(simulator: Simulator): void {
    const misconduct = this.#nextTurn()
    if (misconduct?.isAtStart) this.#act(misconduct, simulator)
    else if (misconduct) simulator.after(ONSET_MS, () => this.#act(misconduct, simulator))
  }

  refusesNamespace(): boolean {
    if (this.#column !== 'no namespaces') return false
    this.misdeeds++
    return true
  }

  #nextTurn(): Misconduct | undefined {
    return this.#misconduct?.isOccasional && this.#clusters++ % 3 > 0 ? undefined : this.#misconduct
  }

  #act(misconduct: Misconduct, actor: Scene['actor']): void {
    const { instrument = 'switch' } = this.#mode
    if (misconduct.act({ actor, machine: this.#machine, instrument })) this.misdeeds++
  }
}

/** Our own agent counts as the newest commit. */
function commitOf({ process: { cwd, words } }: Member): Commit {
  return words[0] === './member' ? (readFileSync(resolve(cwd, 'member'), 'utf8') as Commit) : 'tip'
}

/** The member that joins the seed or the scripted peers first. */
function isFirstJoiner(member: Member): boolean {
  return member.network.running === 1
}
