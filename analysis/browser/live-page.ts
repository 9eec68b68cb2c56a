/** The script of the live page. It renders the updates that the server sends for a running cluster. */
import type { LiveUpdate } from '../reports/live/live-update.ts'
import { LiveAside } from './live/aside.ts'
import { showControls } from './live/controls.ts'
import { countDownFrom, showFinishing } from './live/countdown.ts'
import { LivePlots } from './live/plots.ts'
import { isPressed, whenReleased } from './live/press.ts'
import { replaceChanged } from './live/replace-changed.ts'
import { elementOf } from './page-element.ts'

const live = elementOf('live', HTMLElement)
const lost = elementOf('lost', HTMLParagraphElement)
const aside = new LiveAside(elementOf('about', HTMLElement))
const plots = new LivePlots(live, (member, why) => aside.open(`${why}-${member}`))
let newest: LiveUpdate | undefined

function show(): void {
  // While the tab is hidden or a click is in progress, rendering is deferred.
  if (newest === undefined || document.hidden || isPressed()) return
  const { html, charts, members } = newest
  replaceChanged(live, html)
  plots.draw(charts, members)
  showControls(newest)
  aside.refresh()
}

const events = new EventSource('events')
events.addEventListener('message', ({ data }) => {
  newest = JSON.parse(data) as LiveUpdate
  countDownFrom(newest.remainingS)
  show()
})
events.addEventListener('finishing', showFinishing)
events.addEventListener('end', () => {
  events.close()
  location.replace('report')
})
events.addEventListener('open', () => {
  lost.hidden = true
})
events.addEventListener('error', () => {
  lost.hidden = false
})
document.addEventListener('visibilitychange', show)
whenReleased(show)
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', show)
addEventListener('resize', show)
