/**
 * Checks that a release with a publicly reported bug fails its case for the right reason, and that the fixed release
 * passes. Needs Go and Cargo. `--redis` adds the pair that needs Redis 7.0 and an installed Valkey 8.1 or later.
 *
 *     node test/benchmarks/conformance/known-bugs.ts [--redis PATH] [--out .] [CASE...]
 */
import { parseArgs } from 'node:util'
import type { Reason } from '../../../analysis/check/result.ts'
import type { CaseName } from '../../../analysis/conformance/guarantees.ts'
import { check } from '../../../harness/library/api.ts'

type Bug = readonly [CaseName, Reason, bad: string, fixed: string]

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { redis: { type: 'string' }, out: { type: 'string', default: '.' } },
})

const bugs: Bug[] = [
  ['interface-down', 'isolation-unnoticed', 'memberlist@v0.2.2', 'memberlist@v0.3.1'],
  ['churn', 'leak', 'memberlist@v0.2.2', 'memberlist@v0.3.1'],
  ['long-partition', 'not-converged', 'foca@0.16.0', 'foca@0.17.0'],
  ['short-partition', 'exited', 'foca@0.17.2', 'foca@0.18.0'],
]
if (values.redis !== undefined)
  bugs.push(['address-reuse', 'not-converged', `valkey@${values.redis}`, 'valkey'])

for (const [name, reason, bad, fixed] of bugs) {
  if (positionals.length > 0 && !positionals.includes(name)) continue
  // foca 0.17.2 panics only with debug assertions. No foca pair comes after it.
  if (reason === 'exited') process.env['CARGO_PROFILE_RELEASE_DEBUG_ASSERTIONS'] = 'true'
  await Promise.all([expectReason(bad, name, reason), expectReason(fixed, name, null)])
}

async function expectReason(
  implementation: string,
  name: CaseName,
  expected: Reason | null,
): Promise<void> {
  const { cases } = await check({ implementation, case: name, attempts: 1, out: values.out })
  for (const { result, reason, observed } of cases) {
    const isExpected = reason === expected && result !== 'not-guaranteed'
    console.log(
      `${isExpected ? 'as expected' : 'UNEXPECTED'}: ${implementation} ${name} ${result}: ${observed}`,
    )
    if (!isExpected) process.exitCode = 1
  }
}
