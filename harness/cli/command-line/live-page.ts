/** `--ui`: a page on which a cluster lives while a command has to do with it. */
import { availableParallelism } from 'node:os'
import { thisMachine } from '../../machine/doctor/examine.ts'
import { virtualNetwork } from '../../machine/doctor/kernel.ts'
import type { LivePage, LivePageOptions } from '../../run/live/live-page.ts'
import type { RunObserver, RunOptions } from '../../run/run-options.ts'

/** So many members to a core can be in a virtual network. */
const HOSTS_PER_CORE = 50

type Asked = { readonly ui: boolean; readonly 'ui-at'?: LivePageOptions['at'] }

/** Undefined where nobody has asked for one. */
export async function openLivePage(
  { ui, 'ui-at': at }: Asked,
  options: Omit<LivePageOptions, 'at'>,
  note: (text: string) => void,
): Promise<LivePage | undefined> {
  if (!ui) return undefined
  const { LivePage } = await import('../../run/live/live-page.ts')
  const page = await LivePage.open({ ...options, at }, note)
  note(`Live page${options.hasHands ? ' with fault injection' : ''}: ${page.address}`)
  return page
}

/** Tells the page what it tells `observer`, and lets it look. */
export function shownOn<Observer extends RunObserver>(
  page: LivePage | undefined,
  observer: Observer,
): Observer {
  if (page === undefined) return observer
  return {
    ...observer,
    spectator: page,
    note(text) {
      observer.note(text)
      page.note(text)
    },
  }
}

/** What is between the members of a run in which somebody may do something to packets, where that is possible. */
export async function networkToPlayWith(run: RunOptions): Promise<RunOptions['network']> {
  const mayHaveHosts =
    run.hosts === undefined &&
    run.agentsPerProcess === 1 &&
    run.nodes <= HOSTS_PER_CORE * availableParallelism() &&
    (await virtualNetwork(thisMachine())).status === 'ok'
  return run.network ?? (mayHaveHosts ? 'virtual' : undefined)
}
