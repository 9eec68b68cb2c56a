/** What somebody does to a cluster on its page; nothing where that has no buttons for it. */
import type { LiveUpdate } from '../../reports/live/live-update.ts'
import { elementOf, newButton, newElement } from '../page-element.ts'

const hasHands = document.getElementById('hands') !== null
/** Fields for what happens to all packets, and how many of their units make one of ours. */
const WEATHER = [
  ['loss', 100],
  ['delay', 1],
] as const

export function showHands({ members, underWay }: LiveUpdate): void {
  if (!hasHands) return
  const names = members.filter(({ isRunning }) => isRunning).map(({ address }) => address)
  const choice = elementOf('member', HTMLSelectElement)
  if (names.join() !== [...choice.options].map(({ value }) => value).join()) {
    const [chosen, isFirst] = [choice.value, choice.options.length === 0]
    choice.replaceChildren(...names.map((name) => new Option(name)))
    // A browser would choose the first: whoever clicks twice would kill one that nobody chose.
    if (!isFirst) choice.selectedIndex = names.indexOf(chosen)
  }
  for (const [what, units] of WEATHER) {
    const input = elementOf(what, HTMLInputElement)
    const amount = underWay.find((one) => one.what === what)?.amount ?? 0
    // Whoever is writing there is left alone.
    if (input !== document.activeElement) input.value = String(+(amount * units).toFixed(3))
  }
  const list = elementOf('under-way', HTMLUListElement)
  const key = JSON.stringify(underWay)
  // Whoever is about to click finds the button where it was.
  if (list.dataset['shown'] === key) return
  list.dataset['shown'] = key
  list.replaceChildren(
    ...underWay.map(({ id, text, undo }) => {
      const item = newElement('li', text)
      item.append(newButton(undo, () => void send({ kind: 'undo', id })))
      return item
    }),
  )
}

/** The member that is being looked at is the one that something is done to. */
export function choose(member: string): void {
  if (!hasHands) return
  const choice = elementOf('member', HTMLSelectElement)
  if ([...choice.options].some(({ value }) => value === member)) choice.value = member
}

async function send(deed: Readonly<Record<string, unknown>>): Promise<void> {
  const problem = elementOf('problem', HTMLParagraphElement)
  try {
    const answer = await fetch('deed', { method: 'POST', body: JSON.stringify(deed) })
    problem.textContent = answer.ok ? '' : await answer.text()
  } catch {
    problem.textContent = 'swimbench is no longer responding'
  }
}

function listen(): void {
  for (const button of document.querySelectorAll<HTMLButtonElement>('[data-deed]')) {
    const kind = button.dataset['deed']
    button.addEventListener('click', () => {
      void send({ kind, member: elementOf('member', HTMLSelectElement).value })
    })
  }
  for (const [kind, units] of WEATHER) {
    const input = elementOf(kind, HTMLInputElement)
    input.addEventListener('change', () => void send({ kind, amount: input.valueAsNumber / units }))
  }
  const form = elementOf('hands', HTMLFormElement)
  form.addEventListener('submit', (event) => event.preventDefault())
}

if (hasHands) listen()
