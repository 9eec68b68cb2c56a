import assert from 'node:assert/strict'
import { once } from 'node:events'
import { get } from 'node:http'
import { connect } from 'node:net'
import { describe, test } from 'node:test'
import { PageServer } from '../../../harness/machine/page-server.ts'

const CONTENT = {
  file: (path: string) => (path === '' ? { type: 'text/html', text: 'the page' } : undefined),
  heard: async () => undefined,
}

function statusOf(address: string, headers: Record<string, string> = {}): Promise<number> {
  return new Promise((resolve, reject) => {
    get(address, { headers }, (response) => {
      response.resume()
      resolve(response.statusCode ?? 0)
    }).on('error', reject)
  })
}

describe('a page', () => {
  test('is served on the requested address, and only under that host name', async () => {
    await using server = await PageServer.open(CONTENT, { host: '127.0.0.2', port: 0 })
    const { host, origin } = new URL(server.address)
    assert.match(host, /^127\.0\.0\.2:\d+$/)
    assert.equal(await statusOf(server.address), 200)
    assert.equal(await statusOf(server.address, { origin }), 200)
    assert.equal(await statusOf(server.address, { origin: 'http://other.example' }), 404)
    assert.equal(await statusOf(server.address, { host: 'rebound.example' }), 404)
    assert.equal(await statusOf(`${origin}/0123456789abcdef/`), 404)
  })

  test('on port 80 has an address without it, as browsers write it', async (context) => {
    const opened = PageServer.open(CONTENT, { host: '127.0.0.1', port: 80 })
    await using server = await opened.catch(() => undefined)
    if (server === undefined) return context.skip('port 80 is not free for us')
    assert.match(server.address, /^http:\/\/127\.0\.0\.1\/[0-9a-f]+\/$/)
    const { origin } = new URL(server.address)
    assert.equal(await statusOf(server.address, { origin }), 200)
  })

  test('that fails to render gives an error response, and the next one is served', async () => {
    const file = (path: string) => {
      if (path === 'broken') throw new Error('no such thing')
      return CONTENT.file(path)
    }
    await using server = await PageServer.open({ ...CONTENT, file })
    assert.equal(await statusOf(`${server.address}broken`), 500)
    assert.equal(await statusOf(server.address), 200)
  })

  test('closes idle connections without waiting for a timer', async (t) => {
    const server = await PageServer.open(CONTENT)
    const { hostname, port } = new URL(server.address)
    const idle = connect(Number(port), hostname)
    await once(idle, 'connect')
    const events = await fetch(`${server.address}events`)
    await fetch(server.address)
    server.send('end', {})
    // The grace period for unfinished answers never ends, so waiting for it would hang this test.
    const timers = t.mock.method(globalThis, 'setTimeout', () => undefined)
    const closing = server[Symbol.asyncDispose]()
    timers.mock.restore()
    await Promise.all([closing, once(idle.resume(), 'close')])
    assert.match(await events.text(), /event: end/)
  })

  test('for which the port is taken is one clear error', async () => {
    await using server = await PageServer.open(CONTENT)
    const port = Number(new URL(server.address).port)
    await assert.rejects(PageServer.open(CONTENT, { host: '127.0.0.1', port }), /EADDRINUSE/)
  })
})
