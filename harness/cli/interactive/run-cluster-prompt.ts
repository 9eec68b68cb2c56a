/** Starts a cluster, holds it under a prompt, and ends it. */

import type { ClusterOptions } from '../../cluster/cluster-options.ts'
import { makeKeyFile } from '../../cluster/key-file.ts'
import { virtualHosts } from '../../cluster/place.ts'
import { ProcessCluster } from '../../cluster/process-cluster.ts'
import { reserveDefaultPorts } from '../../machine/ports.ts'
import { VirtualNetwork } from '../../network/virtual-network.ts'
import { ClusterPrompt } from './cluster-prompt.ts'

/** After this the prompt comes anyhow: a cluster that does not meet is worth looking at. */
const MEETING_MS_MAX = 15_000

/** Returns how many commands could not be carried out. */
export async function runClusterPrompt(
  options: Pick<
    ClusterOptions,
    'nodes' | 'basePort' | 'seed' | 'protocol' | 'transport' | 'signal' | 'program'
  >,
): Promise<number> {
  const { stdin: input, stdout: output } = process
  output.write(`Starting ${options.nodes} agents.\n`)
  await using key = await makeKeyFile()
  const agents = { agentsPerProcess: 1, spans: false, environment: {} }
  // Members of other implementations need a host each.
  await using network = options.program && (await VirtualNetwork.open({ seed: options.seed }))
  const place = network && { place: virtualHosts(network, options.basePort || undefined) }
  using ports = await reserveDefaultPorts(network ? 0 : options.basePort)
  const everything = {
    ...options,
    ...agents,
    ...place,
    basePort: ports.basePort,
    keyFile: key.path,
  }
  await using cluster = await ProcessCluster.start(everything, {
    line() {},
    event() {},
    ended() {},
  })
  const haveMet = () => cluster.convergedAtNs !== undefined
  if (!(await cluster.until(haveMet, MEETING_MS_MAX, options.signal))) {
    output.write('The cluster has not converged yet.\n')
  }
  const first = cluster.addresses[0]
  output.write(
    `Agents 0 to ${options.nodes - 1} are running, the first on ${first}.\nType help for a list of commands.\n`,
  )
  if (network === undefined) {
    output.write(
      `To join from another terminal:\n  swimbench agent --bind 127.0.0.1:0 --join ${first} --key-file ${key.path}\n`,
    )
  }
  const prompt = new ClusterPrompt(cluster, { input, output }, options.signal)
  await prompt.run()
  return prompt.failures
}
