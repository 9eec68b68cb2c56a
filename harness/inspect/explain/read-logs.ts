/** Logs of members, each under the name of its member. */
import { basename, dirname } from 'node:path'
import { LogsByHost } from '../../../analysis/readers/member-log/logs-by-host.ts'
import type { NamedLog } from '../../../analysis/readers/member-log/merge-logs.ts'
import type { MemberLog } from '../../../analysis/readers/member-log/parse-member-log.ts'
import { unzippedPieces } from './unzipped.ts'

export async function readLogs(paths: readonly string[]): Promise<NamedLog[]> {
  const logs = []
  for (const path of paths) {
    const parser = new LogsByHost()
    for await (const piece of unzippedPieces(path)) parser.push(piece)
    const found = parser.end()
    logs.push(...found.map((one) => ({ ...one, path, isWhole: found.length === 1 })))
  }
  const members = new Set(logs.flatMap(({ log }) => [...namesIn(log)]))
  const addressOf = namesakes(logs.map(({ log }) => log))
  const names = logs.map(({ path, isWhole, host, log }) => {
    return (
      addressOf(log) ?? log.name ?? ((isWhole && memberIn(path, members)) || host || stemOf(path))
    )
  })
  return logs.map(({ path, host, log }, index) => {
    const name = names[index] as string
    // Files of several hosts may be called alike.
    const isOnly = names.indexOf(name) === names.lastIndexOf(name)
    const isClear = log.name !== undefined || host === name || members.has(name) || isOnly
    return { name: isClear ? name : path, log }
  })
}

/** The address of a member whose host is called as another one is, where that is told. */
function namesakes(logs: readonly MemberLog[]): (log: MemberLog) => string | undefined {
  const addresses = new Map(logs.flatMap((log) => [...log.addresses]))
  const addressOf = ({ ids }: MemberLog) => addresses.get([...ids].at(-1) ?? '')
  const byName = Map.groupBy(logs, ({ name }) => name)
  const shared = [...byName.values()].filter((some) => {
    return new Set(some.map(addressOf).filter((address) => address !== undefined)).size > 1
  })
  const known = new Map(shared.flat().map((log) => [log, addressOf(log)]))
  return (log) => known.get(log)
}

function namesIn({ changes, name }: MemberLog): Set<string> {
  const names = new Set(name === undefined ? [] : [name])
  for (const { member, agent } of changes) names.add(member).add(agent)
  return names
}

/** A file, or its folder, is often called after the member whose log it is. */
function memberIn(path: string, members: ReadonlySet<string>): string | undefined {
  return longestIn(stemOf(path), members) ?? longestIn(basename(dirname(path)), members)
}

function stemOf(path: string): string {
  return basename(path).replace(/(?:\.log|\.txt|\.gz|\.\d+)+$/i, '')
}

function longestIn(text: string, members: ReadonlySet<string>): string | undefined {
  const named = [...members].filter((member) => hasWord(text, member))
  return named.sort((one, other) => other.length - one.length)[0]
}

/** `node-17` has no `node-1` in it. */
function hasWord(text: string, word: string): boolean {
  const isPart = (character = ' ') => /[\p{L}\p{N}]/u.test(character)
  const at = text.indexOf(word)
  return at >= 0 && !isPart(text[at - 1]) && !isPart(text[at + word.length])
}
