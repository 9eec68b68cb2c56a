import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  describeExits,
  exitsOf,
  isInjected,
  lastLinesOf,
} from '../../../../analysis/judgement/failures/member-exits.ts'

const exit = (members: string, more = {}) => ({
  members: [...members],
  code: null,
  signal: null,
  afterS: null,
  lastLines: [],
  ...more,
})

test('an exit is excused only if all its members were lost with their host or misconfigured', () => {
  const run = {
    exits: ['a', 'b', 'c', 'd', 'ac', 'ab'].map((members) => exit(members)),
    hosts: [
      { lostAtS: 0, members: ['a'] },
      { lostAtS: null, members: ['b'] },
    ],
    faults: [
      { kind: 'wrong-key', to: ['c'] },
      { kind: 'wrong-key', to: null },
      { kind: 'pause', to: ['d'] },
    ],
  }
  assert.deepEqual(exitsOf(run as never), [exit('b'), exit('d'), exit('ab')])
})

test('an older record has an exit for each member that died', () => {
  const perAgent = [
    { agent: 'a', outcome: 'died', exit: { code: 2, signal: null } },
    { agent: 'b', outcome: 'stopped', exit: { code: 0, signal: null } },
    { agent: 'c', outcome: 'died', exit: { code: null, signal: 'SIGSEGV' } },
    { agent: 'd', outcome: 'died', exit: null },
  ]
  assert.deepEqual(exitsOf({ perAgent, faults: [] } as never), [
    exit('a', { code: 2 }),
    exit('c', { signal: 'SIGSEGV' }),
    exit('d'),
  ])
})

test('a crash was injected unless the same member died by itself at that time', () => {
  const died = { kind: 'died', to: ['a'], startedAtS: 3 }
  const injected = [{}, { kind: 'crash' }, { to: ['b'] }, { startedAtS: 4 }].map((more) =>
    isInjected(
      { member: 'a', goneAtS: 3 } as never,
      [{ kind: 'pause' }, { ...died, ...more }] as never,
    ),
  )
  assert.deepEqual(injected, [false, true, true, true])
})

test('a description counts each member and cause once, and has the time of the first exit', () => {
  const exits = [
    exit('ab', { code: 0, afterS: 1.26 }),
    exit('b', { code: 0, afterS: 9 }),
    exit('c', { code: 1, signal: 'SIGKILL' }),
  ]
  assert.equal(
    describeExits(exits, 4, 'the base'),
    '3 of 4 members of the base exited (code 0, signal SIGKILL) after 1.3 s',
  )
  assert.equal(describeExits([exit('abc')], 2), '3 of 3 members exited')
})

test('the quoted output is that of the first exit that left any', () => {
  const exits = [[], ['first'], ['second', 'third']].map((lastLines) => exit('a', { lastLines }))
  assert.deepEqual([lastLinesOf(exits), lastLinesOf([])], [['first'], []])
})
