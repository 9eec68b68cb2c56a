/**
 * How a library declares the program that runs its code on virtual time. The protocol is described in
 * harness/cluster/simulation/library/README.md.
 */
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { Library } from '../building/libraries/library.ts'
import type { Member } from './adapter.ts'

export type LibrarySimulator = {
  /** Builds the simulator, as one executable named after the library. */
  readonly library: Library
  /** The `settings` field of the `describe` and `begin` commands. */
  settings(member: Pick<Member, 'preset' | 'protocol' | 'changed'>): object
  /** Whether the same seed gives the same run. */
  readonly isRepeatable: boolean
  /** How every simulation differs from real processes. Reports list these after the adapter's notes. */
  readonly notes: readonly string[]
  /** An upper estimate of the simulator process's peak memory in an idle cluster. Under load it may double. */
  memoryBytes(nodes: number): number
  /** Approximations and known errors under these faults. Each has a code of its own that starts with `simulated-`. */
  warnings(run: { readonly nodes: number; readonly faults: RunRecord['faults'] }): Finding[]
}
