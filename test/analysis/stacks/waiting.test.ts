import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isWaitingIn } from '../../../analysis/stacks/waiting.ts'

test("Node's wait for a debugger is idle, and a script's function of that name is not", () => {
  assert.equal(isWaitingIn('wall', { name: 'waitForDebugger', file: '' }), true)
  assert.equal(isWaitingIn('wall', { name: 'waitForDebugger', file: 'main.js' }), false)
})

test("Python's built-in sleep is idle, and a script's function of that name is not", () => {
  assert.equal(isWaitingIn('wall', { name: 'sleep', file: '<built-in>' }), true)
  assert.equal(isWaitingIn('wall', { name: 'sorted', file: '<built-in>' }), false)
  assert.equal(isWaitingIn('wall', { name: 'sleep', file: 'member.py' }), false)
})
