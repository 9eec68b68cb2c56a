/** The words and thresholds that a round trip's lead shares with that of the members' whole work. */

import type { TracedSites, TypicalWork, WorkCost } from '../../records/round-trip-steps.ts'
import { withoutImportPath } from '../../round-trips/sites.ts'
import { briefName, roundedPercent } from '../../stacks/graph/wording.ts'

type Sources = Pick<TracedSites, 'sources'>

/** `isForeign`: the author cannot edit it. */
export type WorkLead = {
  readonly text: string
  readonly share: number
  readonly isForeign?: boolean
}

/** Shares of the whole. `compare` could not confirm the removal of less than `first`, which is its default margin. */
export const WORTH = { first: 0.05, further: 0.1, inAll: 0.1 }
export const LEADS_MAX = 2
/** One cost with fewer samples may be chance. With fewer in all, a cost of a tenth would have that few. */
export const SAMPLES = { ofCost: 8, toRank: 80 }
const SCRIPT = /\.(?:[cm]?[jt]s|py)$/

/** The costs that have enough samples, each as a share of `whole`. */
export function workLeads(work: TypicalWork, whole: string, traced: Sources): WorkLead[] {
  const ofWork = (share: number): string => `${roundedPercent(share)} of ${whole}`
  const ofCosts = work.costs.map((cost) => ({
    share: cost.share,
    text: `${ofWork(cost.share)} is ${costText(cost, traced)}`,
    isForeign: isForeign(cost, traced),
  }))
  const ofLoop = {
    share: work.loopShare,
    text: `${ofWork(work.loopShare)} is in its receive loop, or in inlined functions, which only a build with debug information names`,
  }
  const [largest] = ofCosts
  const isLoopAlone = largest === undefined || largest.share < WORTH.further
  return [...ofCosts, ...(isLoopAlone ? [ofLoop] : [])].filter(
    ({ share }) => share * work.samples >= SAMPLES.ofCost,
  )
}

/** A library's function may still be defined in the project, as in that library's own checkout. */
function isForeign({ isLibrary, function: own }: WorkCost, traced: Sources): boolean {
  const isUsers = traced.sources !== undefined
  return isUsers && isLibrary === true && sourceText(own?.name, traced) === ''
}

function costText(cost: WorkCost, traced: Sources): string {
  const { activity, function: own, call } = cost
  if (own === undefined) return activity ?? ''
  if (isForeign(cost, traced)) return `in ${shortName(own.name)}, which is a library's code`
  const script = SCRIPT.test(own.file) ? `${own.file}${own.line ? `:${own.line}` : ''}` : undefined
  const name = `${shortName(own.name)}${sourceText(own.name, traced, script)}`
  if (activity !== undefined) return `${activity}, called from ${name}`
  return `in ${name}${call ? `, mostly in ${shortName(call)}` : ''}`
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
