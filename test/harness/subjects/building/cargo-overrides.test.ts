import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { readOverrides } from '../../../../harness/subjects/building/cargo-overrides.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const CARGO_TOML = `[lib]
path = "lib.rs"
[profile.release]
opt-level = 1
strip = true
[profile.release-small]
opt-level = "z"
[patch.crates-io]
# rand = { path = "old" }
bytes = { path = 'fork' }
serde = { path = "../absent/serde" }
[patch.crates-io.log]
package = "log"
path = "../absent/log"
`

test('the patches and the release profile of Cargo.toml are repeated, except patches by absent folders', async () => {
  await using folder = await temporaryFolder()
  const fork = join(folder.path, 'fork')
  mkdirSync(fork)
  for (const text of [CARGO_TOML, CARGO_TOML.replaceAll('\n', '\r\n')]) {
    writeFileSync(join(folder.path, 'Cargo.toml'), text)
    const { config, folders } = readOverrides(folder.path)
    const lines = [
      '[profile.release]',
      'opt-level = 1',
      '[patch.crates-io]',
      `bytes = { path = "${fork}" }`,
    ]
    assert.deepEqual([config.split(/\r?\n/).filter(Boolean), folders], [lines, [fork]])
  }
})
