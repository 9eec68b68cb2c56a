/**
 * Profiles a frugal member in C, Rust, Go and Java with no flags. Each profile must have 1,000 samples and name the
 * planted busy function. A language without its compiler is skipped; running nothing fails.
 */
import assert from 'node:assert/strict'
import { inParallel } from '../../harness/cluster/processes/in-parallel.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { messageOf } from '../../harness/machine/errors.ts'
import { cli } from '../support/cli.ts'
import {
  assertPlantedIsFound,
  buildProfiled,
  PROFILED_MEMBERS,
} from '../support/profiled-members.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

/** Their members are frugal, so the profiles mostly wait. */
const PROFILES_AT_ONCE = 4

const wanted = process.argv.slice(2)
const counts = { passed: 0, failed: 0, skipped: 0 }

await inParallel(Object.entries(PROFILED_MEMBERS), PROFILES_AT_ONCE, async ([language, member]) => {
  if (wanted.length > 0 && !wanted.includes(language)) return
  if (findProgram(member.build[0]) === undefined) {
    console.log(`skipped ${language}: ${member.build[0]} is not installed`)
    counts.skipped += 1
    return
  }
  await using folder = await temporaryFolder()
  try {
    const command = await buildProfiled(member, folder.path)
    const { code, stdout, stderr } = await cli(['flamegraph', command, '--out', folder.path])
    assert.equal(code, 0, stderr)
    const { profile, tool, warnings } = await assertPlantedIsFound(member, folder.path, stdout)
    const samples = profile.views[0]?.samples ?? 0
    assert.ok(samples >= 1000, `only ${samples} samples`)
    assert.deepEqual(
      warnings.filter(({ code }) => code === 'stacks-cut'),
      [],
    )
    console.log(
      `ok ${language}: ${samples} samples, ${profile.members} members, ${tool.name} at ${profile.frequencyHz} Hz`,
    )
    counts.passed += 1
  } catch (error) {
    console.log(`FAILED ${language}: ${messageOf(error).slice(0, 4000)}`)
    counts.failed += 1
  }
})

console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`)
process.exitCode = counts.failed === 0 && counts.passed > 0 ? 0 : 1
