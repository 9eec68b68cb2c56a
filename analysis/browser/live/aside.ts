/** The side panel with details about one member. It is refreshed for as long as it is open. */
import { choose } from './controls.ts'
import { isPressed } from './press.ts'
import { replaceChanged } from './replace-changed.ts'

/** Links that open in the side panel. */
const LINKS = 'a[href^="./about-"], a[href^="./evidence-"]'

export class LiveAside {
  readonly #aside: HTMLElement
  /** The element that had the focus before the panel opened. */
  #opener: Element | null = null
  #path = ''

  constructor(aside: HTMLElement) {
    this.#aside = aside
    aside.querySelector('button')?.addEventListener('click', () => this.#close())
    addEventListener('keydown', ({ key }) => {
      if (key === 'Escape' && !aside.hidden) this.#close()
    })
    document.addEventListener('click', (event) => {
      const link = (event.target as Element).closest(LINKS)
      // With a modifier key, the browser opens the link in a new tab or window.
      if (link === null || event.ctrlKey || event.metaKey || event.shiftKey) return
      event.preventDefault()
      this.open(decodeURIComponent(link.getAttribute('href')?.slice(2) ?? ''))
    })
  }

  /** `path` is `about-` or `evidence-` followed by a member's address. */
  open(path: string): void {
    if (this.#aside.hidden) this.#opener = document.activeElement
    this.#path = path
    choose(path.slice(path.indexOf('-') + 1))
    this.#aside.hidden = false
    this.#aside.focus()
    this.refresh()
  }

  refresh(): void {
    if (!this.#aside.hidden) void this.#fetch(this.#path)
  }

  async #fetch(path: string): Promise<void> {
    const response = await fetch(encodeURIComponent(path)).catch(() => undefined)
    if (response?.ok !== true) return
    const page = new DOMParser().parseFromString(await response.text(), 'text/html')
    const content = this.#aside.querySelector('div')
    // Drop the response if the user has opened another member or is clicking. The next update fetches it again.
    if (content === null || path !== this.#path || isPressed()) return
    replaceChanged(content, page.querySelector('.page')?.innerHTML ?? '')
  }

  #close(): void {
    this.#aside.hidden = true
    // Scrolling would move an element that the user is about to click.
    if (this.#opener instanceof HTMLElement) this.#opener.focus({ preventScroll: true })
  }
}
