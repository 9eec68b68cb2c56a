/** Finds and creates DOM elements. Text is always inserted as text, never as HTML. */

/** Returns the element with this id. A missing element or a wrong type is a bug, and throws. */
export function elementOf<T extends HTMLElement>(id: string, kind: new () => T): T {
  const element = document.getElementById(id)
  if (!(element instanceof kind)) throw new Error(`the page has no ${kind.name} with the id ${id}`)
  return element
}

/** Parses the JSON embedded in the script element with this id. */
export function dataOf<T>(id: string): T {
  return JSON.parse(elementOf(id, HTMLScriptElement).text) as T
}

export function newElement<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  content: string | readonly (Node | string)[] = [],
  className = '',
): HTMLElementTagNameMap[Name] {
  const element = document.createElement(name)
  element.append(...[content].flat())
  if (className !== '') element.className = className
  return element
}

export function newButton(text: string, onClick: () => void): HTMLButtonElement {
  const button = newElement('button', text)
  button.type = 'button'
  button.addEventListener('click', onClick)
  return button
}
