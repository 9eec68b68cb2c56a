/** Shows the current position in the graph: the zoom breadcrumbs and the selected node. */
import { elementOf, newButton, newElement } from '../page-element.ts'
import { pathTo } from './arrangement.ts'
import { factsAt, nameAt } from './node-text.ts'
import { state } from './state.ts'

/** The number of breadcrumbs shown in addition to the root. */
const CRUMBS_MAX = 5

export function showPosition(zoomTo: (node: number) => void): void {
  const { arrangement, selected, zoom } = state
  const name = newElement('strong', nameAt(arrangement, selected))
  const facts = factsAt(arrangement, selected).join(' · ')
  elementOf('told', HTMLElement).replaceChildren(name, ` ${facts}`)

  const path = pathTo(arrangement, zoom)
  const isTruncated = path.length > CRUMBS_MAX + 1
  const crumbNodes = isTruncated ? [0, ...path.slice(-CRUMBS_MAX)] : path
  const crumbs = crumbNodes.map((node) => {
    const button = newButton(nameAt(arrangement, node), () => zoomTo(node))
    if (node === zoom) {
      button.className = 'current'
      button.setAttribute('aria-current', 'true')
    }
    return newElement('li', [button])
  })
  if (isTruncated) crumbs[0]?.classList.add('cut')
  elementOf('crumbs', HTMLElement).replaceChildren(...crumbs)
  elementOf('reset', HTMLButtonElement).disabled = zoom === 0
}
