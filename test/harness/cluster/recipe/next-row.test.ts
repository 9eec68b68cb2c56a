import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bestAttempt, nextRow } from '../../../../harness/cluster/recipe/next-row.ts'
import { tableOf } from '../../../../harness/cluster/recipe/table.ts'

const nameOf = ({ place, ports, ownAddresses, firstSeed }) =>
  [place === 'one-host' ? 'one' : ports.step ? 'each+' : 'each', ownAddresses && '?', firstSeed]
    .filter(Boolean)
    .join(' ')

/** `fails` gives a row's failure as `KIND` or `first KIND`, or nothing if it passes. */
function search(fails, command = './mine {port} {seed}') {
  const table = tableOf(command, { nodes: 4 })
  const tried = []
  for (let row = table[0]; row !== undefined; row = nextRow(table, tried)) {
    const words = fails(row)?.split(' ')
    if (words === undefined)
      return [...tried.map((one) => nameOf(one.row)), `${nameOf(row)} passes`]
    tried.push({ row, failure: { kind: words.at(-1), isOfFirst: words.length > 1 } })
  }
  const best = bestAttempt(tried)
  return [...tried.map((one) => nameOf(one.row)), best ? `back to ${nameOf(best.row)}` : 'none']
}

test('a seed that the first member accepted is kept when the members move', () => {
  const fails = ({ place, ports, firstSeed }) => {
    if (firstSeed !== 'peer' || ports.step === 0) return 'first exited'
    return place === 'one-host' ? 'exited' : undefined
  }
  assert.deepEqual(search(fails), ['one', 'one none', 'one peer', 'each peer', 'each+ peer passes'])
})

test('a first member is not started twice in the same way', () => {
  assert.deepEqual(
    search(() => 'first exited'),
    ['one', 'one none', 'one peer', 'each', 'each none', 'each peer', 'each+ peer', 'none'],
  )
})

test('no further row is tried for a missing program, or a first member that only hangs', () => {
  for (const failure of ['first hopeless', 'first late'])
    assert.deepEqual(
      search(() => failure),
      ['one', 'none'],
    )
})

test('silence tries each placement once, and then goes back to the row that did best', () => {
  assert.deepEqual(
    search(() => 'silent'),
    ['one', 'each', 'each+', 'back to one'],
  )
  assert.deepEqual(
    search(({ ports }) => (ports.step === 0 ? 'fell-silent' : 'silent')),
    ['one', 'each', 'each+', 'back to each'],
  )
})

test('members that cannot leave their host go back to it, although their senders are unknown', () => {
  const fails = ({ place }) => (place === 'one-host' ? 'anonymous' : 'unreachable')
  assert.deepEqual(search(fails), ['one', 'each', 'back to one'])
})

test('a first member that waits for itself never gets a peer that has not started', () => {
  assert.deepEqual(
    search(() => 'first waits'),
    ['one', 'one none', 'back to one'],
  )
})

test('the ports of a member that ignores its own are read in every later row', () => {
  const fails = ({ place, ownAddresses }) =>
    ownAddresses ? (place === 'one-host' ? 'exited' : undefined) : 'first elsewhere'
  assert.deepEqual(search(fails, './mine node-{port}'), ['one', 'one ?', 'each+ ? passes'])
})
