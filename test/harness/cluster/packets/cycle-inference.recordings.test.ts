import { join } from 'node:path'
import { test } from 'node:test'
import { assertTrueRtt, recordingsIn } from '../../../support/replayed-capture.ts'

/** The slow suite replays the others. */
const QUICK = /^(democracy|foca|memberlist)/

for (const recording of recordingsIn(join(import.meta.dirname, '../../../fixtures/traffic')))
  if (QUICK.test(recording.name))
    test(`the RTT of ${recording.name} is true`, () => assertTrueRtt(recording))
