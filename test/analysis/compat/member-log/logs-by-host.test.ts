import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { LogsByHost } from '../../../../analysis/index.ts'

const LINE =
  '2026-12-24T04:20:49.391Z [INFO]  agent.server.memberlist.lan: memberlist: Suspect c5 has failed'

/** For each program, the format of a line from a given host. */
const PREFIXES: Readonly<Record<string, (host: string) => string>> = {
  'a journal': (host) => `Dec 24 04:20:49 ${host} consul[991]: ${LINE}`,
  'a journal with precise times': (host) => `Dec 24 04:20:49.391225 ${host} consul[991]: ${LINE}`,
  'a journal with full times': (host) => `Thu 2026-12-24 04:20:49 UTC ${host} consul[991]: ${LINE}`,
  'a journal with whole times': (host) => `2026-12-24T04:20:49+0000 ${host} consul[991]: ${LINE}`,
  'a journal in JSON': (host) =>
    JSON.stringify({ __REALTIME_TIMESTAMP: '1', _HOSTNAME: host, MESSAGE: LINE }),
  'kubectl logs --prefix': (host) => `[pod/${host}/consul] ${LINE}`,
}

function hostsIn(lines: readonly string[]): string[] {
  const logs = new LogsByHost()
  logs.push(Buffer.from(lines.join('\n')))
  return logs.end().map(({ host, log }) => `${host}: ${log.changes.length}`)
}

describe('a log of several hosts', () => {
  for (const [what, line] of Object.entries(PREFIXES)) {
    test(`is split by host in the format of ${what}`, () => {
      const lines = ['web-1', 'web-2.example.org', 'web-1'].map(line)
      assert.deepEqual(hostsIn([...lines, 'something else']), ['web-1: 2', 'web-2.example.org: 1'])
    })
  }

  test('is split by member name if its lines state no host', () => {
    const logs = new LogsByHost()
    const own = (name: string) => `Node name: '${name}'\n${LINE}\n`
    logs.push(Buffer.from(own('web-1') + own('web-1') + own('web-2')))
    const told = logs.end().map(({ log }) => `${log.name}: ${log.changes.length}`)
    assert.deepEqual(told, ['web-1: 2', 'web-2: 1'])
  })

  test('stays one log if its lines do not identify their writer', () => {
    assert.deepEqual(hostsIn([LINE, `    ${LINE}`]), [': 2'])
  })
})
