/** The legend lists each layer with its share of the time. Clicking a layer highlights it. */

import { LAYERS } from '../../stacks/layers.ts'
import { elementOf, newButton, newElement } from '../page-element.ts'
import { darkScheme } from './graph.ts'
import { layerShares } from './node-layers.ts'
import { shareIn } from './node-text.ts'
import { search } from './searching.ts'
import { state } from './state.ts'

const list = elementOf('legend', HTMLElement)

/** Does nothing for a diff, which has a static legend in the page. */
export function showLegend(): void {
  if (state.view.isDiff) return
  const focusedIndex = [...list.children].findIndex((item) => item.contains(document.activeElement))
  const buttons = layerShares(state.arrangement).map(({ layer, share }) => {
    const { label, light, dark: darkColor } = LAYERS[layer]
    const isPicked = state.search.layer === layer
    const button = newButton('', () => {
      search({ layer: isPicked ? undefined : layer })
      showLegend()
    })
    const swatch = newElement('i')
    swatch.style.background = darkScheme.matches ? darkColor : light
    button.setAttribute('aria-pressed', String(isPicked))
    button.append(swatch, `${label} `, newElement('span', shareIn(state.arrangement, share)))
    return button
  })
  list.replaceChildren(...buttons.map((button) => newElement('li', [button])))
  buttons[focusedIndex]?.focus()
}

darkScheme.addEventListener('change', showLegend)
