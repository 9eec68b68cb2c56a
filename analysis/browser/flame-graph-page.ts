/**
 * The script of the flame graph page. It shows one view and thread at a time, with zoom, search and tooltips, all of
 * which also work by keyboard.
 */

import { roundedPercent, threadLabel } from '../stacks/graph/wording.ts'
import { arrange, type Choice } from './flame-graph/arrangement.ts'
import { bindSorting, showFunctions } from './flame-graph/function-table.ts'
import { canvas, showArrangement, zoomTo } from './flame-graph/graph.ts'
import { bindKeys } from './flame-graph/keyboard.ts'
import { showLegend } from './flame-graph/legend.ts'
import { bindPointer } from './flame-graph/pointer.ts'
import { bindSearch, find, search } from './flame-graph/searching.ts'
import { linkedState, state, views } from './flame-graph/state.ts'
import { showTabs } from './flame-graph/tabs.ts'
import { elementOf } from './page-element.ts'

/** Recomputes the arrangement from the current view and choice, and redraws the page. */
function render(): void {
  const { view, choice } = state
  state.arrangement = arrange(view, choice)
  const { isAllWaiting } = state.arrangement
  elementOf('all-waiting', HTMLElement).hidden = !isAllWaiting || choice.showsWaiting
  showSwitches()
  showArrangement()
  search()
  showViews()
  showThreads()
  showLegend()
  showFunctions()
}

function choose(changed: Partial<Choice>): void {
  state.choice = { ...state.choice, ...changed }
  render()
}

/** Node indexes are per thread, so the zoom and the selection are reset. */
function chooseThread(thread: number): void {
  state.zoom = 0
  state.selected = 0
  choose({ thread })
}

/** A link sets the switches too. */
function showSwitches(): void {
  const { choice, isFlame } = state
  elementOf('waiting-switch', HTMLElement).hidden = !state.arrangement.isWaiting.includes(true)
  const checked = {
    '#waiting': choice.showsWaiting,
    '#inverted': choice.isInverted,
    '#upright': isFlame,
    [`[name=widths][value=${choice.widths}]`]: true,
  }
  for (const [selector, isChecked] of Object.entries(checked)) {
    const box = document.querySelector<HTMLInputElement>(selector)
    if (box !== null) box.checked = isChecked
  }
}

function showViews(): void {
  const list = elementOf('views', HTMLElement)
  const tabs = views.map(({ label }) => ({ text: label }))
  list.hidden = views.length < 2
  showTabs(list, tabs, views.indexOf(state.view), (index) => {
    const previousThread = state.view.threads[state.choice.thread]
    state.view = views[index] ?? state.view
    // Stay on the same thread if the new view has it.
    const sameThreadIndex = state.view.threads.findIndex(
      ({ name, tid }) => name === previousThread?.name && tid === previousThread.tid,
    )
    chooseThread(sameThreadIndex < 0 ? state.view.first : sameThreadIndex)
  })
}

function showThreads(): void {
  const { threads, hasMerged } = state.view
  const list = elementOf('threads', HTMLElement)
  const totalBusy = threads.slice(hasMerged ? 1 : 0).reduce((sum, { busy }) => sum + busy, 0)
  const tabs = threads.map((thread, index) => ({
    text: threadLabel(thread),
    note: roundedPercent(hasMerged && index === 0 ? 1 : thread.busy / (totalBusy || 1)),
    isDimmed: thread.busy === 0,
  }))
  list.hidden = threads.length < 2
  showTabs(
    list,
    hasMerged ? tabs : [...tabs, { text: 'all threads' }],
    state.choice.thread,
    chooseThread,
  )
}

function bindControls(): void {
  const onChange = (id: string, handler: (isChecked: boolean) => void) => {
    const box = elementOf(id, HTMLInputElement)
    box.addEventListener('change', () => handler(box.checked))
  }
  onChange('waiting', (showsWaiting) => choose({ showsWaiting }))
  if (!state.view.isDiff) {
    onChange('inverted', (isInverted) => {
      state.choice = { ...state.choice, isInverted }
      chooseThread(state.choice.thread)
    })
  }
  onChange('upright', (isFlame) => {
    state.isFlame = isFlame
    render()
  })
  for (const side of document.querySelectorAll<HTMLInputElement>('[name=widths]')) {
    side.addEventListener('change', () =>
      choose({ widths: side.value === 'before' ? 'before' : 'after' }),
    )
  }
  for (const name of document.querySelectorAll<HTMLElement>('[data-find]')) {
    name.addEventListener('click', () => find(name.dataset['find'] ?? ''))
  }
  elementOf('reset', HTMLButtonElement).addEventListener('click', () => {
    zoomTo(0)
    canvas.focus()
  })
}

bindControls()
bindSearch()
bindSorting()
bindPointer()
bindKeys()
addEventListener('hashchange', () => {
  // A link to a section of the page leaves the graph as it is.
  if (location.hash !== '' && !location.hash.includes('=')) return
  Object.assign(state, linkedState())
  render()
})
render()
