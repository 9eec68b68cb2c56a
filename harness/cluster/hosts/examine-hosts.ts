/** Finds out what each of many hosts can do, all at the same time. */
import { type Finding, finding } from '../../machine/doctor/finding.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { commonAddresses } from './common-network.ts'
import { deafHosts, UDP_ADVICE } from './deaf-hosts.ts'
import type { Host } from './host.ts'
import type { HostsChoice } from './launchers/launcher.ts'
import { openLauncher } from './launchers/open-launcher.ts'
import { HostReacher } from './reach-host.ts'

/** By host. One that cannot be reached has that as its only finding. */
export async function examineHosts(
  choice: HostsChoice,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly Finding[]>> {
  await using launcher = await openLauncher(choice, signal)
  await using reacher = new HostReacher(launcher, signal)
  await using stack = new AsyncDisposableStack()
  const reached: Host[] = []
  const examine = async (name: string): Promise<readonly Finding[]> => {
    try {
      const host = stack.use(await reacher.reach(name))
      const found = await host.call('examine')
      reached.push(host)
      return [
        finding('clock', 'ok', `offset known to within ${Math.ceil(host.clock.boundNs / 1000)} µs`),
        ...found,
      ]
    } catch (error) {
      signal.throwIfAborted()
      return [needed('reached', error)]
    }
  }
  const all = launcher.hosts.map(async (name) => [name, await examine(name)] as const)
  const findings = await Promise.all(all)
  const between = await examineBetween(reached)
  return new Map(findings.map(([name, found]) => [name, [...found, ...(between.get(name) ?? [])]]))
}

/** Members find each other only where the hosts hear each other. */
async function examineBetween(hosts: readonly Host[]): Promise<ReadonlyMap<string, Finding[]>> {
  const name = 'UDP between hosts'
  try {
    const addresses = commonAddresses(
      new Map(hosts.map((host) => [host.name, host.introduction.addresses])),
    )
    const ends = hosts.map(async (host) => {
      const address = addresses.get(host.name) ?? ''
      const [port = 0] = await host.call('takePorts', address, null, 1)
      return { host, address, port }
    })
    const deaf = await deafHosts(await Promise.all(ends))
    return new Map(
      deaf.map(({ host, problem }) => [
        host.name,
        [needed(name, new UserError(problem, { suggestion: `${UDP_ADVICE}.` }))],
      ]),
    )
  } catch (error) {
    return new Map(hosts.map((host) => [host.name, [needed(name, error)]]))
  }
}

function needed(name: string, error: unknown): Finding {
  const advice = error instanceof UserError ? (error.suggestion ?? null) : null
  return { ...finding(name, 'missing', messageOf(error), advice), required: true }
}
