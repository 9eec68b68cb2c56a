/** Captures of a network as a story that can be explained. */
import { basename } from 'node:path'
import type { Story } from '../../../analysis/figures/explaining/explain.ts'
import { plural } from '../../../analysis/figures/format.ts'
import type { ProbeTable } from '../../../analysis/records/probe-table.ts'
import { UserError } from '../../machine/errors.ts'
import { type PacketStory, PacketStoryTeller } from './packet-story.ts'
import { unzippedPieces } from './unzipped.ts'

/** `keys`: of the cluster, where it is encrypted. */
export async function readPackets(
  paths: readonly string[],
  keys: readonly Uint8Array[],
): Promise<Story> {
  const stories: { readonly name: string; readonly story: PacketStory }[] = []
  for (const path of paths) {
    const teller = new PacketStoryTeller(keys)
    for await (const piece of unzippedPieces(path)) teller.push(piece)
    stories.push({ name: basename(path), story: teller.end() })
  }
  return storyOf(stories, plural(paths.length, 'capture'), keys.length > 0)
}

/** Throws where nothing could be read. */
export function storyOf(
  stories: readonly { readonly name: string; readonly story: PacketStory }[],
  label: string,
  hasKey: boolean,
): Story {
  const [empty] = stories.filter(({ story }) => story.understood === 0)
  if (empty !== undefined) {
    const { packets } = empty.story
    throw new UserError(`${empty.name}: none of ${packets} packets is of memberlist or swimbench`, {
      suggestion: `Capture the port that members gossip on; ${keyAdvice(hasKey)}.`,
    })
  }
  // Captures of several places see the same cycles; one of them has to do.
  const [most] = stories.toSorted(
    (one, other) => other.story.probes.length - one.story.probes.length,
  )
  const table = most?.story.probes
  return {
    label,
    ...(table !== undefined && { probes: { table, intervalS: intervalOf(table) } }),
    unanswered: most && { pings: most.story.unanswered, seesArrivals: false },
    changes: stories
      .flatMap(({ story }) => story.changes)
      .sort((one, other) => one.atS - other.atS),
    doubts: stories.flatMap(({ name, story }) => doubtsOf(name, story)),
  }
}

/** Where nothing can be read. */
export function keyAdvice(hasKey: boolean): string {
  return `if they encrypt, ${hasKey ? 'the key does not fit' : 'add --key-file'}`
}

function doubtsOf(name: string, { damage, understood, unread }: PacketStory): string[] {
  return [
    ...(damage === undefined ? [] : [`${name} is damaged: ${damage}; what came before was read`]),
    ...(unread > understood
      ? [`${name}: ${unread} datagrams could not be read, and ${understood} could`]
      : []),
  ]
}

/** How often a member probes, by the one in the middle. */
export function intervalOf({ agent, sentAtS }: ProbeTable): number {
  const rows = Map.groupBy(sentAtS.keys(), (row) => agent[row] as number)
  const intervals = [...rows.values()].flatMap((own) => {
    const [first = 0, last = first] = [own[0], own.at(-1)].map((row) => sentAtS[row ?? 0] as number)
    return own.length < 2 ? [] : (last - first) / (own.length - 1)
  })
  return intervals.sort((one, other) => one - other)[intervals.length >> 1] ?? 1
}
