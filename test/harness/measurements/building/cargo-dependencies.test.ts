import assert from 'node:assert/strict'
import { globSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { findProgram } from '../../../../harness/machine/command.ts'
import {
  copyCrates,
  hasAllDependencies,
} from '../../../../harness/measurements/building/cargo-dependencies.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const LAYOUT = { roots: ['.'], output: 'target/release' }
const HASHES = { mine: 'a'.repeat(16), quiet: 'b'.repeat(16), busy: 'c'.repeat(16) }
const LOCK = Object.keys(HASHES)
  .map((name) => `[[package]]\nname = "${name}"\n${name === 'mine' ? '' : 'source = "registry"\n'}`)
  .join('')

const unitOf = (name) => `target/release/.fingerprint/${name}-${HASHES[name]}`

function write(root, files) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text, { mode: 0o755 })
  }
}

function compiled(name, fingerprint = '1') {
  return {
    [`${unitOf(name)}/invoked.timestamp`]: '',
    [`${unitOf(name)}/lib`]: fingerprint,
    [`${unitOf(name)}/lib.json`]: '{}',
    [`target/release/deps/lib${name}-${HASHES[name]}.rlib`]: name,
  }
}

test('a crate that Cargo compiles again while it is copied gets no fingerprint', async (t) => {
  await using folder = await temporaryFolder()
  const [donor, tree] = [join(folder.path, 'donor'), join(folder.path, 'tree')]
  write(donor, {
    'Cargo.lock': LOCK,
    ...compiled('mine'),
    ...compiled('quiet'),
    ...compiled('busy'),
  })
  write(tree, { 'Cargo.lock': LOCK })
  const recompile = `printf 22 >${donor}/${unitOf('busy')}/lib`
  write(folder.path, { cp: `#!/bin/sh\n${findProgram('cp')} "$@" && ${recompile}` })
  const { PATH } = process.env
  t.after(() => Object.assign(process.env, { PATH }))
  process.env['PATH'] = `${folder.path}:${PATH}`
  await copyCrates(donor, tree, LAYOUT)
  assert.deepEqual(globSync('target/release/.fingerprint/*/lib', { cwd: tree }), [
    `${unitOf('quiet')}/lib`,
  ])
})

test('a build has its dependencies once its own crate has started and no other is unfinished', async () => {
  await using folder = await temporaryFolder()
  const after = (files) => {
    write(folder.path, files)
    return hasAllDependencies(folder.path, LAYOUT)
  }
  assert.equal(after({ 'Cargo.lock': LOCK }), false)
  assert.equal(after(compiled('quiet')), false)
  assert.equal(after({ ...compiled('busy', ''), ...compiled('mine', '') }), false)
  assert.equal(after(compiled('busy')), true)
})
