/** The agent's protocol in every conformance case, on virtual time. Traffic is not simulated, so only views are judged. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { judgeCase } from '../../analysis/check/judge.ts'
import { limitsOf } from '../../analysis/check/limits.ts'
import { CASE_MEMBERS, CASE_NAMES } from '../../analysis/conformance/guarantees.ts'
import { CASES } from '../../harness/check/cases/registry.ts'
import { caseScenario } from '../../harness/check/trial.ts'
import { readEnvironment } from '../../harness/machine/environment.ts'
import { registerScenario } from '../../harness/run/scenarios/find-scenario.ts'
import { simulateRun } from '../../harness/run/simulation/simulate-run.ts'
import { ownGuarantees } from '../../harness/subjects/own-agent.ts'
import { seedCount } from '../support/seed-count.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const environment = await readEnvironment()

const PRESET_NAMES = ['default', 'resilient'] as const

for (const [preset, name] of PRESET_NAMES.flatMap((one) =>
  CASE_NAMES.map((name) => [one, name] as const),
)) {
  const protocol = PRESETS[preset]
  const guarantees = ownGuarantees(protocol)
  const limits = limitsOf(guarantees, protocol.probeIntervalMs)
  const expected = preset === 'default' && name === 'udp-blocked' ? 'not-guaranteed' : 'passed'
  test(`${preset}, ${name}: ${expected}`, async () => {
    const exemption = guarantees.notGuaranteed?.[name]
    await using base = await temporaryFolder()
    using scenario = registerScenario(caseScenario(CASES[name], limits, exemption))
    const nodes = CASES[name].members ?? CASE_MEMBERS
    const options = shortRun(base.path, {
      scenario: scenario.key,
      isSimulated: true,
      nodes,
      protocol,
    })
    for (let seed = 1; seed <= (preset === 'default' ? seedCount(3) : 1); seed++) {
      const record = await simulateRun({ ...options, seed, name: `seed-${seed}` }, environment)
      const { result, observed } = judgeCase(record, limits, exemption)
      assert.equal(result, expected, `seed ${seed}: ${observed}`)
    }
  })
}
