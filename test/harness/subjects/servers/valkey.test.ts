import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseNodes } from '../../../../harness/subjects/servers/valkey.ts'

test('CLUSTER NODES gives states by node id', () => {
  const [a, b, c, d, e] = [...'abcde'].map((letter) => letter.repeat(40))
  const text = `$512\r
${a} 10.77.0.2:9000@19000,host master,fail? - 1 1 2 disconnected 1
${b} :9000@19000 myself,master - 0 0 1 connected 0
${c} :0@0 master,fail,noaddr - 1 1 3 disconnected 2
${d} 10.77.0.4:9000@19000 handshake - 0 0 0 connected
${e} 10.77.0.5:9000@19000 master,nofailover - 0 1 4 connected 3
\r\n+OK\r\n`
  assert.deepEqual(parseNodes(text, '10.77.0.1:9000'), [
    { id: b, state: 'alive', address: '10.77.0.1:9000' },
    { id: a, state: 'suspect', address: '10.77.0.2:9000' },
    { id: c, state: 'dead', address: undefined },
    { id: e, state: 'alive', address: '10.77.0.5:9000' },
  ])
})
