import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inNetworkOf } from '../../../harness/machine/namespaces.ts'

test('a program is run in the namespaces of another process as it would be run here', () => {
  const commandLine = (isRoot: boolean) => {
    const { file, args } = inNetworkOf({ pid: 7, descriptor: 20 }, isRoot, ['ping', '-c1', 'a b'])
    return [file, ...args]
  }
  assert.deepEqual(commandLine(true), [
    'nsenter',
    '--net=/proc/7/fd/20',
    '--',
    'ping',
    '-c1',
    'a b',
  ])
  assert.deepEqual(commandLine(false).slice(0, 4), [
    'nsenter',
    '--preserve-credentials',
    '--user=/proc/7/ns/user',
    '--net=/proc/7/fd/20',
  ])
})
