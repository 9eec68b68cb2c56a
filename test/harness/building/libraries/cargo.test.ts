import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import {
  stepFailure,
  toolchainProblem,
} from '../../../../harness/building/libraries/build-failure.ts'
import { cargo } from '../../../../harness/building/libraries/cargo.ts'
import { chitchatCrate } from '../../../../harness/subjects/chitchat/chitchat.ts'
import { focaCrate } from '../../../../harness/subjects/foca/foca.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'

const target = { library: focaCrate, version: focaCrate.pinned }

test('Rust is found although the working directory pins a missing toolchain', async () => {
  const run = async (_program: string, _args: readonly string[], cwd = '.') =>
    cwd === '.'
      ? { code: 1, text: 'toolchain is not installed' }
      : { code: 0, text: 'rustc 1.95.0' }
  assert.equal(await cargo.findVersion({ ...fakeMachine({}), run }), '1.95.0')
})

test('a missing Rust is told apart from an old one', async () => {
  const kindWith = async (rustc: { code?: number; text: string }) => {
    const programs = { 'rustc --version': rustc, 'cargo --version': {} }
    return (await toolchainProblem(target, fakeMachine({ programs })))?.kind
  }
  assert.equal(
    await kindWith({ code: 1, text: 'rustup could not choose a version' }),
    'missing-toolchain',
  )
  assert.equal(await kindWith({ text: 'rustc 1.63.0' }), 'old-toolchain')
  assert.equal(await kindWith({ text: 'rustc 1.100.0-nightly (1a2b3c4 2026-09-01)' }), undefined)
})

test("Cargo's failures are classified by cause", async () => {
  for (const [output, kind] of [
    ['  foca@2.0.0 requires rustc 1.99.0', 'old-toolchain'],
    ['error: linker `cc` not found', 'missing-toolchain'],
    ['main.rs:62:56: error[E0599]: no method named `leave_cluster`', 'incompatible-api'],
    ['/src/foca/src/lib.rs:44:9: error: this file contains an unclosed delimiter', 'other'],
    ['error: failed to download `foca v0.14.0`', 'unreachable-registry'],
    ['error: failed to select a version for the requirement `foca = "=9.9.9"`', 'unknown-version'],
  ] as const) {
    assert.equal((await stepFailure(target, output, fakeMachine())).kind, kind, output)
  }
})

test('only variables that change the executable are in the cache key', () => {
  const keyed = ['CARGO_PROFILE_RELEASE_DEBUG_ASSERTIONS', 'RUSTFLAGS', 'CARGO_ENCODED_RUSTFLAGS']
  const all = [...keyed, 'CARGO_HOME', 'CARGO_REGISTRY_TOKEN', 'RUST_BACKTRACE']
  assert.deepEqual(
    all.filter((name) => cargo.buildVariables?.test(name)),
    keyed,
  )
})

test('lock files hold the versions that runs report', async () => {
  for (const { name, pinned } of [focaCrate, chitchatCrate]) {
    const path = `../../../../harness/subjects/${name}/Cargo.lock`
    const lock = await readFile(new URL(path, import.meta.url), 'utf8')
    assert.equal(new RegExp(`name = "${name}"\\s+version = "(.+)"`).exec(lock)?.[1], pinned)
  }
})
