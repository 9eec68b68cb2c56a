/** The whole table of misconduct. */
import { MODES } from './modes.ts'
import { withQuietFaults } from './quiet-faults.ts'
import { STORED_MODES } from './stored-modes.ts'

export const TABLE = withQuietFaults({ ...MODES, ...STORED_MODES })
