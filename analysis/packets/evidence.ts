/** An observation before its time and packet reference are filled in. */
import type { Sighting } from '../readers/packets/packet.ts'
import type { ObservationWithout } from '../records/observation.ts'

export type Evidence = ObservationWithout<'atS' | 'ref'>

/** Receives evidence. It may keep and modify the object, so the caller must not reuse it. */
export type EvidenceSink = (evidence: Evidence, timing: Sighting) => void

/** Every table of members keeps at least this many of the most recently seen members. */
export const MEMBERS_MAX = 8192
