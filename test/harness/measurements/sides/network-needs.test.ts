import assert from 'node:assert/strict'
import { test } from 'node:test'
import { requireNetworkOfRuns } from '../../../../harness/measurements/sides/network-needs.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('without namespaces, only runs that need a virtual network on this machine are refused', {
  skip: process.platform !== 'linux',
}, async (context) => {
  await using empty = await temporaryFolder()
  const path = process.env['PATH']
  context.after(() => Object.assign(process.env, { PATH: path }))
  process.env['PATH'] = empty.path
  const isRefused = (revision, options = {}, caller = {}) =>
    requireNetworkOfRuns([revision], { scenario: 'steady', ...options }, caller).then(
      () => false,
      (error) => /util-linux/.test(error.suggestion) || error,
    )
  const [agent, serf] = ['swimbench', 'serf'].map((name) => ({ name, commit: null }))
  const commit = { name: 'main', commit: { sha: 'a' } }
  const refusals = await Promise.all([
    isRefused(agent),
    isRefused(serf, { hosts: [] }),
    isRefused(serf, {}, { executor: {} }),
    isRefused(serf),
    isRefused(commit, { project: { start: './member {address}' } }),
    isRefused(serf, { jobs: 'auto' }),
    isRefused(agent, { jobs: 'auto', network: 'loopback' }),
    isRefused(serf, { network: 'virtual' }),
    isRefused(agent, { peers: 100 }),
    isRefused(agent, { jobs: 'auto' }),
    isRefused(agent, { weather: { loss: 0.1 } }),
  ])
  assert.deepEqual(refusals, [...Array(7).fill(false), ...Array(4).fill(true)])
})
