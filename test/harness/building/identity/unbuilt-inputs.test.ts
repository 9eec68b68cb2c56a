import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { unbuiltInputs } from '../../../../harness/building/identity/unbuilt-inputs.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('a dependency in pom.xml is an unused input, and the project’s own version is not', async () => {
  await using folder = await temporaryFolder()
  const inputsWith = (own: number, netty: number, parent = 1) => {
    const pom = `<parent>${parent}</parent><version>${own}</version><properties><netty>${netty}</netty></properties>`
    writeFileSync(join(folder.path, 'pom.xml'), pom)
    return unbuiltInputs(folder.path, new Map([['pom.xml', pom]]))
  }
  assert.deepEqual(inputsWith(1, 1), inputsWith(2, 1))
  assert.notDeepEqual(inputsWith(1, 1), inputsWith(1, 2))
  assert.notDeepEqual(inputsWith(1, 1), inputsWith(1, 1, 2))
})

test('a patch by a folder outside the commit is an unused input', async () => {
  await using folder = await temporaryFolder()
  writeFileSync(join(folder.path, 'Cargo.toml'), '[patch.crates-io]\nrand.path = "../absent/rand"')
  assert.deepEqual(Object.keys(unbuiltInputs(folder.path, new Map())), ['a patch in Cargo.toml'])
})
