/** A tab list with arrow-key navigation, as screen readers expect. */
import { newButton, newElement } from '../page-element.ts'

export type Tab = {
  readonly text: string
  readonly note?: string
  /** Dims a tab that has little to show. */
  readonly isQuiet?: boolean
}

export function showTabs(
  list: HTMLElement,
  tabs: readonly Tab[],
  chosen: number,
  choose: (place: number) => void,
): void {
  const hadFocus = list.contains(document.activeElement)
  const buttons = tabs.map(({ text, note, isQuiet }, place) => {
    const button = newButton(text, () => choose(place))
    if (note !== undefined) button.append(' ', newElement('span', note))
    if (isQuiet) button.className = 'quiet'
    button.setAttribute('role', 'tab')
    button.setAttribute('aria-selected', String(place === chosen))
    button.setAttribute('aria-controls', 'content')
    button.tabIndex = place === chosen ? 0 : -1
    return button
  })
  list.replaceChildren(...buttons)
  list.onkeydown = (event) => {
    if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') return
    event.preventDefault()
    const step = event.key === 'ArrowLeft' ? -1 : 1
    choose((chosen + step + tabs.length) % tabs.length)
  }
  if (hadFocus) buttons[chosen]?.focus()
}
