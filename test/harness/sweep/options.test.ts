import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { methodOptions } from '../../../harness/measurements/options.ts'
import { variationsOf } from '../../../harness/sweep/options.ts'

const swept = (...sweep: string[]) =>
  variationsOf(methodOptions, { sweep }).map(({ settings, given: { sweep: _, ...given } }) => ({
    settings,
    given,
  }))

describe('--sweep', () => {
  test('makes options for each value', () => {
    assert.deepEqual(swept('loss=0, 5%'), [
      { settings: { loss: '0' }, given: { loss: 0 } },
      { settings: { loss: '5%' }, given: { loss: 0.05 } },
    ])
  })

  test('given twice makes every combination', () => {
    const settings = swept('loss=0,5%', '--nodes=8,16').map((one) => Object.values(one.settings))
    assert.deepEqual(settings, [
      ['0', '8'],
      ['0', '16'],
      ['5%', '8'],
      ['5%', '16'],
    ])
  })

  test('omits the flag for `default`, and sets switches', () => {
    assert.deepEqual(
      swept('suspicion=default,4s').map(({ given }) => given),
      [{}, { suspicion: 4000 }],
    )
    assert.deepEqual(
      swept('buddy=yes,no', 'no-lifeguard=no,yes').map(({ given }) => given),
      [
        { buddy: true },
        { buddy: true, noLifeguard: true },
        { buddy: false },
        { buddy: false, noLifeguard: true },
      ],
    )
  })

  test('leaves the options unchanged if nothing is swept', () => {
    assert.deepEqual(swept(), [{ settings: {}, given: {} }])
  })

  test('refuses a flag that is also set directly', () => {
    assert.throws(
      () => variationsOf(methodOptions, { sweep: ['nodes=4,8'], nodes: 4 }),
      /--nodes .*swept/,
    )
  })

  for (const [sweeps, problem] of [
    [['loss'], /FLAG=VALUE/],
    [['loss='], /FLAG=VALUE/],
    [['loss=1%,,2%'], /an empty value/],
    [['loss=1%,1%'], /duplicate/],
    [['loss=1%', 'loss=2%'], /loss .*twice/],
    [['los=1%'], /cannot be swept/],
    [['seed=1,2'], /cannot be swept/],
    [['buddy=maybe'], /takes yes, no and default/],
    [[`nodes=${Array.from({ length: 201 }, (_, n) => n + 2)}`], /more than 200 combinations/],
  ] as const) {
    test(`refuses ${String(sweeps).slice(0, 30)}`, () => {
      assert.throws(() => swept(...sweeps), problem)
    })
  }
})
