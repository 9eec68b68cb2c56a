/** Tests the advice: plants a configuration fault, applies the fix that `explain` prints, and waits for recovery. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { explainInputs } from '../../../harness/explain/explain-inputs.ts'
import { printTable } from '../rtt/targets.ts'
import { applyFix } from './apply-fix.ts'
import { type Cluster, collect, logPaths } from './collect.ts'
import { FAULTS, type FaultName } from './faults.ts'
import { membersListedBy, ringOf } from './inspect.ts'
import type { Member } from './member.ts'
import { type Plan, type PlannedFault, planSingle } from './plan.ts'
import type { ProductName } from './products.ts'

export type Trial = {
  readonly id: string
  readonly outcome:
    | 'recovered'
    | 'not recovered'
    | 'not applicable'
    | 'not diagnosed'
    | 'not broken'
  readonly detail: string
}

const COMMON = ['wrong-address', 'bad-seed', 'port-in-use'] as const
const NETWORK = ['udp-blocked', 'tcp-blocked', 'mtu'] as const
const PLANTED: Readonly<Record<ProductName, readonly FaultName[]>> = {
  serf: [...NETWORK, ...COMMON, 'wrong-key', 'duplicate-name'],
  consul: [...NETWORK, ...COMMON, 'wrong-key', 'duplicate-name', 'foreign-cluster'],
  'prometheus-alertmanager': [...NETWORK, ...COMMON],
  alertmanager: [...NETWORK, ...COMMON, 'duplicate-name', 'foreign-cluster'],
  dskit: ['port-blocked', 'mtu', ...COMMON, 'foreign-cluster', 'stale-ring-entry', 'merge'],
}
/** Alertmanager syncs as often as the others, so that a quiet period includes a state sync of each member. */
const FREQUENT_SYNCS = { '--cluster.pushpull-interval': '30s' }
const FLAGS: Readonly<Partial<Record<ProductName, Record<string, string>>>> = {
  consul: { '-http-port': '8500' },
  'prometheus-alertmanager': FREQUENT_SYNCS,
  alertmanager: FREQUENT_SYNCS,
}

/** A merge shows at once, and takes longest to undo. */
const FAULT_MS = { merge: 45_000, other: 90_000 }
/** One state sync interval and its timeout. */
const QUIET_MS = 40_000
/** For the fault and the recovery together. */
const TRIAL_MS = 240_000
const POLL_MS = 3000
/** Warnings and errors of the gossip layer or the ring, and memberlist's lines for a missed ack. */
const FAILURE =
  /\[(?:WARN|ERR|ERROR)\] .*(?:memberlist|serf)\b|level=(?:warn|error)|Failed (?:UDP )?ping|Suspect \S+ has failed/i

export function planAdviceRuns(seed: number): Plan[] {
  const plans = (Object.keys(PLANTED) as ProductName[]).flatMap((product) =>
    PLANTED[product].map((fault) => ({
      ...planSingle(seed, product, fault, 4),
      durationMs: FAULT_MS[fault === 'merge' ? 'merge' : 'other'],
      toleratesStalls: true,
      flags: FLAGS[product] ?? {},
    })),
  )
  // The longest runs start first.
  return plans.sort((one, other) => other.size - one.size)
}

/** Keeps the logs that `explain` read, and its answer, in `folder`/before. A control applies no fix. */
export async function tryAdvice(plan: Plan, folder: string, isControl: boolean): Promise<Trial> {
  let result: Omit<Trial, 'id'> | undefined
  await collect(plan, folder, async (cluster) => {
    result = await repair(plan, cluster, folder, isControl)
  })
  return { id: plan.id, ...(result as Omit<Trial, 'id'>) }
}

async function repair(
  plan: Plan,
  cluster: Cluster,
  folder: string,
  isControl: boolean,
): Promise<Omit<Trial, 'id'>> {
  const fault = plan.faults[0] as PlannedFault
  const groups = intendedClusters(plan, cluster.members)
  const findProblem = async (): Promise<string | undefined> =>
    (await recentFailure(groups.flat())) ?? (await wrongView(groups))
  const before = await findProblem()
  if (before === undefined) return { outcome: 'not broken', detail: 'healthy before the fix' }

  const kept = join(folder, 'before')
  await mkdir(kept)
  const logs = logPaths(kept, plan.size)
  for (const [index, log] of logs.entries())
    await writeFile(log, await (cluster.members[index] as Member).log())
  const answer = await explainInputs(logs, { keys: [] })
  await writeFile(join(kept, 'explain.json'), JSON.stringify(answer, null, 2))
  // An operator acts on the first incident.
  const problem = answer.findings[answer.incidents[0]?.findings[0] ?? 0]
  if (problem === undefined) return { outcome: 'not diagnosed', detail: answer.status }
  const isRight = FAULTS[fault.name].causes.includes(problem.cause)
  const diagnosed = `${isRight ? '' : 'diagnosed as '}${problem.cause}`

  const steps: string[] = []
  try {
    if (!isControl) await applyFix(problem, { ...cluster, groups, steps })
  } catch (error) {
    return {
      outcome: 'not applicable',
      detail: `${diagnosed}: ${(error as Error).message.split('\n')[0]}`,
    }
  }
  const applied = `${diagnosed}: ${steps.join(', ')}; before: ${before}`
  const deadlineMs = performance.now() + TRIAL_MS - (plan.durationMs ?? 0)
  for (await sleep(QUIET_MS); ; await sleep(POLL_MS)) {
    const problem = await findProblem()
    if (problem === undefined) return { outcome: 'recovered', detail: applied }
    if (performance.now() > deadlineMs)
      return { outcome: 'not recovered', detail: `${applied}; after: ${problem}` }
  }
}

/** The members that should run, by the cluster that they belong to. */
function intendedClusters({ faults, size, spares = 0 }: Plan, all: readonly Member[]): Member[][] {
  const { name, victim } = faults[0] as PlannedFault
  const isGone = name === 'merge' || name === 'stale-ring-entry'
  const members = all.filter((_, index) => !isGone || index + 1 !== victim)
  return name === 'merge'
    ? [members.slice(0, size - spares), members.slice(size - spares)]
    : [members]
}

/** Each member must list exactly its own cluster, at the real addresses, and so must its ring. */
async function wrongView(groups: readonly Member[][]): Promise<string | undefined> {
  for (const group of groups) {
    const addresses = group.map(({ current }) => current.address).sort()
    const names = group.map(({ settings }) => settings.name).sort()
    for (const member of group) {
      const listed = await membersListedBy(member)
      if (`${listed}` !== `${addresses}`) return `${member.settings.name} lists [${listed}]`
      if (member.product !== 'dskit') continue
      const ring = (await ringOf(member)).map(({ id, isHealthy }) =>
        isHealthy ? id : `${id} (unhealthy)`,
      )
      if (`${ring.sort()}` !== `${names}`) return `the ring of ${member.settings.name} is [${ring}]`
    }
  }
  return undefined
}

/** A failure that a member logged within the quiet period. */
async function recentFailure(members: readonly Member[]): Promise<string | undefined> {
  const logs = await Promise.all(members.map((member) => member.log()))
  return logs
    .flatMap((log) => log.split('\n').findLast((line) => FAILURE.test(line)) ?? [])
    .find((line) => Date.now() - loggedAtMs(line) < QUIET_MS)
    ?.trim()
}

/** Serf prints local time without a zone. */
function loggedAtMs(line: string): number {
  const [time = ''] = /\d{4}[/-]\d\d[/-]\d\d[ T][\d:.]+(?:Z|[+-][\d:]+)?/.exec(line) ?? []
  return Date.parse(time)
}

export function printTrials(plans: readonly Plan[], trials: readonly Trial[]): void {
  const products = [...new Set(plans.map(({ product }) => product))]
  const byFault = Map.groupBy(plans, ({ faults }) => faults[0]?.name ?? '')
  const outcomeOf = (plan: Plan | undefined): string =>
    plan === undefined ? '' : (trials.find(({ id }) => id === plan.id)?.outcome ?? 'discarded')
  printTable(
    ['planted fault', ...products].map((header) => ({ header, align: 'left' })),
    [...byFault].map(([fault, own]) => [
      fault,
      ...products.map((product) => outcomeOf(own.find((plan) => plan.product === product))),
    ]),
  )
}
