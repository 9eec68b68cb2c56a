import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { SYSTEM_CALLS, systemCallFrom } from '../../../analysis/stacks/system-calls.ts'

test('each listed function of the agent makes its system call, and no other', () => {
  for (const [caller, call] of SYSTEM_CALLS) {
    const [file, method] = caller.split(' ')
    const source = readFileSync(
      new URL(`../../../agent/transport/linux/${file}.ts`, import.meta.url),
      'utf8',
    )
    const body = method
      ? new RegExp(`^( +)(?:return function )?${method}(?:: )?\\(.*?^\\1}`, 'ms').exec(source)?.[0]
      : source
    const calls = [...(body ?? '').matchAll(/libc\.(?!errno)(\w+)\(/g)].map(([, name = '']) =>
      name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
    )
    assert.deepEqual([...new Set(calls)], [call], caller)
  }
})

test('no call is guessed for another function, or for another program', () => {
  assert.equal(
    systemCallFrom('close', '/srv/agent/transport/linux/epoll.js')?.name,
    '(other system call)',
  )
  assert.equal(systemCallFrom('wait', '/srv/mine/epoll.js'), undefined)
})
