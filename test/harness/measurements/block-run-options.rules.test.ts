import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  ableToMeasure,
  decisiveOptions,
  refuseParallel,
  storedOptions,
  upgradedOptions,
  withWarmup,
} from '../../../harness/measurements/block-run-options.ts'
import { chitchat } from '../../../harness/subjects/chitchat/chitchat.ts'
import { shortRun } from '../../support/short-run.ts'

const OPTIONS = shortRun('.', { warmupMs: 200 })

test('only a traffic metric selects the virtual switch', () => {
  const network = (metrics?: string[]) => ableToMeasure(OPTIONS, metrics).network
  assert.deepEqual(
    [network(), network(['rtt.p50']), network(['rtt.p50', 'traffic.bytesPerMember'])],
    [undefined, undefined, 'virtual'],
  )
})

test('a default warm-up is raised to what any subject needs, and an explicit one gets a warning', () => {
  const warmup = (isDefaultWarmup: boolean, needsMs: number) => {
    const notes: string[] = []
    const subjects = [undefined, {}, { warmupMs: needsMs }]
    const { warmupMs } = withWarmup({ ...OPTIONS, isDefaultWarmup }, subjects, (text) =>
      notes.push(text),
    )
    return [warmupMs, notes.length]
  }
  assert.deepEqual(
    [warmup(true, 900), warmup(true, 100), warmup(false, 900), warmup(false, 200)],
    [
      [900, 0],
      [200, 0],
      [200, 1],
      [200, 0],
    ],
  )
})

test("chitchat's failure detector is warmed up only for faults", () => {
  const warmupMs = (more: object): number =>
    withWarmup({ ...OPTIONS, isDefaultWarmup: true, ...more }, [chitchat], () => {}).warmupMs
  assert.deepEqual(
    [{}, { scenario: 'crash' }, { weather: { loss: 0.1 } }].map(warmupMs),
    [200, 60_000, 60_000],
  )
})

test('stored options distinguish serial from parallel runs, but not the number of jobs', () => {
  const modes = ([undefined, 1, 2, 'auto'] as const).map(
    (jobs) => decisiveOptions(storedOptions({ ...OPTIONS, jobs }))['jobs'],
  )
  assert.deepEqual(modes, ['serial', 'serial', 'parallel', 'parallel'])
})

test('the crash count of an earlier release becomes a scenario option', () => {
  assert.deepEqual(upgradedOptions({ crashes: 3 }), { scenarioOptions: { crashes: 3 } })
  assert.deepEqual(upgradedOptions({ crashes: null }), {})
})

for (const [options, question, conflict] of [
  [{}, {}, undefined],
  [{ jobs: 1, scenario: 'steady' }, {}, undefined],
  [{}, { metrics: ['detection.all', 'falsePositives.deaths'] }, undefined],
  [{}, { metrics: ['detection.all', 'cpu.perAgent'] }, /cpu\.perAgent/],
  [{ scenario: 'steady' }, { metrics: ['falsePositives.deaths'] }, /steady/],
  [{ hosts: ['one'] }, {}, /--hosts/],
  [{}, { hasLivePage: true }, /--ui/],
  [{}, { isNormalized: true }, /--normalize/],
] as const) {
  test(`--jobs with ${JSON.stringify({ ...options, ...question })} is ${conflict ? 'refused' : 'accepted'}`, async () => {
    const checked = refuseParallel(
      { jobs: 2, scenario: 'crash', ...options } as never,
      question as never,
    )
    if (conflict) await assert.rejects(checked, { exitCode: 2, message: conflict })
    else await assert.doesNotReject(checked)
  })
}
