/** The settings that an implementation gets for options named as flags, with durations in milliseconds. */

import { valuesOf } from '../../harness/cli/flags/option-flags.ts'
import { protocolOptions, settingsRequest } from '../../harness/run/options/protocol.ts'
import type { Implementation } from '../../harness/subjects/implementation.ts'
import { swimbench } from '../../harness/subjects/own-agent.ts'
import { chooseSettings } from '../../harness/subjects/settings.ts'

export function protocolFrom(
  flags: Record<string, unknown>,
  implementation: Implementation = swimbench,
) {
  const request = settingsRequest(valuesOf(protocolOptions, flags))
  const { preset, protocol } = chooseSettings(implementation, request)
  return { preset, protocol }
}
