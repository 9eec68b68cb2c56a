/** The libraries that swimbench builds a member for. */
import { chitchat } from './chitchat/chitchat.ts'
import { dskit } from './dskit/dskit.ts'
import { foca } from './foca/foca.ts'
import type { KnownImplementation } from './implementation.ts'
import { kinship } from './kinship/kinship.ts'
import { memberlist } from './memberlist/memberlist.ts'
import { scalecube } from './scalecube/scalecube.ts'
import { serf } from './serf/serf.ts'

export const LIBRARIES: readonly KnownImplementation[] = [
  serf,
  memberlist,
  foca,
  chitchat,
  kinship,
  scalecube,
  dskit,
]
