/**
 * Profiles a frugal member in C, Rust, Go and Java. Each profile must name the planted busy function. The C member gets no flags,
 * and must still yield 1,000 samples.
 */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { findProgram } from '../../harness/machine/command.ts'
import { cli } from '../support/cli.ts'
import {
  assertPlantedIsFound,
  buildProfiled,
  PROFILED_MEMBERS,
} from '../support/profiled-members.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { SHORT_CAPTURE } from './main-job.ts'
// It puts the toolchains that run.sh has installed on the PATH.
import './subjects.ts'

describe('the planted function is found in', { concurrency: 2 }, () => {
  for (const [language, member] of Object.entries(PROFILED_MEMBERS)) {
    const [compiler] = member.build
    const skip = findProgram(compiler) === undefined && `${compiler} is not installed`
    test(language, { skip }, async () => {
      await using folder = await temporaryFolder()
      const command = await buildProfiled(member, folder.path)
      const flags = [...(language === 'c' ? [] : SHORT_CAPTURE), '--out', folder.path]
      const { code, stdout, stderr } = await cli(['flamegraph', command, ...flags])
      assert.equal(code, 0, stderr)
      const { profile, warnings } = await assertPlantedIsFound(member, folder.path, stdout)
      const samples = profile.views[0]?.samples ?? 0
      if (language === 'c') assert.ok(samples >= 1000, `only ${samples} samples`)
      assert.deepEqual(
        warnings.filter(({ code }) => code === 'stacks-cut'),
        [],
      )
    })
  }
})
