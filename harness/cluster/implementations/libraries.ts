/** The libraries that swimbench builds a member for. */
import type { KnownImplementation } from './implementation.ts'
import { kinship } from './kinship/kinship.ts'
import { memberlist } from './memberlist/memberlist.ts'
import { scalecube } from './scalecube/scalecube.ts'
import { serf } from './serf/serf.ts'

export const LIBRARIES: readonly KnownImplementation[] = [serf, memberlist, kinship, scalecube]
