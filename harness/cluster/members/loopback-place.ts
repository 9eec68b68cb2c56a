/** Places the members of any program on one loopback interface, with a port each. */
import { portOf } from '../../../analysis/readers/packets/address.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { claimPort } from '../../machine/port-claims.ts'
import { DEFAULT_BASE_PORT, reserveDefaultPorts, takePorts } from '../../machine/ports.ts'
import { LOCALHOST } from '../../network/lan.ts'
import type { LoopbackNetwork } from '../../network/loopback-network.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { type StartProgram, startHere } from './member-process.ts'
import { loopback, type Place } from './place.ts'

type Request = {
  readonly program: Pick<MemberProgram, 'name' | 'ports'>
  readonly basePort?: number | undefined
  /** The distance between the ports that we choose. Default: 1. */
  readonly step?: number
  /** The host of a member that has one of its own, such as 127.0.0.2. */
  readonly hosts?: ((index: number) => string | undefined) | undefined
}

const PORT_MAX = 65_535

/** `network` is undefined where packets cannot be captured. The ports stay claimed until `resources` is disposed of. */
export async function loopbackPlace(
  request: Request,
  network: LoopbackNetwork | undefined,
  resources: AsyncDisposableStack,
): Promise<Place> {
  const { program, basePort, step = 1, hosts } = request
  const isPrivate = network?.host !== undefined
  const isFixed = isPrivate || program.ports !== undefined || Boolean(basePort)
  const free = loopback(isFixed ? 0 : resources.use(await reserveDefaultPorts(basePort)).basePort)
  // A member may join after the contents of `resources` have been moved to the cluster.
  const claims = resources.use(new DisposableStack())
  const addresses: string[] = []
  const takeFixed = async (count: number): Promise<string[]> => {
    const first = addresses.length
    const ports = Array.from({ length: count }, (_, at) => fixedPort(request, first + at))
    addresses.push(...ports.map((port, at) => `${hosts?.(first + at) ?? LOCALHOST}:${port}`))
    const repeated = addresses.find((address, at) => addresses.indexOf(address) !== at)
    if (repeated !== undefined)
      refuse(
        `two members of ${program.name} would have port ${portOf(repeated)}`,
        "Make the adapter's ports differ for each index.",
      )
    for (const port of isPrivate ? [] : new Set(ports)) claims.use(await holdPort(port, request))
    return addresses.slice(first, first + count)
  }
  return {
    ...free,
    async take(count) {
      const takeFree = async () =>
        (await free.take(count * step)).filter((_, at) => at % step === 0)
      const taken = await (isFixed ? takeFixed(count) : takeFree())
      await Promise.all(taken.map((address) => network?.addMember(address)))
      return taken
    },
    ...(program.ports && { indexOf: (address: string) => addresses.indexOf(address) }),
    ...(network && {
      at: (address: string) => startOn(network, address),
      reach: (port: number) => network.forward(port),
      traffic: () => network.traffic(),
    }),
  }
}

function fixedPort({ program, basePort, step = 1 }: Request, index: number): number {
  const port =
    basePort || !program.ports
      ? (basePort || DEFAULT_BASE_PORT) + step * index
      : program.ports(index)
  if (port === undefined)
    refuse(
      `the adapter of ${program.name} has ports for ${index} members, and one more is needed`,
      'Add ports to the adapter, or use fewer --nodes and a scenario in which no member joins.',
    )
  if (port > PORT_MAX)
    refuse(`port ${port} does not exist; the highest is ${PORT_MAX}`, 'Use a lower --base-port.')
  return port
}

/** The claim covers the time before a member binds its port, and while it is dead: its peers still send there. */
async function holdPort(port: number, { program, basePort }: Request): Promise<Disposable> {
  const suggestion = basePort
    ? 'Use --base-port 0 for free ports, or wait until that port is free.'
    : `The ports of ${program.name} are fixed, so only one of its clusters can run on this machine's loopback. Wait until that port is free.`
  using claims = new DisposableStack()
  if (claims.use(await claimPort(port)) === undefined)
    throw new UserError(`port ${port} is in use by another cluster of swimbench`, { suggestion })
  await takePorts(LOCALHOST, port, 1).catch((error: UserError) => {
    throw new UserError(error.message, { suggestion, cause: error })
  })
  return claims.move()
}

/** The first program that is started is the member. Later ones are its adapter's commands, which are no part of it. */
function startOn(network: LoopbackNetwork, address: string): StartProgram {
  let isMember = true
  return async ({ file, args, ...place }, environment) => {
    const command = network.host?.enter(file, args) ?? { file, args }
    if (!isMember) await network.expectCommands()
    const started = await startHere({ ...place, ...command }, environment)
    if (isMember) network.follow(address, started.pid)
    isMember = false
    return started
  }
}
