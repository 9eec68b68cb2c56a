import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { readKeyFile } from '../../../agent/process/key-file.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('a key is the same in UTF-8 and UTF-16', async () => {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'key')
  const secret = '0123456789abcdef'
  const text = `\ufeff${secret}\r\n`
  for (const saved of [text, Buffer.from(text, 'utf16le'), Buffer.from(text, 'utf16le').swap16()]) {
    await writeFile(path, saved)
    assert.deepEqual(readKeyFile(path), { ok: true, secret })
  }
})
