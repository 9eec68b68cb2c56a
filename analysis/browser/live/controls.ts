/** The fault injection controls of the live page. Does nothing on a page without them. */
import type { LiveUpdate } from '../../documents/live-update.ts'
import { elementOf, newButton, newElement } from '../page-element.ts'

const hasControls = document.getElementById('hands') !== null
/** The inputs for network conditions, each with its scale from the server's unit to the displayed unit. */
const CONDITIONS = [
  ['loss', 100],
  ['delay', 1],
] as const

export function showControls({ members, underWay }: LiveUpdate): void {
  if (!hasControls) return
  const names = members.filter(({ isRunning }) => isRunning).map(({ address }) => address)
  const memberSelect = elementOf('member', HTMLSelectElement)
  if (names.join() !== [...memberSelect.options].map(({ value }) => value).join()) {
    const [selectedMember, wasEmpty] = [memberSelect.value, memberSelect.options.length === 0]
    memberSelect.replaceChildren(...names.map((name) => new Option(name)))
    // The browser would select the first option, so a double click would kill a member that the user never chose.
    if (!wasEmpty) memberSelect.selectedIndex = names.indexOf(selectedMember)
  }
  for (const [what, displayScale] of CONDITIONS) {
    const input = elementOf(what, HTMLInputElement)
    const amount = underWay.find((one) => one.what === what)?.amount ?? 0
    // Do not overwrite a field that the user is editing.
    if (input !== document.activeElement) input.value = String(+(amount * displayScale).toFixed(3))
  }
  const list = elementOf('under-way', HTMLUListElement)
  const key = JSON.stringify(underWay)
  // Rebuild the list only if it changed, so that a button is not replaced just before a click.
  if (list.dataset['shown'] === key) return
  list.dataset['shown'] = key
  list.replaceChildren(
    ...underWay.map(({ id, text, undo }) =>
      newElement('li', [text, newButton(undo, () => void send({ kind: 'undo', id }))]),
    ),
  )
}

/** Makes the member shown in the side panel the target of the controls. */
export function choose(member: string): void {
  if (!hasControls) return
  const memberSelect = elementOf('member', HTMLSelectElement)
  if ([...memberSelect.options].some(({ value }) => value === member)) memberSelect.value = member
}

async function send(action: Readonly<Record<string, unknown>>): Promise<void> {
  const problem = elementOf('problem', HTMLParagraphElement)
  try {
    const response = await fetch('deed', { method: 'POST', body: JSON.stringify(action) })
    problem.textContent = response.ok ? '' : await response.text()
  } catch {
    problem.textContent = 'swimbench is no longer responding'
  }
}

function bindControls(): void {
  for (const button of document.querySelectorAll<HTMLButtonElement>('[data-deed]')) {
    const kind = button.dataset['deed']
    button.addEventListener('click', () => {
      void send({ kind, member: elementOf('member', HTMLSelectElement).value })
    })
  }
  for (const [kind, displayScale] of CONDITIONS) {
    const input = elementOf(kind, HTMLInputElement)
    input.addEventListener(
      'change',
      () => void send({ kind, amount: input.valueAsNumber / displayScale }),
    )
  }
  const form = elementOf('hands', HTMLFormElement)
  form.addEventListener('submit', (event) => event.preventDefault())
}

if (hasControls) bindControls()
