/** The table of the hottest functions in the current view. A diff has static tables in the page instead. */
import { formatCount } from '../../formatting/format.ts'
import {
  functionsOf,
  isHandful,
  placeOf,
  sampledAmount,
  sampledShare,
} from '../../stacks/graph/wording.ts'
import { effectiveSamples, summarizeProfile } from '../../stacks/hottest.ts'
import { LAYERS } from '../../stacks/layers.ts'
import { elementOf, newButton, newElement } from '../page-element.ts'
import { find } from './searching.ts'
import { state } from './state.ts'

const FUNCTIONS_MAX = 40

let sortColumn: 'self' | 'total' = 'self'

export function showFunctions(): void {
  const { view, choice, arrangement } = state
  if (view.isDiff) return
  const selectedThread = view.threads[choice.thread]
  const threads = selectedThread === undefined ? view.threads : [selectedThread]
  const { functions, busy, busySamples } = summarizeProfile(view, threads)
  const isRanked = !isHandful(view, busySamples)
  const share = (weight: number) => sampledShare(weight / busy, view, busySamples)
  const rows = functions
    .toSorted((a, b) =>
      isRanked ? b[sortColumn] - a[sortColumn] : a.frame.name.localeCompare(b.frame.name),
    )
    .slice(0, isRanked ? FUNCTIONS_MAX : undefined)
    .map(({ frame, self, total, selfSamples }) => {
      const nameCell = newElement('th', [newButton(frame.name, () => find(frame.name))], 'text')
      nameCell.scope = 'row'
      return newElement('tr', [
        nameCell,
        newElement('td', placeOf(frame), 'text'),
        newElement('td', LAYERS[frame.layer].label, 'text'),
        newElement('td', share(self)),
        newElement('td', share(total)),
        newElement('td', sampledAmount(view, self, selfSamples)),
        newElement('td', formatCount(selfSamples)),
      ])
    })
  elementOf('functions', HTMLTableElement).tBodies[0]?.replaceChildren(...rows)
  const effective = effectiveSamples(view.frames, threads)
  const caption = functionsOf(arrangement.threadLabel, view, busySamples, effective)
  elementOf('functions-of', HTMLElement).textContent = caption
}

export function bindSorting(): void {
  const buttons = document.querySelectorAll<HTMLElement>('#functions thead button')
  for (const button of buttons) {
    button.addEventListener('click', () => {
      sortColumn = button.dataset['by'] === 'total' ? 'total' : 'self'
      for (const other of buttons) {
        const order = other === button ? 'descending' : 'none'
        other.parentElement?.setAttribute('aria-sort', order)
      }
      showFunctions()
    })
  }
}
