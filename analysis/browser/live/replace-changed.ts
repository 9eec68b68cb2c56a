/**
 * Updates the page's HTML by replacing only the parts that changed, and preserves expanded sections, scroll positions
 * and the focus. Chart elements are kept, because they are redrawn separately.
 */

/** The elements that are compared and replaced individually. */
const PARTS = 'header, section'
const written = new WeakMap<Element, string>()

export function replaceChanged(live: HTMLElement, text: string): void {
  const template = document.createElement('template')
  template.innerHTML = text
  const before = [...live.querySelectorAll(PARTS)]
  const parts = [...template.content.querySelectorAll(PARTS)]
  const focused = focusOf(live)
  const isSame =
    before.length === parts.length && parts.every(({ id }, at) => id === before[at]?.id)
  for (const [at, part] of parts.entries()) {
    written.set(part, part.outerHTML)
    const old = isSame ? before[at] : before.find(({ id }) => id !== '' && id === part.id)
    if (old === undefined || (isSame && written.get(old) === part.outerHTML)) continue
    keepState(old, part)
    if (isSame) old.replaceWith(part)
  }
  if (!isSame) live.replaceChildren(template.content)
  if (focused !== undefined) {
    live.querySelector<HTMLElement>(focused)?.focus({ preventScroll: true })
  }
}

function keepState(old: Element, part: Element): void {
  for (const plot of part.querySelectorAll<HTMLElement>('[data-chart]')) {
    const drawn = old.querySelector<HTMLElement>(`[data-chart="${plot.dataset['chart']}"]`)
    if (drawn === null) continue
    drawn.style.height = plot.style.height
    drawn.ariaLabel = plot.ariaLabel
    plot.replaceWith(drawn)
  }
  const folds = [...old.querySelectorAll('details')]
  for (const [at, fold] of part.querySelectorAll('details').entries()) {
    fold.open = folds[at]?.open ?? false
  }
  const scrolls = [...old.querySelectorAll('.scroll')]
  // An element can be scrolled only once it is in the document.
  requestAnimationFrame(() => {
    for (const [at, scroll] of part.querySelectorAll('.scroll').entries()) {
      scroll.scrollTo(scrolls[at]?.scrollLeft ?? 0, scrolls[at]?.scrollTop ?? 0)
    }
  })
}

/** A selector that finds the focused link again after the update. */
function focusOf(live: HTMLElement): string | undefined {
  const { activeElement } = document
  const href = activeElement?.getAttribute('href')
  return href && live.contains(activeElement) ? `a[href="${CSS.escape(href)}"]` : undefined
}
