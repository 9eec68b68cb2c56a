import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { configProblems } from '../../../agent/protocol/validate-config.ts'
import { candidatesFor, inOtherWords } from '../../../harness/sweep/simulate-sweep.ts'

const named = (members: number, withinMs: number) =>
  candidatesFor(members, withinMs).map(({ settings }) => Object.values(settings).join(' '))

describe('settings that can be advised', () => {
  test("begin with other programs' profiles, and continue in order of message load", () => {
    const all = candidatesFor(10, 1e9)
    const profiles = all.slice(0, 3).map(({ preset }) => preset)
    assert.deepEqual(profiles, ['wan', 'lan', 'local'])
    const intervals = all.slice(3).map(({ protocol }) => protocol.probeIntervalMs)
    assert.deepEqual(
      intervals,
      intervals.toSorted((one, other) => other - one),
    )
    for (const { protocol } of all) assert.deepEqual(configProblems(protocol), [])
    const different = new Set(all.map(({ protocol }) => JSON.stringify(protocol)))
    assert.equal(different.size, all.length)
  })

  test('include only those that can meet the detection goal at that cluster size', () => {
    assert.equal(named(10, 5500)[0], 'lan')
    // The suspicion timeout grows with the logarithm of the cluster size.
    assert.equal(named(1000, 5500)[0], '500ms 1.5s lan')
    assert.deepEqual(named(1000, 100), [])
  })
})

describe('in the configuration of other programs', () => {
  const [lan, ...others] = candidatesFor(10, 5500)

  test('a profile is given by its name', () => {
    assert.ok(lan)
    assert.deepEqual(lan.protocol, configFrom('lan'))
    assert.deepEqual(inOtherWords(lan), {
      swimbench: ['swimbench run --preset lan'],
      memberlist: ['config := memberlist.DefaultLANConfig()'],
      Serf: ['serf agent -profile=lan'],
    })
  })

  test('other settings are given as differences from the profile', () => {
    const quick = others.find(({ settings }) => settings['probe-interval'] === '500ms')
    assert.ok(quick)
    const turned = [
      'ProbeInterval = 500 * time.Millisecond',
      'ProbeTimeout = 250 * time.Millisecond',
    ]
    assert.deepEqual(inOtherWords(quick), {
      swimbench: [
        'swimbench run --probe-interval 500ms --suspicion 4s --preset lan --confirmations 6',
      ],
      memberlist: [
        'config := memberlist.DefaultLANConfig()',
        ...[...turned, 'SuspicionMult = 8'].map((option) => `config.${option}`),
      ],
      Serf: [
        'config := serf.DefaultConfig()',
        ...[...turned, 'SuspicionMult = 8'].map((option) => `config.MemberlistConfig.${option}`),
      ],
    })
  })
})
