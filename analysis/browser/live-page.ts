/** The script of the live page. It renders the updates that the server sends for a running cluster. */
import type { LiveUpdate } from '../documents/live-update.ts'
import { refreshAside } from './live/aside.ts'
import { showControls } from './live/controls.ts'
import { countDownFrom, showFinishing } from './live/countdown.ts'
import { drawPlots } from './live/plots.ts'
import { isPressed, whenReleased } from './live/press.ts'
import { replaceChanged } from './live/replace-changed.ts'
import { elementOf } from './page-element.ts'

const container = elementOf('live', HTMLElement)
const connectionLostNotice = elementOf('lost', HTMLParagraphElement)
let latestUpdate: LiveUpdate | undefined

function render(): void {
  // While the tab is hidden or a click is in progress, rendering is deferred.
  if (latestUpdate === undefined || document.hidden || isPressed()) return
  replaceChanged(container, latestUpdate.html)
  drawPlots(container, latestUpdate)
  showControls(latestUpdate)
  void refreshAside()
}

const events = new EventSource('events')
events.addEventListener('message', ({ data }) => {
  latestUpdate = JSON.parse(data) as LiveUpdate
  countDownFrom(latestUpdate.remainingS)
  render()
})
events.addEventListener('finishing', showFinishing)
events.addEventListener('end', () => {
  events.close()
  location.replace('report')
})
events.addEventListener('open', () => {
  connectionLostNotice.hidden = true
})
events.addEventListener('error', () => {
  connectionLostNotice.hidden = false
})
document.addEventListener('visibilitychange', render)
whenReleased(render)
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', render)
addEventListener('resize', render)
