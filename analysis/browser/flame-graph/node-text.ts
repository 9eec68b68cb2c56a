/** Describes a node: its name, its source location and its share of the time. */
import { formatPercent, plural } from '../../formatting/format.ts'
import {
  amount,
  certainty,
  changeText,
  countNoun,
  measured,
  placeOf,
  roundedPercent,
  sampledShare,
} from '../../stacks/graph/wording.ts'
import { LAYERS } from '../../stacks/layers.ts'
import type { Frame } from '../../stacks/profile.ts'
import type { Arrangement, Difference } from './arrangement.ts'
import { layerAt } from './node-layers.ts'

export function nameAt({ tree, frames, threadLabel }: Arrangement, node: number): string {
  const frame = frames[tree.frames[node] ?? -1]
  if (frame === undefined) return threadLabel
  const { name, file } = frame
  // Anonymous functions are distinguished by their source location.
  if (name !== '(anonymous)' || file === '') return name
  return `${name} ${placeOf(frame).slice(file.lastIndexOf('/') + 1)}`
}

/** Fewer letters of a name are only clutter. */
const LABEL_CHARS_MIN = 4

/**
 * Fits a name into a box, or returns nothing. Qualifiers are dropped first, because neighbouring boxes tend to share them.
 * `widthOf` measures a text in the unit of `width`.
 */
export function labelFor(
  name: string,
  width: number,
  widthOf: (text: string) => number = (text) => text.length,
): string {
  const fits = (text: string) => widthOf(text) <= width
  if (fits(name)) return name
  const masked = withoutBrackets(name)
  // A closure's name means nothing without the function around it.
  const separators = masked.matchAll(/(?:::|[./])(?![{<\d]|(?:func|gowrap|deferwrap)\d)/g)
  // The name of an anonymous JavaScript function ends in its file.
  const suffixes = name.startsWith('(')
    ? []
    : [...separators].map((one) => name.slice(one.index + one[0].length))
  const label = suffixes.find(fits) ?? suffixes.at(-1) ?? name
  if (fits(label)) return label
  let chars = Math.ceil((label.length * width) / widthOf(label))
  while (chars >= LABEL_CHARS_MIN && !fits(`${label.slice(0, chars)}…`)) chars -= 1
  return chars < LABEL_CHARS_MIN ? '' : `${label.slice(0, chars)}…`
}

/** Blanks out what is inside brackets, and keeps the length. */
function withoutBrackets(name: string): string {
  let depth = 0
  return name.replace(/->|[\s\S]/g, (token) => {
    const isInside = depth > 0
    if ('<[({'.includes(token)) depth += 1
    else if ('>])}'.includes(token)) depth = Math.max(0, depth - 1)
    return isInside ? ' '.repeat(token.length) : token
  })
}

/** The lines of a node's tooltip. */
export function factsAt(arrangement: Arrangement, node: number): string[] {
  const { tree, frames, difference } = arrangement
  const frame = frames[tree.frames[node] ?? -1]
  const layer = layerAt(arrangement, node)
  const isFunction = frame !== undefined && layer !== undefined
  return [
    ...(isFunction && frame.file !== '' ? [placeOf(frame)] : []),
    ...(isFunction ? [LAYERS[layer].label + tierText(frame.tiers)] : []),
    ...(difference === undefined
      ? weightFacts(arrangement, node)
      : changeFacts(arrangement, difference, node)),
  ]
}

function weightFacts(arrangement: Arrangement, node: number): string[] {
  const { view, layout, self, samples } = arrangement
  const fact = (what: string, weight = 0) =>
    [`${what} ${amount(view, weight)}`, shareIn(arrangement, weight / (layout.totals[0] || 1))]
      .filter((text) => text !== '')
      .join(', ')
  const hasOwnCounts = !view.isDiff && view.unit !== 'samples' && view.unit !== 'goroutines'
  return [
    // An inverted box is as wide as the self time of the function in the first row, when called along this path.
    ...(arrangement.isInverted
      ? [fact(node === 0 ? 'total' : 'on this path', layout.totals[node])]
      : [fact('total', layout.totals[node]), fact('self', self[node])]),
    ...(hasOwnCounts ? [plural(samples?.[node] ?? 0, countNoun(view))] : []),
  ]
}

function changeFacts({ view }: Arrangement, difference: Difference, node: number): string[] {
  const measure = { measure: view.isDiff ? view.measure : 'share', before: view } as const
  const before = difference.before[node] ?? 0
  const after = difference.after[node] ?? 0
  const change = changeText(measure, { before, after })
  const significance = certainty({ isBeyondChance: difference.isBeyondChance[node] ?? undefined })
  return [
    `before ${measured(measure, before)}, after ${measured(measure, after)}`,
    before === after
      ? 'unchanged'
      : [change, significance].filter((text) => text !== '').join(', '),
    ...(difference.hasMoved?.[node] ? ['estimated, because its callers changed'] : []),
  ]
}

/** A share of everything that is shown, with no more digits than its samples support. */
export function shareIn({ view, samples }: Arrangement, share: number): string {
  return view.isDiff ? formatPercent(share) : sampledShare(share, view, samples?.[0] ?? 0)
}

/** `; ran turbofan 80 %, interpreted 20 %`. */
function tierText(tiers: Frame['tiers']): string {
  const tierCounts = Object.entries(tiers).sort(([, a], [, b]) => b - a)
  const whole = tierCounts.reduce((sum, [, count]) => sum + count, 0)
  if (whole === 0) return ''
  const texts = tierCounts.map(([tier, count]) =>
    tierCounts.length === 1 ? tier : `${tier} ${roundedPercent(count / whole)}`,
  )
  return `; JIT tier: ${texts.join(', ')}`
}
