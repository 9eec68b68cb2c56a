/** Logs of several members as one story: each under its member's name, and all by one clock. */
import type { ViewChange } from '../../records/view-change.ts'
import { aheadOf } from './clocks.ts'
import { endedBy } from './objections.ts'
import { type MemberLog, OWN } from './parse-member-log.ts'

export type NamedLog = { readonly name: string; readonly log: MemberLog }

export type MergedLogs = {
  /** In the order of time, in seconds since 1970 by the clock of the log that says most. */
  readonly changes: readonly ViewChange[]
  /** Whom they failed to reach, in the order of time. */
  readonly unreached: readonly Attempt[]
  /** Who could be reached through TCP while UDP failed, by whom. */
  readonly withoutUdp: ReadonlyMap<string, readonly string[]>
  /** By how many seconds a log's clock was ahead of that one. */
  readonly aheadS: ReadonlyMap<string, number>
  /** What a member is called here, by whatever name a log has for it. */
  readonly nameOf: (member: string) => string
}

/** One member tried to reach another, and failed. */
export type Attempt = { readonly atS: number; readonly agent: string; readonly member: string }

/** What the logs of one member tell, with names that all of them use. */
type Told = Pick<MergedLogs, 'changes' | 'unreached'> & {
  readonly name: string
  readonly withoutUdp: readonly string[]
  readonly objectedS: readonly number[]
}

/** Several logs of one name are of one member: it was started again, or began a new file. */
export function mergeLogs(logs: readonly NamedLog[]): MergedLogs {
  const nameOf = namesBy(logs)
  const members = Map.groupBy(logs, ({ name }) => name)
  const told = [...members].map(([name, own]) => toldBy(name, own, nameOf))
  const [most] = told.toSorted((one, other) => other.changes.length - one.changes.length)
  const aheadS = new Map<string, number>()
  for (const { name, changes } of told) {
    const ahead = changes === most?.changes ? 0 : aheadOf(changes, most?.changes ?? [])
    if (ahead !== 0) aheadS.set(name, ahead)
  }
  const timed = told.map((one) => earlier(one, aheadS.get(one.name) ?? 0))
  const changes = timed
    // What others thought is better known from their own logs, where there are any.
    .flatMap((one) => one.changes.filter(({ agent }) => agent === one.name || !members.has(agent)))
    .sort(inTime)
  const withoutUdp = new Map<string, string[]>()
  for (const { name, withoutUdp: own } of told) {
    for (const member of own) withoutUdp.set(member, [...(withoutUdp.get(member) ?? []), name])
  }
  return {
    changes: [...changes, ...endedBy(timed, changes)].sort(inTime),
    unreached: timed.flatMap((one) => one.unreached).sort(inTime),
    withoutUdp,
    aheadS,
    nameOf,
  }
}

/** What all logs call a member by, whatever one of them does. */
function namesBy(logs: readonly NamedLog[]): (member: string) => string {
  const addresses = new Map(logs.flatMap(({ log }) => [...log.addresses]))
  const named = new Map<string | undefined, string>()
  for (const { name, log } of logs) {
    for (const id of log.ids) named.set(id, name).set(addresses.get(id), name)
  }
  named.delete(undefined)
  const [datacenter, ...others] = new Set(logs.flatMap(({ log }) => log.datacenter ?? []))
  // Consul's servers have two names: `web1`, and `web1.dc1` among those of all datacenters.
  const suffix = others.length === 0 ? `.${datacenter}` : undefined
  return (member) => {
    const hasSuffix = suffix !== undefined && member.endsWith(suffix)
    const address = addresses.get(member)
    const name = named.get(member) ?? named.get(address) ?? address
    return name ?? (hasSuffix ? member.slice(0, -suffix.length) : member)
  }
}

function toldBy(name: string, logs: readonly NamedLog[], known: (member: string) => string): Told {
  const called = (member: string) => (member === OWN ? name : known(member))
  const all = logs.map(({ log }) => log)
  return {
    name,
    changes: all
      .flatMap((log) => log.changes)
      .map(({ agent, member, by, ...change }) => {
        return { ...change, agent: called(agent), member: called(member), by: called(by ?? '') }
      })
      // Who was taken for dead hears of it as from itself.
      .filter(({ agent, member, status }) => agent !== member || status === 'alive'),
    unreached: all
      .flatMap((log) => log.unreached)
      .map(({ atS, member }) => ({ atS, agent: name, member: called(member) })),
    withoutUdp: all.flatMap((log) => [...log.withoutUdp]).map(called),
    objectedS: all.flatMap((log) => log.objectedS).sort((one, other) => one - other),
  }
}

function earlier(told: Told, seconds: number): Told {
  return {
    ...told,
    changes: told.changes.map((change) => ({ ...change, atS: change.atS - seconds })),
    unreached: told.unreached.map((attempt) => ({ ...attempt, atS: attempt.atS - seconds })),
    objectedS: told.objectedS.map((atS) => atS - seconds),
  }
}

function inTime(one: { readonly atS: number }, other: { readonly atS: number }): number {
  return one.atS - other.atS
}
