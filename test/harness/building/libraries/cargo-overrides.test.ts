import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { parse } from 'smol-toml'
import { readOverrides } from '../../../../harness/building/libraries/cargo-overrides.ts'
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
bytes = { path = 'fork' } # was path = "old"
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
    const { config, folders, unusable } = readOverrides(folder.path)
    assert.deepEqual(structuredClone(parse(config)), {
      profile: { release: { 'opt-level': 1 } },
      patch: { 'crates-io': { bytes: { path: fork } } },
    })
    assert.deepEqual([folders, unusable.length], [[fork], 2])
  }
})

test('replacements go into the manifest, with absolute paths', async () => {
  await using folder = await temporaryFolder()
  writeFileSync(join(folder.path, 'Cargo.toml'), '[replace]\n"bytes:1.0.0".path = "."\n')
  const { manifest, folders } = readOverrides(folder.path)
  assert.deepEqual(
    [parse(manifest).replace['bytes:1.0.0'].path, folders],
    [folder.path, [folder.path]],
  )
})
