/** Fuzz targets for the recordings from which profiles of periods are made. */
import assert from 'node:assert/strict'
import { profilesOfJfr, readJfrSamples } from '../../../analysis/profiles/readers/jfr-samples.ts'
import {
  profileOfChanges,
  readStackChanges,
} from '../../../analysis/profiles/readers/py-spy-trace.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { jfrRecording, PY_SPY_TRACE } from '../../support/timed-recordings.ts'
import { target } from '../target.ts'

const PERIODS = [0, 3].map((fromS) => ({ tids: [71, 700], fromS, toS: fromS + 3 }))

export const jfrSamples = target({
  samples: [jfrRecording()],
  read(input) {
    const samples = readJfrSamples(input, { cpuS: 0.01, wallS: 0.1 })
    return samples ? profilesOfJfr([samples], PERIODS) : []
  },
  holds: hasValidWeights,
})

export const pySpyTrace = target({
  samples: [PY_SPY_TRACE],
  isJson: true,
  read: (input) => [
    profileOfChanges(readStackChanges(input.toString(), 0, () => 700) ?? [], PERIODS, 0.1),
  ],
  holds: hasValidWeights,
})

function hasValidWeights(profiles: readonly Profile[]): void {
  for (const { tree } of profiles.flatMap(({ threads }) => threads))
    assert.ok(tree.self.every((weight) => weight >= 0 && Number.isFinite(weight)))
}
