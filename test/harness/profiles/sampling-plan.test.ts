import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  CpuMeter,
  chooseFrequency,
  chooseNodes,
  chooseWallFrequency,
  fewSamplesWarning,
  jitWarning,
  loadAdvice,
} from '../../../harness/profiles/sampling-plan.ts'

const demand = (cores: number, frequencyHzMax = 100_000) => ({
  cores,
  durationS: 10,
  frequencyHzMax,
})

test('the frequency rises as CPU use falls, up to the limit of the profiler', () => {
  assert.deepEqual(
    [1, 0.1, 0.02, 0.012, 0.001, 0].map((cores) => chooseFrequency(demand(cores))),
    [997, 4999, 19_997, 19_997, 49_999, 49_999],
  )
  assert.equal(chooseFrequency(demand(0, 9973)), 9973)
})

test('a wall-clock profile gets the lowest frequency that is enough, and a long one a limited number of samples', () => {
  assert.deepEqual(
    [1, 0.12, 0.03, 0.002].map((cores) => chooseWallFrequency(demand(cores))),
    [997, 997, 4999, 49_999],
  )
  assert.equal(chooseWallFrequency({ ...demand(0), durationS: 100 }), 4999)
  assert.equal(chooseWallFrequency({ ...demand(0), durationS: 600 }), 997)
})

test('members are added only when the frequency is not enough', () => {
  assert.deepEqual(
    [0.5, 0.016, 0.004, 0].map((cores) => chooseNodes(demand(cores), 4, 32)),
    [4, 4, 16, 32],
  )
  assert.equal(chooseNodes(demand(0), 40, 32), 40)
})

test('too few samples come with a duration that would be enough', () => {
  assert.equal(fewSamplesWarning(1000, 10, 'load'), undefined)
  assert.match(fewSamplesWarning(100, 10, 'load')?.advice ?? '', /--duration 120s/)
  // No permitted duration would be enough.
  for (const samples of [0, 1]) assert.equal(fewSamplesWarning(samples, 10, 'load')?.advice, 'load')
})

test('an idle process gets the command that starts a busy cluster of its program', () => {
  const subjectFor = (command: string) => loadAdvice(command.split(' ')).split('flamegraph ')[1]
  assert.equal(subjectFor('node /srv/agent/main.js --bind :9000'), 'swimbench')
  assert.equal(subjectFor('/usr/bin/serf agent'), 'serf')
  assert.equal(subjectFor('valkey-server *:7000'), 'valkey')
  assert.equal(subjectFor('./mine'), undefined)
})

test('a JIT compiler is reported from a tenth of the time', () => {
  assert.deepEqual(
    [0.09, 0.1].map((share) => jitWarning(share, true)?.code),
    [undefined, 'jit-compiling'],
  )
})

test('CPU use is unknown for an exited process, so the capture does not wait for its samples', () => {
  const meter = new CpuMeter([2 ** 30])
  assert.deepEqual([meter.cores, meter.hasEnough(997)], [undefined, true])
})
