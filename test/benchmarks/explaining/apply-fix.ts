/** Carries out a printed fix on a running cluster, as an operator would. */
import { copyFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ExplainProblem } from '../../../analysis/explain/report/explain-result.ts'
import { withoutRandomSuffix } from '../../../analysis/readers/member-labels.ts'
import type { Cluster } from './collect.ts'
import { PATH_MTU } from './faults.ts'
import { forget, membersListedBy, ringOf } from './inspect.ts'
import type { Member } from './member.ts'
import { type Action, readFix } from './read-fix.ts'

type Site = Cluster & {
  /** The members that should run, by the cluster that they belong to. */
  readonly groups: readonly Member[][]
  /** Receives a description of each step. */
  readonly steps: string[]
}

const READY_TIMEOUT_MS = 20_000

/** Throws if the text has no step that can be carried out, or if a rollout splits a cluster. */
export async function applyFix(problem: ExplainProblem, site: Site): Promise<void> {
  const { members, steps } = site
  const actions = readFix(problem.advice.fix, (members[0] as Member).product)
  if (actions.length === 0) throw new Error(`no step to carry out in "${problem.advice.fix}"`)
  const restarts = new Map<Member, Record<string, string>>()
  const whileStopped: (() => Promise<void>)[] = []
  for (const action of actions) {
    steps.push(Object.values(action).join(' '))
    if (action.kind === 'roll-out') await rollOut(action, site.groups)
    else if (action.kind === 'forget' && action.whom === 'foreign') await forgetForeign(site.groups)
    else {
      const member = memberNamedIn(problem, members)
      const peer = members.find((one) => one !== member && one.isRunning) as Member
      if (action.kind === 'replace-file') {
        const pathOf = ({ workDir }: Member): string => join(workDir, 'data', action.path)
        whileStopped.push(() =>
          action.with === 'peer' ? copyFile(pathOf(peer), pathOf(member)) : rm(pathOf(member)),
        )
      }
      const flags = await applyTo(member, peer, action, problem, site)
      if (flags !== undefined) restarts.set(member, { ...restarts.get(member), ...flags })
    }
  }
  for (const [member, flags] of restarts) {
    await member.leave()
    await member.kill()
    for (const step of whileStopped) await step()
    await startWith(member, flags)
  }
}

/** Returns the flags to restart the member with, if the action needs a restart. */
async function applyTo(
  member: Member,
  peer: Member,
  action: Action,
  { advice }: ExplainProblem,
  { bridge, members }: Site,
): Promise<Record<string, string> | undefined> {
  const { name, address } = member.settings
  switch (action.kind) {
    case 'allow': {
      // The firewall keeps no state, so each direction needs a rule for its replies too.
      const inbound = [`daddr ${address} P dport`, `saddr ${address} P sport`]
      const outbound = [`saddr ${address} P dport`, `daddr ${address} P sport`]
      const rules = action.protocols.flatMap((protocol) =>
        [...inbound, ...(action.isInboundOnly ? [] : outbound)].map(
          (match) =>
            `insert rule bridge ${name} select ip ${match.replace('P', protocol)} ${action.port} accept`,
        ),
      )
      await bridge.run('nft', rules.join('; '))
      return undefined
    }
    case 'lower-mtu':
      for (const { host } of action.isEverywhere ? members : [member])
        await host.ip(`link set eth0 mtu ${PATH_MTU}`)
      return undefined
    case 'set': {
      if (action.to === 'peer') return { [action.flag]: flagValue(peer, action.flag) }
      if (action.to === 'unique') return { [action.flag]: name }
      const [port = ''] = /:\d+$/.exec(flagValue(member, action.flag)) ?? []
      return { [action.flag]: `${address}${port}` }
    }
    case 'seed-port':
      return {
        [action.flag]: flagValue(member, action.flag).replace(/(?::\d+)?$/, `:${action.port}`),
      }
    case 'free-port': {
      // The confirm step finds the process. Only the benchmark's own processes have sockets in this namespace.
      const [command = 'false'] = /\bss -\w+ sport = :\d+/.exec(advice.confirm) ?? []
      const [, pid] = /pid=(\d+)/.exec(await member.host.run(...command.split(' '))) ?? []
      if (pid === undefined) throw new Error(`${command} shows no process`)
      await member.host.stop(Number(pid))
      return {}
    }
    case 'restart':
      return {}
    case 'forget':
      await forget(peer, name)
      return undefined
    default:
      return undefined
  }
}

/** Of two members that claim one name, the operator changes the one that took the other's. */
function memberNamedIn({ member, aliases }: ExplainProblem, all: readonly Member[]): Member {
  const labels = [member ?? '', ...aliases].map((label) =>
    withoutRandomSuffix(label).replace(/:\d+$/, ''),
  )
  const named = all.filter(({ current: { name, address, advertise } }) =>
    [name, address, advertise].some((label) => labels.includes(label)),
  )
  const found = named.find(({ current, settings }) => current.name !== settings.name) ?? named[0]
  if (found === undefined) throw new Error('the finding names no member')
  return found
}

function flagValue(member: Member, flag: string): string {
  const arg = member.args.find((one) => one.startsWith(`${flag}=`))
  if (arg === undefined) throw new Error(`${member.settings.name} has no ${flag}`)
  return arg.slice(flag.length + 1)
}

function startWith(member: Member, flags: Readonly<Record<string, string>>): Promise<void> {
  return member.start({ ...member.current, flags: { ...member.current.flags, ...flags } })
}

/** Each restarted member must list its whole cluster before the next one stops. */
async function rollOut(
  { flag, value }: Extract<Action, { kind: 'roll-out' }>,
  groups: readonly Member[][],
): Promise<void> {
  const rollouts = groups.map(async (group, index) => {
    for (const member of group) {
      await member.leave()
      await member.kill()
      await startWith(member, { [flag]: value ?? `cluster-${index + 1}` })
      const deadlineMs = performance.now() + READY_TIMEOUT_MS
      for (
        let listed: string[] = [];
        !group.every(({ current }) => listed.includes(current.address));
      ) {
        if (performance.now() > deadlineMs)
          throw new Error(`rolling out ${flag} cut ${member.settings.name} off from its cluster`)
        await sleep(500)
        listed = await membersListedBy(member)
      }
    }
  })
  // No member may start after the cluster has been torn down.
  await Promise.allSettled(rollouts)
  await Promise.all(rollouts)
}

async function forgetForeign(groups: readonly Member[][]): Promise<void> {
  for (const group of groups) {
    const page = group[0] as Member
    for (const { id } of await ringOf(page))
      if (!group.some(({ settings }) => settings.name === id)) await forget(page, id)
  }
}
