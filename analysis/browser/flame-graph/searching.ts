/** The search field: highlights matches, shows their share of the time, and steps through them. */
import { elementOf } from '../page-element.ts'
import { draw, reveal } from './graph.ts'
import { findMatches, type Search } from './matches.ts'
import { state } from './state.ts'

const field = elementOf('search', HTMLInputElement)

/** Updates the search, or repeats it on the current arrangement. */
export function search(changed: Partial<Search> = {}): void {
  state.search = { ...state.search, ...changed }
  state.matches = findMatches(state.arrangement, state.search)
  elementOf('matched', HTMLOutputElement).textContent = state.matches?.summary ?? ''
  draw()
}

/** Searches as if the user had typed `text`, and goes to the heaviest match. */
export function find(text: string): void {
  field.value = text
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
    if (event.key === 'Escape') {
      field.value = ''
      search({ text: '' })
    }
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
