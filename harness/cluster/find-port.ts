/** Finds the port of a program that is not told one, by starting a member and reading its sockets. */
import { UserError } from '../machine/errors.ts'
import { waitFor } from '../machine/wait.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { type MemberSockets, readMemberSockets } from './members/member-sockets.ts'
import type { ProcessCluster } from './processes/process-cluster.ts'

const START_MS = 30_000
const POLL_MS = 100
/** A member may open a port for its API before that for gossip. */
const FURTHER_PORTS_MS = 1000

/** The program with members that are ready as soon as they start, because an empty line precedes their output. */
export function readyAtOnce(program: MemberProgram): MemberProgram {
  const { adapted } = program
  if (adapted === undefined) return program
  return {
    ...program,
    port: undefined,
    observed: undefined,
    adapted: { ...adapted, adapter: { ...adapted.adapter, ready: /^/, patterns: {} } },
    start(member) {
      const { file, args, ...place } = program.start(member)
      return { ...place, file: '/bin/sh', args: ['-c', 'echo; exec "$@"', 'sh', file, ...args] }
    },
  }
}

/** Undefined if the cluster's only member exits. The cluster that needs the port then reports why. */
export async function findPort(
  cluster: ProcessCluster,
  signal: AbortSignal,
): Promise<number | undefined> {
  const readPort = async (): Promise<number | undefined> =>
    gossipPort((await readMemberSockets(cluster.slots))[0]?.listening ?? [])
  for (let leftMs = START_MS; leftMs > 0; leftMs -= POLL_MS) {
    await waitFor(POLL_MS, signal)
    signal.throwIfAborted()
    if (cluster.brokenBy !== undefined) return undefined
    if ((await readPort()) === undefined) continue
    await waitFor(FURTHER_PORTS_MS, signal)
    return await readPort()
  }
  throw new UserError(`the first member opened no port below 32768 within ${START_MS / 1000} s`, {
    suggestion: 'Pass it {address} or {port}, or give its fixed port as port in an adapter.',
  })
}

/** The lowest UDP port, or else the lowest TCP port. It only names the members: all their ports are reachable and captured. */
function gossipPort(listening: MemberSockets['listening']): number | undefined {
  const ascending = listening.toSorted((a, b) => a.port - b.port)
  return (ascending.find(({ protocol }) => protocol === 'udp') ?? ascending[0])?.port
}
