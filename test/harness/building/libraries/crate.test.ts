import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Source } from '../../../../harness/building/libraries/library.ts'
import { chitchatCrate } from '../../../../harness/subjects/chitchat/chitchat.ts'
import { focaCrate } from '../../../../harness/subjects/foca/foca.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** The arguments of each Cargo call in a build of foca, given the output of `cargo tree`. */
async function cargoCalls(
  source: Source,
  tree = '',
  checked = false,
): Promise<(readonly string[])[]> {
  const calls: (readonly string[])[] = []
  const run = async (_program: string, args: readonly string[]) => {
    calls.push(args)
    return args[0] === 'tree' ? tree : ''
  }
  await focaCrate.compile({ source, scratch: '/scratch', output: '/output', run, checked })
  return calls
}

function release(version: string): Source {
  return { from: 'release', version, isPinned: version === focaCrate.pinned }
}

test('the pinned crate is built from the unchanged lock file', async () => {
  const calls = await cargoCalls(release(focaCrate.pinned))
  assert.deepEqual(
    calls.map((args) => args.includes('--locked')),
    [true],
  )
})

test('a checked build cleans and builds in its own profile, and a timed one in the release profile', async () => {
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, 'src'))
  const source: Source = { from: 'checkout', version: '1a2b3c4', folder: folder.path }
  for (const checked of [true, false]) {
    const calls = await cargoCalls(source, '', checked)
    const profile = checked ? '--profile=checked' : '--release'
    assert.deepEqual(
      calls.filter((args) => args.includes(profile)).map(([verb]) => verb),
      ['clean', 'rustc'],
    )
  }
})

test('another release gets its own version of rand and the features for its API', async () => {
  for (const [version, isLegacy] of [
    ['0.16.0', true],
    ['0.17.0', false],
  ] as const) {
    const calls = await cargoCalls(
      release(version),
      `foca v${version}\nbytes v1.9.0\nrand v0.8.5\n`,
    )
    assert.deepEqual(
      calls.filter(([verb]) => verb === 'add'),
      [
        ['add', `foca@=${version}`],
        ['add', 'rand@=0.8.5'],
      ],
    )
    assert.equal(calls.at(-1)?.includes('--features=no-addr'), isLegacy)
  }
})

test('a checkout gets the features for the API in its source, whatever its version', async () => {
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, 'src'))
  const featuresFor = async (...code: string[]) => {
    await writeFile(join(folder.path, 'src/lib.rs'), code.join('\n'))
    const source: Source = { from: 'checkout', version: '1a2b3c4', folder: folder.path }
    const calls = await cargoCalls(source, 'foca v0.16.0 (/src/foca)\n')
    return calls.at(-1)?.flatMap((flag) => /^--features=(.+)/.exec(flag)?.[1] ?? [])
  }
  const current = [
    'type Key: Invalidates; fn receive_item(data: &[u8], sender: Option<&T>);',
    'type Addr: PartialEq; fn win_addr_conflict(&self); pub fn iter_membership_state(&self)',
    'pub periodic_announce_to_down_members: Option<PeriodicParams>,',
    'pub fn apply_many(\n&mut self,\ndo_broadcast: bool,\n)',
  ]
  assert.deepEqual(await featuresFor(...current, 'Rename(T, T), // fn has_same_prefix()'), [])
  assert.deepEqual(await featuresFor(...current, 'Renamed(T, T), fn has_same_prefix(&self);'), [
    'same-prefix',
    'no-rename',
    'renamed',
  ])
})

test('a release or checkout older than the supported range is compiled all the same', async () => {
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, 'src'))
  const checkout: Source = { from: 'checkout', version: '1a2b3c4', folder: folder.path }
  for (const source of [release('0.9.0'), checkout]) {
    const calls = await cargoCalls(source, 'foca v0.9.0\n')
    assert.equal(calls.at(-1)?.[0], 'rustc')
  }
})

test('a checkout is the package or its workspace, not a dependent or a parent folder', async () => {
  await using folder = await temporaryFolder()
  const own = "[package]\r\nauthors = [\r\n]\r\nname='chitchat' # crate\r\n"
  await mkdir(join(folder.path, 'chitchat'))
  await writeFile(join(folder.path, 'chitchat/Cargo.toml'), own)
  assert.equal(chitchatCrate.isIn(folder.path), false)
  for (const [manifest, expected] of [
    [own, true],
    [`\uFEFF${own}`, true],
    ['[workspace]\nmembers = ["chitchat"]\n', true],
    [
      '[[bin]]\nname = "chitchat"\n[package]\nname = "app"\n[dependencies]\nchitchat = "0.13"\n',
      false,
    ],
  ] as const) {
    await writeFile(join(folder.path, 'Cargo.toml'), manifest)
    assert.equal(chitchatCrate.isIn(folder.path), expected, manifest)
  }
})
