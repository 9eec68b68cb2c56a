/** Exports what is seen of watched members, for as long as they are watched. */
import { implementation } from '../../../agent/runtime/implementation.ts'
import { openWatchMetrics } from '../../../agent/telemetry/open-watch-metrics.ts'
import { systemCode, UserError } from '../../machine/errors.ts'
import type { PacketListener } from './packet-story.ts'
import { WatchedMembers } from './watched-members.ts'

export type Exported = PacketListener & AsyncDisposable

/** `prometheus`: where its server listens; undefined without one. `datagrams` says how many there were so far. */
export async function exportMetrics(
  prometheus: { readonly host: string; readonly port: number } | undefined,
  datagrams: () => { readonly understood: number; readonly unread: number },
): Promise<Exported | undefined> {
  const members = new WatchedMembers()
  const options = {
    ...{ prometheus, environment: process.env, version: implementation().version },
    standing: () => ({ byState: members.byState, ...datagrams() }),
  }
  const metrics = await openWatchMetrics(options).catch((error) => {
    if (systemCode(error) === undefined) throw error
    throw new UserError(
      `--prometheus: port ${prometheus?.port} cannot be used (${systemCode(error)})`,
      {
        suggestion: 'Name one that is free.',
        cause: error,
      },
    )
  })
  if (metrics === undefined) return undefined
  return {
    onChange(change) {
      const isNew = members.take(change)
      const { agent, by, member, status } = change
      // News goes round, and was made by one.
      const isOwn = (status === 'suspect' && by === agent) || (status === 'dead' && isNew)
      if (isOwn) metrics.accusation(members.sideOf(agent, member), status)
    },
    onCycle({ agent, target, outcome, seconds }) {
      members.meet(agent)
      members.meet(target)
      metrics.cycle(members.sideOf(agent, target), outcome, seconds)
    },
    [Symbol.asyncDispose]: () => metrics.shutdown(),
  }
}
