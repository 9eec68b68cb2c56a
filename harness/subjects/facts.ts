/** What swimbench knows about a built-in implementation, beyond what an adapter can say. */
import type { PresetName } from '../../agent/protocol/presets.ts'
import type { Causes } from '../../analysis/metrics/field-causes.ts'
import type { Prepared } from './adapter.ts'

export type Facts = {
  /** The release that `field` measures, if the bare name may mean an installed copy. */
  readonly fieldVersion?: string
  /** The largest cluster that a small machine can run beside the others of `field`. */
  readonly smallMachineNodesMax?: number
  readonly causes?: Causes
  readonly presetCauses?: Partial<Record<PresetName, Causes>>
  /** The format that scripted peers speak, if the decoder does not tell. */
  peerFormat?(build: Pick<Prepared, 'files'>): 'dskit' | 'foca' | 'foca-unframed'
  /** Only its failure detector needs the warm-up, so a comparison without faults leaves that out. */
  readonly warmsUpForDetection?: boolean
  /** It sends no probes besides its gossip, so the gossip interval sets their pace. */
  readonly probesByGossip?: boolean
  /** The probe interval in a comparison, if the usual one is too short for members that have just started. */
  readonly comparedIntervalMs?: number
  /** Its probe interval need not be a whole number of milliseconds. */
  readonly takesFractionalInterval?: boolean
  /** Its member program takes the command `side-call` of `compare --cost`. */
  readonly hasSideCall?: boolean
  /** A member among scripted peers needs much CPU even at rest. */
  readonly isBusyAmongPeers?: boolean
}
