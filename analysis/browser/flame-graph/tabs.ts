/** A tab list with arrow-key navigation, as screen readers expect. */
import { newButton, newElement } from '../page-element.ts'

export type Tab = {
  readonly text: string
  readonly note?: string
  /** Dims a tab that has little to show. */
  readonly isDimmed?: boolean
}

export function showTabs(
  list: HTMLElement,
  tabs: readonly Tab[],
  selectedIndex: number,
  onSelect: (index: number) => void,
): void {
  const hadFocus = list.contains(document.activeElement)
  const buttons = tabs.map(({ text, note, isDimmed }, index) => {
    const button = newButton(text, () => onSelect(index))
    if (note !== undefined) button.append(' ', newElement('span', note))
    if (isDimmed) button.className = 'quiet'
    button.setAttribute('role', 'tab')
    button.setAttribute('aria-selected', String(index === selectedIndex))
    button.setAttribute('aria-controls', 'content')
    button.tabIndex = index === selectedIndex ? 0 : -1
    return button
  })
  list.replaceChildren(...buttons)
  list.onkeydown = (event) => {
    if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') return
    event.preventDefault()
    const step = event.key === 'ArrowLeft' ? -1 : 1
    onSelect((selectedIndex + step + tabs.length) % tabs.length)
  }
  if (hadFocus) buttons[selectedIndex]?.focus()
}
