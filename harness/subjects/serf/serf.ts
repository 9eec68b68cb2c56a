/** HashiCorp's Serf. A bare `serf` prefers an installed agent; `serf@…` is always the library in a member of ours. */

import { libraryAdapter } from '../../building/libraries/library-adapter.ts'
import { findProgram } from '../../machine/command.ts'
import { type BuiltInAdapter, builtIn } from '../from-adapter.ts'
import type { KnownImplementation } from '../implementation.ts'
import { GO_MEMBER, JOIN_NOTE, RETRANSMIT_STEP } from '../memberlist/go-member.ts'
import { serfAgent } from './agent.ts'
import { SERF_FEATURES } from './features.ts'
import { serfGuarantees, USER_EVENTS } from './guarantees.ts'
import { library } from './library.ts'

const serfLibrary: BuiltInAdapter = {
  ...GO_MEMBER,
  ...libraryAdapter(library),
  command(member) {
    const data = member.features === undefined ? [] : ['--data', member.dataDir]
    return GO_MEMBER.command({ ...member, program: [...member.program, ...data] })
  },
  features: SERF_FEATURES,
  // In the order of `calls` in exercise.go.
  callNames: ['UserEvent', 'Query', 'SetTags', 'KeyManager', 'Members', 'Join', 'RemoveFailedNode'],
  stopsItself: /Serf shut itself down/,
  // Leave waits up to 5 s for each of two broadcasts, and then 1 s.
  defaults: { leaveMs: 11_000 },
  notes: [
    'Runs the Serf library with its default configuration: no event coalescing, snapshot or RPC server.',
    JOIN_NOTE,
  ],
  updates: USER_EVENTS,
  guarantees: serfGuarantees,
}

export const serf: KnownImplementation = {
  ...builtIn(findProgram('serf') === undefined ? serfLibrary : serfAgent),
  facts: {
    takesFractionalInterval: true,
    fieldVersion: library.pinned,
    causes: { lossDeaths: RETRANSMIT_STEP },
  },
  at: (versionOrPath) => builtIn(serfLibrary, versionOrPath),
}
