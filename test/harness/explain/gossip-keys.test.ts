import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { readGossipKeys } from '../../../harness/explain/gossip-keys.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

async function keysIn(text: string): Promise<number[][]> {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'keys')
  await writeFile(path, text)
  return (await readGossipKeys(path)).map((key) => [...key])
}

describe('the keys of an encrypted cluster', () => {
  const keys = [16, 32].map((length) => Array.from({ length }, (_, index) => length + index))
  const encoded = keys.map((key) => Buffer.from(key).toString('base64'))

  test('are those that serf keygen made, or a keyring', async () => {
    assert.deepEqual(await keysIn(`${encoded.join('\n')}\n`), keys)
    assert.deepEqual(await keysIn(JSON.stringify(encoded, null, 2)), keys)
  })

  test('are all that are in a log of dockerd', async () => {
    const started = (list: readonly number[][]) =>
      `time="2026-12-24T06:10:16Z" level=info msg="New memberlist node - Node:node1 will use memberlist nodeID:058c59170c87 with config:&{BindPort:0 Keys:[${list.map((key) => `[${key.join(' ')}]`).join(' ')}] PacketBufferSize:1400}"\n`
    const older = [Array.from({ length: 16 }, () => 0)]
    assert.deepEqual(await keysIn(started(older) + started(keys) + started(keys)), [
      ...older,
      ...keys,
    ])
  })

  test('are missing from other files', async () => {
    await assert.rejects(keysIn('no key'), /holds no key of 16, 24 or 32 bytes/)
    await assert.rejects(keysIn('Keys:[[1 2 3'), /holds no key/)
    const log = 'io.containerd.service.v1.diff-service 0123456789abcdef0123456789abcdef'
    await assert.rejects(keysIn(log), /holds no key/)
  })
})
