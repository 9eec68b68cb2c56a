import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { configFrom, PRESETS } from '../../../agent/protocol/presets.ts'
import { TCP_PINGS_MAX } from '../../../agent/protocol/tcp-pings.ts'
import { configProblems } from '../../../agent/protocol/validate-config.ts'
import { B, Bench, bare, C, D, SELF } from '../../support/bench.ts'

/** A probe cycle at its probe timeout. */
function timedOut(knobs = {}) {
  const bench = new Bench({ tcpPing: true, ...knobs }, [B, C, D])
  const { to, sequence } = bench.nextPing()
  bench.pass(500)
  const ping = bench.effects.find((effect) => effect.kind === 'tcp-ping')
  assert.ok(ping?.to === to)
  const relay = String(bench.sends('ping-req')[0]?.to)
  return {
    bench,
    to,
    id: ping.id,
    nack: () => bench.receive(relay, { kind: 'nack', sequence, ...bare }),
  }
}

const alive = (member: string, incarnation = 0) =>
  ({ member, status: 'alive', incarnation }) as const

describe('a TCP ping', () => {
  test('is not sent after a direct ack', () => {
    const bench = new Bench({ tcpPing: true }, [B])
    const { sequence } = bench.nextPing()
    bench.receive(B, { kind: 'ack', sequence, ...bare })
    bench.pass(900)
    assert.deepEqual(
      bench.effects.filter(({ kind }) => kind === 'tcp-ping'),
      [],
    )
  })

  test('counts as an indirect ack when the target answers, even with its whole member list', () => {
    const { bench, to, id } = timedOut()
    bench.feed({
      kind: 'tcp-ping-answer',
      id,
      from: to,
      members: [to, SELF].map((one) => alive(one)),
    })
    bench.pass(500)
    const [cycle] = bench.events('probe-cycle')
    assert.deepEqual([cycle?.outcome, cycle?.tcp?.result], ['acked-indirect', 'ack'])
    assert.equal(bench.status(to), 'alive')
  })

  test('does not count when another member answers', () => {
    const { bench, to, id } = timedOut()
    const other = to === B ? C : B
    bench.feed({ kind: 'tcp-ping-answer', id, from: other, members: [alive(other), alive(to)] })
    bench.pass(500)
    assert.equal(bench.status(to), 'suspect')
  })

  test('is ended at the end of its cycle', () => {
    const { bench, id } = timedOut()
    bench.feed({ kind: 'tcp-ping-step', id, step: 'connected' })
    bench.pass(500)
    assert.deepEqual(
      bench.effects.filter(({ kind }) => kind === 'tcp-ping-end'),
      [{ kind: 'tcp-ping-end', id }],
    )
  })

  test('is answered with the refutation of the suspicion that it carries, and nothing else', () => {
    const bench = new Bench({}, [B, C])
    const members = [{ member: SELF, status: 'suspect', incarnation: 0, by: B }] as const
    bench.feed({ kind: 'exchange-request', stream: 7, from: B, members })
    assert.deepEqual(bench.effects.at(-1), {
      kind: 'exchange-reply',
      stream: 7,
      members: [alive(SELF, 1)],
    })
  })

  test('waits for a free connection when hundreds of suspicions expire', () => {
    const members = Array.from({ length: 200 }, (_, index) => `10.0.1.${index}:9000`)
    const bench = new Bench({ tcpPing: true, witnessCount: 4 }, members)
    for (const member of members) bench.hear({ member, status: 'suspect', incarnation: 0, by: B })
    bench.pass(10_000)
    let [open, most] = [0, 0]
    for (const { kind } of bench.effects) {
      open += Number(kind === 'tcp-ping') - Number(kind === 'tcp-ping-end')
      most = Math.max(most, open)
    }
    assert.equal(most, TCP_PINGS_MAX)
  })
})

describe('a closed port', () => {
  for (const [step, isNacked, status] of [
    ['port-closed', true, 'dead'],
    ['port-closed', false, 'alive'],
    ['refused', true, 'alive'],
  ] as const) {
    test(`${step} ${isNacked ? 'with' : 'without'} a nack leaves the target ${status}`, () => {
      const { bench, to, id, nack } = timedOut({ trustClosedPort: true })
      bench.feed({ kind: 'tcp-ping-step', id, step })
      if (isNacked) nack()
      bench.pass(1)
      assert.equal(bench.status(to), status)
    })
  }
})

describe('the optional settings', () => {
  test('are absent from the released presets, whose settings older builds must accept', () => {
    for (const preset of ['default', 'lan', 'wan', 'local', 'swim'] as const) {
      assert.equal(Object.keys(configFrom(preset)).length, 20)
    }
  })

  for (const [knobs, named] of [
    [{ tcpPing: false }, ['trustClosedPort', 'pauseGraceMs']],
    [{ nack: false }, ['trustClosedPort', 'witnessCount']],
    [{ witnessCount: 1.5 }, ['witnessCount']],
    [{ isolationMs: 10 }, ['isolationMs']],
    [{ reapMs: 45_999 }, ['reapMs']],
    [{ reapMs: 46_000 }, []],
  ] as const) {
    test(`${JSON.stringify(knobs)} has ${named.length} problems`, () => {
      const problems = configProblems({ ...PRESETS.resilient, ...knobs })
      assert.deepEqual(
        problems.map((problem) => problem.split(' ')[0]),
        named,
      )
    })
  }

  test('lengthen the retention of dead members', () => {
    assert.equal(configFrom('resilient', { isolationMs: 100_000 }).reapMs, 116_000)
  })
})
