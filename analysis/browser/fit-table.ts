/**
 * On a phone, a table that is too wide shows each row as a list of headings and values, so that no column is hidden. In a
 * wider window it stays a table, and scrolls sideways.
 */

/** The same width as the rules for phones in `documents/style.ts`. */
const phone = matchMedia('(max-width: 34rem)')

export function stackWhenTooWide(frame: HTMLElement): void {
  const table = frame.querySelector('table')
  const headings = [...(table?.tHead?.rows[0]?.cells ?? [])].map((cell) => cell.textContent ?? '')
  let fittedPx = 0
  const fit = () => {
    if (frame.offsetWidth === fittedPx) return
    fittedPx = frame.offsetWidth
    frame.classList.remove('stacked')
    if (!phone.matches || frame.scrollWidth <= frame.clientWidth) return
    for (const cell of frame.querySelectorAll('td'))
      cell.dataset['heading'] = headings[cell.cellIndex]
    frame.classList.add('stacked')
  }
  fit()
  // Not in the observer's own turn, in which a change of size is an error.
  new ResizeObserver(() => requestAnimationFrame(fit)).observe(frame)
}
