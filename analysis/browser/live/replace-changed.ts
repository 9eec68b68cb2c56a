/**
 * Updates the page's HTML by replacing only the parts that changed, and preserves expanded sections, scroll positions
 * and the focus. Chart elements are kept, because they are redrawn separately.
 */

/** The elements that are compared and replaced individually. */
const PARTS = 'header, section'
const renderedHtml = new WeakMap<Element, string>()

export function replaceChanged(container: HTMLElement, text: string): void {
  const template = document.createElement('template')
  template.innerHTML = text
  const oldParts = [...container.querySelectorAll(PARTS)]
  const parts = [...template.content.querySelectorAll(PARTS)]
  const focusSelector = focusedLinkSelector(container)
  const hasSameParts =
    oldParts.length === parts.length && parts.every(({ id }, at) => id === oldParts[at]?.id)
  for (const [at, part] of parts.entries()) {
    renderedHtml.set(part, part.outerHTML)
    const old = hasSameParts ? oldParts[at] : oldParts.find(({ id }) => id !== '' && id === part.id)
    if (old === undefined || (hasSameParts && renderedHtml.get(old) === part.outerHTML)) continue
    keepState(old, part)
    if (hasSameParts) old.replaceWith(part)
  }
  if (!hasSameParts) container.replaceChildren(template.content)
  if (focusSelector !== undefined) {
    container.querySelector<HTMLElement>(focusSelector)?.focus({ preventScroll: true })
  }
}

function keepState(old: Element, part: Element): void {
  for (const plot of part.querySelectorAll<HTMLElement>('[data-chart]')) {
    const existingPlot = old.querySelector<HTMLElement>(`[data-chart="${plot.dataset['chart']}"]`)
    if (existingPlot === null) continue
    existingPlot.style.height = plot.style.height
    existingPlot.ariaLabel = plot.ariaLabel
    plot.replaceWith(existingPlot)
  }
  const oldDetails = [...old.querySelectorAll('details')]
  for (const [at, details] of part.querySelectorAll('details').entries()) {
    details.open = oldDetails[at]?.open ?? false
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
function focusedLinkSelector(container: HTMLElement): string | undefined {
  const { activeElement } = document
  const href = activeElement?.getAttribute('href')
  return href && container.contains(activeElement) ? `a[href="${CSS.escape(href)}"]` : undefined
}
