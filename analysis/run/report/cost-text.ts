/** The words and thresholds that a round trip's lead shares with that of the members' whole work. */

import { sum } from 'simple-statistics'
import type { TracedSites, TypicalWork, WorkCost } from '../../records/round-trip-steps.ts'
import { withoutImportPath } from '../../stacks/code-origin.ts'
import { briefName, roundedPercent } from '../../stacks/graph/wording.ts'

type Sources = Pick<TracedSites, 'sources'>

export type WorkLead = {
  readonly text: string
  readonly share: number
  /** The function in the author's repository. Without one, the cost is only context, and there is nothing to edit. */
  readonly place?: string | undefined
}

/** Shares of the whole. `compare` could not confirm the removal of less than `first`, which is its default margin. */
export const WORTH = { first: 0.05, further: 0.1, inAll: 0.1, most: 0.5 }
const LEADS_MAX = 2
const PART_FOR_WHOLE = 2 / 3
/** One cost with fewer samples may be chance. With fewer in all, a cost of a tenth would have that few. */
export const SAMPLES = { ofCost: 8, toRank: 80 }
const BARE_CALL = /system call/
const SCRIPT = /\.(?:[cm]?[jt]s|py)$/

/** The costs that have enough samples, each as a share of `whole`. */
export function workLeads(work: TypicalWork, whole: string, traced: Sources): WorkLead[] {
  const ofWork = (share: number): string => `${roundedPercent(share)} of ${whole}`
  // A system call without its caller is no place to edit.
  const costs = work.costs.filter((cost) => cost.function || !BARE_CALL.test(cost.activity ?? ''))
  const ofCosts = withFunctionsJoined(costs).map((cost) => ({
    share: cost.share,
    text: cost.function
      ? `${ofWork(cost.share)} is ${costText(cost.function, cost, traced)}`
      : `${cost.activity} takes ${ofWork(cost.share)}`,
    place: isForeign(cost, traced) ? undefined : cost.function?.name,
  }))
  const inlined = ', or in inlined functions, which only a build with debug information names'
  const ofLoop = {
    share: work.loopShare,
    text: `${ofWork(work.loopShare)} is in its receive loop${work.namesInlined ? ' itself' : inlined}`,
  }
  const [largest] = ofCosts
  const isLoopAlone = largest === undefined || largest.share < WORTH.further
  return [...ofCosts, ...(isLoopAlone ? [ofLoop] : [])].filter(
    ({ share }) => share * work.samples >= SAMPLES.ofCost,
  )
}

/** A function's own time and its activities, such as logging, count together unless one of them has most of its time. Largest first. */
function withFunctionsJoined(costs: readonly WorkCost[]): WorkCost[] {
  return [...Map.groupBy(costs, (cost) => cost.function?.name ?? cost).values()]
    .flatMap((parts): WorkCost[] => {
      const share = sum(parts.map((part) => part.share))
      const [{ activity, call, ...largest }] = parts as [WorkCost]
      return largest.share >= PART_FOR_WHOLE * share ? parts : [{ ...largest, share }]
    })
    .sort((one, other) => other.share - one.share)
}

/** The largest leads, and then context, which also gets a sentence if it outweighs them. */
export function chosenLeads(all: readonly WorkLead[]): WorkLead[] {
  const sorted = all.toSorted((one, other) => other.share - one.share)
  const own = sorted
    .filter(({ place }, at) => place && sorted.findIndex((one) => one.place === place) === at)
    .filter(({ share }, rank) => share >= (rank === 0 ? WORTH.first : WORTH.further))
  const context = sorted.filter(
    (one) => !one.place && one.share >= (one === sorted[0] ? WORTH.first : WORTH.further),
  )
  return [...own, ...context].filter((one, rank) => rank < LEADS_MAX || one === sorted[0])
}

/** Undefined unless little of `whole` is the author's, and a library has much of it. */
export function foreignText(
  work: TypicalWork,
  whole: string,
  { sources }: Sources,
): string | undefined {
  const { ownShare = 1, mainLibrary, samples } = work
  if (sources === undefined || samples < SAMPLES.toRank || ownShare >= WORTH.first) return undefined
  if (mainLibrary === undefined || mainLibrary.share < WORTH.further) return undefined
  const [own, other] = [ownShare, mainLibrary.share].map((share) => roundedPercent(share))
  return `little of ${whole} is your own code (${own}): ${other} is in ${mainLibrary.name}`
}

function isForeign({ isLibrary }: WorkCost, { sources }: Sources): boolean {
  const isUsers = sources !== undefined
  return isUsers && isLibrary === true
}

function costText(own: NonNullable<WorkCost['function']>, cost: WorkCost, traced: Sources): string {
  const { activity, call } = cost
  const where = activity === undefined ? 'in' : `${activity}, called from`
  if (isForeign(cost, traced)) return `${where} ${shortName(own.name)}, which is a library's code`
  // A loader such as tsx puts all of a file on its first line.
  const script = SCRIPT.test(own.file)
    ? `${own.file}${own.line > 1 ? `:${own.line}` : ''}`
    : undefined
  const name = `${shortName(own.name)}${sourceText(own.name, traced, script)}`
  return `${where} ${name}${call ? `, mostly in ${shortName(call)}` : ''}`
}

export function sourceText(
  name: string | undefined,
  { sources = {} }: Sources,
  known?: string,
): string {
  const source = Object.entries(sources).find(([one]) => one === name)?.[1] ?? known
  return source === undefined ? '' : ` (${source})`
}

/** Without a Go import path, a Java package, or a Rust method's modules, trait and closures. The source file tells namesakes apart. */
function shortName(name: string): string {
  const method = /^<(?:\w+::)*(\w+)(?:<.*>)? as .*>(::\w+)/.exec(name)
  if (method !== null) return `${method[1]}${method[2]}`
  return briefName(
    withoutImportPath(name)
      .replace(/^(?:[a-z]\w*\.)+(?=[A-Z][\w$]*\.[\w<$]+>?$)/, '')
      .replace(/(?:::\{\{?closure(?:#\d+)?\}\}?)+$/, ''),
  )
}
