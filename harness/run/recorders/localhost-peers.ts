/**
 * Has a quoted command start again on a loopback if its members listen on every address, but take their peers for 127.0.0.1.
 * With a host each, they then send only to themselves, or fall silent after the join, because all seem to have one address.
 */
import { sum } from 'simple-statistics'
import { readNetworkEvidence } from '../../cluster/formation.ts'
import { diagnoseNetwork } from '../../cluster/members/network-diagnosis.ts'
import { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import { waitFor } from '../../machine/wait.ts'
import type { ObservedNetwork } from '../../network/observed-network.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

/** Some programs probe only every ten seconds. */
const SILENCE_MS = 11_000
const FELL_SILENT =
  'The members fell silent after they had joined, as they do if each calls itself 127.0.0.1'

/** Undefined in an experiment, whose sides must stay alike. */
export function localhostPeersRecorder(run: Run, silenceMs = SILENCE_MS): Recorder | undefined {
  const { options, scenario, monitor } = run.plan
  const { program } = options
  const { observed } = program
  if (monitor || scenario.world !== 'virtual-network' || !observed?.mayAssumeLocalhost)
    return undefined
  const watchSilence = async (network: ObservedNetwork): Promise<void> => {
    const ended = AbortSignal.any([run.stop, run.scenarioEnded.signal])
    const before = await packetsSent(network)
    await waitFor(silenceMs, ended)
    if (ended.aborted || (await packetsSent(network)) > before) return
    observed.moveToLoopback(FELL_SILENT)
  }
  return {
    async warmUp({ cluster, network, formation }) {
      if (formation?.kind !== 'partial' || !(cluster instanceof ProcessCluster)) return
      const problem = diagnoseNetwork(await readNetworkEvidence(cluster, { program, network }))
      if (problem?.kind === 'dials-localhost') observed.moveToLoopback(problem.cause)
    },
    begin({ network, formation }) {
      // The run itself reports a failed network.
      if (network && formation?.kind === 'unobserved') watchSilence(network).catch(() => {})
    },
  }
}

async function packetsSent(network: ObservedNetwork): Promise<number> {
  return sum((await network.traffic()).map(({ udp, tcp }) => udp.packets + tcp.packets))
}
