import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { SWEPT_IN_SIMULATIONS as FLAGS } from '../../../../harness/cli/flags/simulate-flags.ts'
import { variationsOf } from '../../../../harness/cli/flags/sweep-flag.ts'

const swept = (...sweeps: string[]) => variationsOf(sweeps, FLAGS)

describe('--sweep', () => {
  test('makes a command line for each value', () => {
    assert.deepEqual(swept('loss=0, 5%'), [
      { settings: { loss: '0' }, args: ['--loss', '0'] },
      { settings: { loss: '5%' }, args: ['--loss', '5%'] },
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

  test('leaves a flag out for `default`, and turns switches', () => {
    assert.deepEqual(
      swept('suspicion=default,4s').map(({ args }) => args),
      [[], ['--suspicion', '4s']],
    )
    assert.deepEqual(
      swept('buddy=yes,no', 'no-lifeguard=no,yes').map(({ args }) => args.join(' ')),
      ['--buddy', '--buddy --no-lifeguard', '--no-buddy', '--no-buddy --no-lifeguard'],
    )
  })

  test('of nothing is the command line as it stands', () => {
    assert.deepEqual(variationsOf(undefined, FLAGS), [{ settings: {}, args: [] }])
  })

  test('refuses a flag that is given besides', () => {
    for (const given of ['--nodes', '--nodes=4', '-n']) {
      assert.throws(() => variationsOf(['nodes=4,8'], FLAGS, [given]), /--nodes .*swept/)
    }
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
