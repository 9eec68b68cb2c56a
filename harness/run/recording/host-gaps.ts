/** Records the periods in which a remote host was unreachable. */
import type { Warning } from '../../../analysis/records/run-record.ts'
import type { Hosts } from '../../cluster/hosts/hosts.ts'
import type { FaultLog } from './fault-log.ts'

/** Adds each gap to `faults` as a partition: a host that we could not reach is assumed cut off from the others too. */
export function recordHostGaps(
  hosts: Hosts,
  members: readonly string[],
  faults: FaultLog,
): Warning[] {
  const warnings: Warning[] = []
  for (const host of hosts.all) {
    const [onHost = [], onOtherHosts = []] = [true, false].map((isOnHost) =>
      members.filter((member) => (hosts.hostOf(member) === host) === isOnHost),
    )
    for (const { fromNs, toNs } of host.gaps) {
      for (const [from, to] of [
        [onHost, onOtherHosts],
        [onOtherHosts, onHost],
      ] as const) {
        faults.add({ kind: 'cut', from, to, amount: null, startedAtNs: fromNs })(toNs)
      }
      const lastedS = (toNs - fromNs) / 1e9
      warnings.push({
        code: 'host-out-of-reach',
        message: `host ${host.name} was unreachable for ${lastedS.toFixed(1)} s; its members count as cut off`,
        advice: null,
      })
    }
  }
  return warnings
}
