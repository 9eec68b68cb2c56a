/** Chooses the cluster in which two builds are counted, and the settings that they run with. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { Cost } from '../../analysis/records/cost.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import type { FormatName } from '../peers/formats/registry.ts'
import { peerFormatOf } from '../peers/peer-options.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { USUAL_PEERS } from './peer-work.ts'

export type CostCluster = {
  /** The wire format of the scripted peers. Undefined among real copies. */
  readonly format: FormatName | undefined
  readonly members: number
}

/** `--peers` and `--nodes`, if the user set them. */
export type CostSize = { readonly peers?: number | undefined; readonly nodes?: number | undefined }

const COPIES = { usual: 16, min: 4, max: 64 }
const PEERS_MIN = 20
/** The peers start all state syncs. One that a member started itself would fall into a different phase in each run. */
export const NO_OWN_SYNCS: Partial<ProtocolConfig> = { antiEntropyMs: 3_600_000 }

/** Call it before the builds. */
export function refuseCostSize({ peers, nodes }: CostSize): void {
  if (peers !== undefined && nodes !== undefined) {
    refuse(
      '--cost takes either --peers or --nodes',
      '--peers counts one member among scripted peers, and --nodes among real copies of itself.',
    )
  }
  if (peers !== undefined && peers < PEERS_MIN)
    refuse(`--cost needs at least ${PEERS_MIN} --peers`, 'Use --nodes for a small cluster.')
  if (nodes !== undefined && (nodes < COPIES.min || nodes > COPIES.max)) {
    const remedy = 'Use --peers for a large cluster.'
    refuse(`--cost needs ${COPIES.min} to ${COPIES.max} --nodes`, remedy)
  }
}

/** Without programs, it is a cluster of real copies. */
export function costCluster(
  programs: readonly MemberProgram[],
  { peers, nodes }: CostSize,
): CostCluster {
  const formats = programs.map((one) => (peers === undefined ? formatOf(one) : peerFormatOf(one)))
  const [format] = formats
  if (nodes !== undefined && programs.some(({ isOurs }) => isOurs))
    refuse(
      '--cost counts the swimbench agent among scripted peers',
      'Use --peers instead of --nodes.',
    )
  if (nodes !== undefined || format === undefined || formats.includes(undefined))
    return { format: undefined, members: nodes ?? COPIES.usual }
  // Two different libraries get the same work, which is the smaller one's.
  const heaviest = formats.find((one) => one === 'dskit') ?? format
  return { format: heaviest, members: peers ?? USUAL_PEERS[heaviest] }
}

export function amongOf({ format }: CostCluster): Cost['among'] {
  return format === undefined ? 'copies' : 'peers'
}

function formatOf(program: MemberProgram): FormatName | undefined {
  try {
    return peerFormatOf(program)
  } catch (error) {
    if (error instanceof UserError) return undefined
    throw error
  }
}
