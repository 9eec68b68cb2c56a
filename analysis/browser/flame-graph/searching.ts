/** The search field: highlights matches, shows their share of the time, and steps through them. */
import { elementOf } from '../page-element.ts'
import { draw, reveal } from './graph.ts'
import { findMatches, isPattern, type Matches, type Search, textsOf } from './matches.ts'
import { matchPattern } from './pattern.ts'
import { state, updateAddress } from './state.ts'

const field = elementOf('search', HTMLInputElement)

let cancelPattern: (() => void) | undefined

/** Updates the search, or repeats it on the current arrangement. */
export function search(changed: Partial<Search> = {}): void {
  state.search = { ...state.search, ...changed }
  const { arrangement, search: wanted } = state
  if (field.value !== wanted.text) field.value = wanted.text
  updateAddress()
  cancelPattern?.()
  if (!isPattern(arrangement.frames, wanted.text)) {
    showMatches(findMatches(arrangement, wanted))
    return
  }
  showMatches(undefined, 'searching…')
  cancelPattern = matchPattern(wanted.text.trim(), arrangement.frames.map(textsOf), (result) => {
    if (typeof result === 'string') showMatches(undefined, result)
    else showMatches(findMatches(arrangement, wanted, result))
  })
}

function showMatches(matches: Matches | undefined, status = matches?.summary ?? ''): void {
  state.matches = matches
  elementOf('matched', HTMLOutputElement).textContent = status
  draw()
}

/** Searches as if the user had typed `text`, and goes to the heaviest match. */
export function find(text: string): void {
  search({ text })
  elementOf('pane', HTMLElement).scrollIntoView({ block: 'nearest' })
  goToMatch(0)
}

function goToMatch(matchIndex: number): void {
  const nodes = state.matches?.nodes ?? []
  const node = nodes.at(matchIndex % nodes.length)
  if (node !== undefined) reveal(node)
}

export function bindSearch(): void {
  field.addEventListener('input', () => search({ text: field.value }))
  field.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') search({ text: '' })
    if (event.key === 'Enter') {
      const at = state.matches?.nodes.indexOf(state.selected) ?? -1
      goToMatch(at < 0 ? 0 : at + (event.shiftKey ? -1 : 1))
    }
  })
  addEventListener('keydown', (event) => {
    const isTyping = event.target instanceof HTMLInputElement
    if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey) return
    event.preventDefault()
    field.focus()
  })
}
