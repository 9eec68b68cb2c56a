/** Opens the subject of a measurement. Every command that starts members gets its program and settings here. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import type { PresetName } from '../../agent/protocol/presets.ts'
import type { Guarantees } from '../../analysis/conformance/guarantees.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { readCommit } from '../machine/commit.ts'
import type { OwnSettings } from './adapter.ts'
import { refuseLeftoverChecks } from './checked-build.ts'
import { type Fingerprint, fingerprintOf } from './fingerprint.ts'
import type {
  Implementation,
  KnownImplementation,
  MemberProgram,
  Setting,
} from './implementation.ts'
import { findImplementation, type SubjectSpec } from './registry.ts'
import { chooseSettings, type SettingsRequest } from './settings.ts'

export type SubjectRequest = SettingsRequest & {
  /** A checkout of the user's project, to open the subject at that commit. Relative paths start there. */
  readonly folder?: string | undefined
  /** Settings by the library's own names, as its simulator has validated them. */
  readonly own?: OwnSettings | undefined
  /** Shows the progress of a build. */
  readonly note?: ((text: string) => void) | undefined
}

export type Subject = {
  readonly implementation: Implementation
  readonly program: MemberProgram & { readonly commit: RunRecord['commit'] }
  /** Null if the subject has no presets. */
  readonly preset: PresetName | null
  readonly protocol: ProtocolConfig
  /** The settings that differ from the subject's defaults. */
  readonly changed: readonly Setting[]
  /** The time that members need to reach their steady state. */
  readonly warmupMs: number
  /** Undefined if the subject declares none. */
  readonly guarantees: Guarantees | undefined
  /** Reads the program's files, so call it only if the result is stored. */
  fingerprint(): Promise<Fingerprint>
}

/** The default is the built-in agent. Settings are checked before anything is built. */
export async function openSubject(
  spec: SubjectSpec = 'swimbench',
  { folder, own, note = () => {}, ...request }: SubjectRequest = {},
): Promise<Subject> {
  // If the folder is a checkout of the built-in library, builds the library from that folder.
  const named: Implementation & Partial<KnownImplementation> = findImplementation(spec, folder)
  const isCheckout = folder !== undefined && named.isIn?.(folder)
  const implementation = (isCheckout && named.at?.(folder)) || named
  const { preset, protocol, changed } = chooseSettings(implementation, request)
  const program = await implementation.open(preset, note, changed, own, request.checked)
  if (folder === undefined) await refuseLeftoverChecks(program)
  const hasCommit = program.isOurs || program.checkout !== undefined
  return {
    implementation,
    program: { ...program, commit: hasCommit ? await readCommit(program.checkout, note) : null },
    preset: implementation.presets.length > 0 ? preset : null,
    protocol,
    changed,
    warmupMs: program.warmupMs ?? 0,
    guarantees: program.guarantees?.(protocol),
    fingerprint: () => fingerprintOf(program),
  }
}
