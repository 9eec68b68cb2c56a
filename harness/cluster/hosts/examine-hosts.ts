/** Runs the checks of `swimbench doctor` on all hosts in parallel. */
import { type DoctorCheck, doctorCheck } from '../../machine/doctor/doctor-check.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { commonAddresses, findUdpFailures, UDP_ADVICE } from './common-network.ts'
import type { Host } from './host.ts'
import { HostConnector } from './host-connector.ts'
import type { HostsChoice } from './launchers/launcher.ts'
import { openLauncher } from './launchers/open-launcher.ts'

/** Returns the checks by host. For a host that cannot be reached, that is the only check. */
export async function examineHosts(
  choice: HostsChoice,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly DoctorCheck[]>> {
  await using launcher = await openLauncher(choice, signal)
  await using connector = new HostConnector(launcher, signal)
  await using stack = new AsyncDisposableStack()
  const reachedHosts: Host[] = []
  const examine = async (name: string): Promise<readonly DoctorCheck[]> => {
    try {
      const host = stack.use(await connector.connect(name))
      const hostChecks = await host.call('examine')
      reachedHosts.push(host)
      return [
        doctorCheck(
          'clock',
          'ok',
          `offset known to within ${Math.ceil(host.clock.boundNs / 1000)} µs`,
        ),
        ...hostChecks,
      ]
    } catch (error) {
      signal.throwIfAborted()
      return [requiredFailure('reached', error)]
    }
  }
  const examinations = launcher.hosts.map(async (name) => [name, await examine(name)] as const)
  const checks = await Promise.all(examinations)
  const connectivity = await examineConnectivity(reachedHosts)
  return new Map(
    checks.map(([name, hostChecks]) => [name, [...hostChecks, ...(connectivity.get(name) ?? [])]]),
  )
}

/** Checks UDP connectivity between the hosts, which members need in order to form a cluster. */
async function examineConnectivity(
  hosts: readonly Host[],
): Promise<ReadonlyMap<string, DoctorCheck[]>> {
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
    const failures = await findUdpFailures(await Promise.all(ends))
    return new Map(
      failures.map(({ host, problem }) => [
        host.name,
        [requiredFailure(name, new UserError(problem, { suggestion: `${UDP_ADVICE}.` }))],
      ]),
    )
  } catch (error) {
    return new Map(hosts.map((host) => [host.name, [requiredFailure(name, error)]]))
  }
}

function requiredFailure(name: string, error: unknown): DoctorCheck {
  const advice = error instanceof UserError ? (error.suggestion ?? null) : null
  return { ...doctorCheck(name, 'missing', messageOf(error), advice), required: true }
}
