/** The side panel with details about one member. It is refreshed for as long as it is open. */
import { elementOf } from '../page-element.ts'
import { choose } from './controls.ts'
import { isPressed } from './press.ts'
import { replaceChanged } from './replace-changed.ts'

/** Links that open in the side panel. */
const LINKS = 'a[href^="./about-"], a[href^="./evidence-"]'

const aside = elementOf('about', HTMLElement)
/** The element that had the focus before the panel opened. */
let opener: Element | null = null
let shownPath = ''

/** `path` is `about-` or `evidence-` followed by a member's address. */
export function openAside(path: string): void {
  if (aside.hidden) opener = document.activeElement
  shownPath = path
  choose(path.slice(path.indexOf('-') + 1))
  aside.hidden = false
  aside.focus()
  void refreshAside()
}

export async function refreshAside(): Promise<void> {
  if (aside.hidden) return
  const path = shownPath
  const response = await fetch(encodeURIComponent(path)).catch(() => undefined)
  if (response?.ok !== true) return
  const page = new DOMParser().parseFromString(await response.text(), 'text/html')
  const content = aside.querySelector('div')
  // Drop the response if the user has opened another member or is clicking. The next update fetches it again.
  if (content === null || path !== shownPath || isPressed()) return
  replaceChanged(content, page.querySelector('.page')?.innerHTML ?? '')
}

function closeAside(): void {
  aside.hidden = true
  // Scrolling would move an element that the user is about to click.
  if (opener instanceof HTMLElement) opener.focus({ preventScroll: true })
}

aside.querySelector('button')?.addEventListener('click', closeAside)
addEventListener('keydown', ({ key }) => {
  if (key === 'Escape' && !aside.hidden) closeAside()
})
document.addEventListener('click', (event) => {
  const link = (event.target as Element).closest(LINKS)
  // With a modifier key, the browser opens the link in a new tab or window.
  if (link === null || event.ctrlKey || event.metaKey || event.shiftKey) return
  event.preventDefault()
  openAside(decodeURIComponent(link.getAttribute('href')?.slice(2) ?? ''))
})
