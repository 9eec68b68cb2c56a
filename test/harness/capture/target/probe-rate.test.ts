import assert from 'node:assert/strict'
import { test } from 'node:test'
import { probesPerSecond } from '../../../../harness/capture/target/probe-rate.ts'

test('the probe rate of our agent is read from its command line', () => {
  const agent = ['node', '/x/dist/agent/main.js', '--bind', 'a:1', '--config']
  assert.equal(probesPerSecond([...agent, '{"probeIntervalMs":200,"relayCount":2}']), 5)
  assert.equal(probesPerSecond([...agent, '{"probeIntervalMs":1000}', '--bind', 'a:2']), 2)
  assert.equal(probesPerSecond(agent), undefined)
  assert.equal(probesPerSecond(['swim-rs', '--bind', 'a:1']), undefined)
})
