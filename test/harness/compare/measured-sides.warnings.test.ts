import assert from 'node:assert/strict'
import { test } from 'node:test'
import { measuredSides } from '../../../harness/compare/measured-sides.ts'
import { sampleRun } from '../../support/sample-run.ts'

const { record: RUN } = sampleRun({ agents: 2, durationS: 2 })
const revision = (name: string) => ({ name, commit: null, checkout: name, subject: `${name}!` })
const measured = (changes: object) =>
  measuredSides({
    id: 'id',
    folder: '',
    seed: 1,
    planned: 1,
    blocks: [],
    base: revision('a'),
    candidate: revision('b'),
    invalidRuns: { cpuShortage: 0, notConverged: 0 },
    ...changes,
  } as never)

test('only warm-up failures that are conflicts get the duet warning', () => {
  const failure = { name: 'convergence', detail: 'why' }
  const codes = [
    { failure, isConflict: true },
    { failure },
    { failure: null, isConflict: true },
  ].map((run) => measured({ warmUps: [{ side: 'base', ...run }] }).warnings.map(({ code }) => code))
  assert.deepEqual(codes, [['duet-failed'], [], []])
})

test('a change of transport is stated only if both sides report one', () => {
  const run = (transport: string | null) => ({
    ...RUN,
    implementation: { ...RUN.implementation, transport },
  })
  const stated = (base: string | null, candidate: string | null) =>
    measured({
      blocks: [{ block: 1, problems: [], base: run(base), candidate: run(candidate) }],
    }).facts.some((fact) => fact.startsWith('transport'))
  assert.deepEqual(
    [stated('a', 'b'), stated('a', 'a'), stated(null, 'b'), stated('a', null)],
    [true, false, false, false],
  )
})

test('measured sides carry their failures, and one program on both is a flaw unless it is an A/A test', () => {
  const ran = (code: string) => ({
    code,
    files: [{ path: 'member', digest: '1', origin: 'prebuilt' }],
  })
  const more = {
    executed: { base: ran('a'), candidate: ran('b') },
    failures: { base: { failed: 1 }, candidate: { failed: 2 } },
  }
  const [commits, self] = [measured(more), measured({ ...more, candidate: revision('a') })]
  assert.deepEqual(
    [commits.findings?.map(({ code }) => code), self.findings, commits.failures],
    [['shared-file'], [], more.failures],
  )
})
