/** Records the remote hosts, and the periods in which one was unreachable. */
import type { Hosts } from '../../cluster/hosts/hosts.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

export function hostsRecorder(run: Run, hosts: Hosts): Recorder {
  return {
    begin: () => hosts.begin(),
    collect: () => recordGaps(run, hosts),
    part: () => ({
      hosts: hosts.recorded(run.addresses, (atNs) => run.measurement.secondsAt(atNs)),
    }),
  }
}

/** Adds each gap to the faults as a partition: a host that we could not reach is assumed cut off from the others too. */
function recordGaps({ addresses: members, faultLog, warnings }: Run, hosts: Hosts): void {
  for (const host of hosts.all) {
    const [onHost = [], onOtherHosts = []] = [true, false].map((isOnHost) =>
      members.filter((member) => (hosts.hostOf(member) === host) === isOnHost),
    )
    for (const { fromNs, toNs } of host.gaps) {
      for (const [from, to] of [
        [onHost, onOtherHosts],
        [onOtherHosts, onHost],
      ] as const) {
        faultLog.add({ kind: 'cut', from, to, amount: null, startedAtNs: fromNs })(toNs)
      }
      const lastedS = (toNs - fromNs) / 1e9
      warnings.push({
        code: 'host-out-of-reach',
        message: `host ${host.name} was unreachable for ${lastedS.toFixed(1)} s; its members count as cut off`,
        advice: null,
      })
    }
  }
}
