import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { importUserModule, requireUserModule } from '../../../harness/machine/user-module.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

for (const load of [importUserModule, requireUserModule]) {
  for (const encoding of ['utf8', 'utf16le'] as const) {
    test(`${load.name} reads ${encoding} with a byte order mark and CRLF`, async () => {
      await using folder = await temporaryFolder()
      for (const name of ['mine.ts', 'mine.mjs']) {
        const path = join(folder.path, name)
        writeFileSync(path, "\ufeffconst name = 'nœud'\r\nexport default { name }\r\n", encoding)
        assert.deepEqual(await load(path), { name: 'nœud' })
      }
    })
  }
}
