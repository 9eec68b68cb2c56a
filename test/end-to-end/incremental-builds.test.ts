/** Builds that take dependencies and files from elsewhere. Each test runs what was built, to show that it is the commit's program. */

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, describe, type TestContext, test } from 'node:test'
import { settledRecipe } from '../../harness/cluster/recipe/recipe.ts'
import { run } from '../../harness/library/api.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { isCacheEntry } from '../../harness/machine/files/ownership.ts'
import { buildPair } from '../../harness/measurements/building/build-pair.ts'
import { buildProject } from '../../harness/measurements/building/build-project.ts'
import { beginCommand } from '../../harness/measurements/building/command-scope.ts'
import { resolveRevision } from '../../harness/measurements/building/revision.ts'
import { buildSide } from '../../harness/measurements/building/side.ts'
import { projectBuild } from '../../harness/subjects/building/project-build.ts'
import { EVENT_WAIT_MS } from '../../harness/subjects/observed-command.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { tuneWorker } from '../runner/worker-tuning.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { isGone } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

type Files = Readonly<Record<string, string>>

const START = 'node member.js {address} {seeds}'
const LISTEN = `const [host, port] = process.argv[2].split(':'); require('dgram').createSocket('udp4').bind(+port, host)`

const skip = await networkMissing()
// Each build starts git dozens of times.
const tuning = await tuneWorker()
after(() => tuning[Symbol.asyncDispose]())

function sh(cwd: string, command: string): string {
  return execFileSync('sh', ['-c', command], { cwd, encoding: 'utf8' }).trim()
}

function write(root: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
}

function commit(root: string, files: Files): void {
  write(root, files)
  sh(root, 'git init -q && git add -A && git -c user.name=a -c user.email=a@b.c commit -qm change')
}

async function workshop(t: TestContext, command?: string, start = START) {
  const folder = await temporaryFolder()
  const { path } = folder
  const variables = { ...process.env }
  t.after(async () => {
    for (const name of Object.keys(process.env)) delete process.env[name]
    Object.assign(process.env, variables)
    await folder[Symbol.asyncDispose]()
  })
  Object.assign(process.env, { XDG_CACHE_HOME: path, CARGO_HOME: join(path, 'cargo') })
  const root = join(path, 'project')
  const notes: string[] = []
  const building = { signal: t.signal, observer: { note: (text: string) => void notes.push(text) } }
  const commands = { start, build: command }
  const project = {
    ...commands,
    repository: root,
    subfolder: '',
    currentBuild: undefined,
    wantsChecks: false,
  }
  return {
    path,
    root,
    notes,
    build: async (ref?: string, options = {}) =>
      buildProject(project, await resolveRevision(root, ref), { ...building, ...options }),
    /** The builds of a new command, which compares a commit with the working tree. */
    async pair(ref = 'HEAD', options = {}) {
      beginCommand()
      notes.length = 0
      const revisions = {
        base: await resolveRevision(root, ref),
        candidate: await resolveRevision(root, undefined),
      }
      // With `open`, no member is started.
      const pairing = { ...building, project: commands, startsAlone: true, open: openSubject }
      const builds = await buildPair(root, revisions, { ...pairing, ...options }, undefined)
      return [builds.base, builds.candidate].map(({ source }) => source.tree)
    },
    side: async (ref?: string) =>
      buildSide(root, await resolveRevision(root, ref), { ...building, project: commands }),
  }
}

describe('a Cargo project', { skip: findProgram('cargo') === undefined && 'needs cargo' }, () => {
  const manifest = (name: string): string =>
    `[package]\nname = "${name}"\nversion = "0.1.0"\nedition = "2021"\n`
  const dependency = (value: number): Files => ({
    'Cargo.toml': manifest('far'),
    'src/lib.rs': `pub fn value() -> u8 { if cfg!(flagged) { 9 } else { ${value} } }`,
  })
  const word = (text: string): Files => ({ 'near/src/lib.rs': `pub const WORD: &str = "${text}";` })
  const outcome = ({ tree }: { tree: string }): string => {
    const isCompiled = readFileSync(join(tree, '../build.log'), 'utf8').includes('Compiling far')
    return `${sh(tree, 'target/release/mine')} ${isCompiled ? 'compiled' : 'reused'}`
  }
  const outcomes = (trees: string[]): string[] => trees.map((tree) => outcome({ tree }))
  async function crate(t: TestContext) {
    const shop = await workshop(t, 'cargo build --release --color never')
    const far = join(shop.path, 'far')
    commit(far, dependency(1))
    commit(shop.root, {
      ...word('a'),
      '.gitignore': 'target\nCargo.lock',
      'near/Cargo.toml': manifest('near'),
      'Cargo.toml': `${manifest('mine')}[dependencies]\nnear.path = "near"\nfar.git = "file://${far}"`,
      'src/main.rs': 'fn main() { println!("{}{}", near::WORD, far::value()) }',
    })
    return { ...shop, far }
  }

  test('reuses its dependencies at their versions, and never its own code', async (t) => {
    const { root, far, build } = await crate(t)
    assert.equal(outcome(await build('HEAD')), 'a1 compiled')
    commit(far, dependency(2))
    write(root, word('b'))
    sh(root, 'touch -t 200001010000 near/src/lib.rs')
    assert.equal(outcome(await build()), 'b1 reused')

    sh(root, 'rm near/src/lib.rs')
    await assert.rejects(build(), /does not build/)
    write(root, word('c'))
    const stop = new AbortController()
    const observer = { note: () => stop.abort() }
    await assert.rejects(build(undefined, { signal: stop.signal, observer }), /interrupted/)

    commit(root, {})
    write(root, word('a'))
    const atOnce = await Promise.all([build('HEAD'), build()])
    assert.deepEqual(atOnce.map(outcome), ['c1 reused', 'a1 reused'])
    assert.ok(atOnce.every(({ folder }) => isCacheEntry(folder)))
  })

  test("takes both sides' dependencies from the author's target, which it only reads", async (t) => {
    const { root, far, pair } = await crate(t)
    // The author's own crates are newer than every checkout, so Cargo would trust them.
    write(root, word('z'))
    sh(root, 'cargo build --release -q && find target -exec touch -t 209901010000 {} +')
    write(root, word('b'))
    const contents = (): string =>
      sh(root, 'find . -type f -exec cksum {} +; find target -printf %C@')
    const before = contents()
    commit(far, dependency(2))
    assert.deepEqual(outcomes(await pair()), ['a1 reused', 'b1 reused'])
    assert.equal(contents(), before)
    sh(root, 'cargo update -q')
    assert.deepEqual(outcomes(await pair()), ['a2 compiled', 'b2 reused'])
    sh(root, 'rm -r target')
    assert.deepEqual(outcomes(await pair()), ['a2 reused', 'b2 reused'])
    process.env['RUSTFLAGS'] = '--cfg flagged'
    assert.deepEqual(outcomes(await pair()), ['a9 compiled', 'b9 reused'])
  })

  test("leaves out a crate that the author's Cargo is compiling again", async (t) => {
    const { root, pair } = await crate(t)
    sh(
      root,
      'cargo build --release -q && cd target/release && : >$(echo .fingerprint/far-*/lib-far)',
    )
    sh(root, 'echo torn >$(echo target/release/deps/libfar-*.rlib)')
    write(root, word('b'))
    assert.deepEqual(outcomes(await pair()), ['a1 compiled', 'b1 reused'])
  })

  test('gives both sides the same copy of a dependency that read a changed outside file', async (t) => {
    const { path, root, far, pair } = await crate(t)
    commit(far, {
      'src/lib.rs': 'pub fn value() -> &\'static str { env!("VALUE") }',
      'build.rs': `fn main() { println!("cargo:rustc-env=VALUE={}", std::fs::read_to_string("${path}/value").unwrap()) }`,
    })
    write(path, { value: '1' })
    sh(root, 'cargo build --release -q')
    write(path, { value: '2' })
    write(root, word('b'))
    assert.deepEqual(outcomes(await pair()), ['a1 reused', 'b1 reused'])
    write(root, { 'settings.toml': '' })
    assert.deepEqual(outcomes(await pair()), ['a2 compiled', 'b2 compiled'])
  })

  for (const [kind, notice] of [
    ['names it to Cargo', 'println!("cargo:rerun-if-changed={}", file.display());'],
    ['does not say so', ''],
  ]) {
    test(`compiles a dependency again that reads a changed file of the project, and ${kind}`, async (t) => {
      const { root, far, build } = await crate(t)
      // Only the notice can show that a dependency reads a Rust file.
      const name = notice ? 'value.rs' : 'value.txt'
      commit(far, {
        'src/lib.rs': 'pub fn value() -> &\'static str { env!("VALUE") }',
        'build.rs': `fn main() {
          let file = std::path::Path::new(&std::env::var("OUT_DIR").unwrap()).join("../../../../../${name}");
          ${notice}
          println!("cargo:rustc-env=VALUE={}", std::fs::read_to_string(file).unwrap());
        }`,
      })
      for (const value of ['1', '2']) {
        write(root, { [name]: value })
        assert.equal(outcome(await build()), `a${value} compiled`)
      }
    })
  }
})

test('npm installs once for each manifest, at the same versions, and a build cannot alter its packages', async (t) => {
  const { path, root, build } = await workshop(t, 'npm install && cat word >>node_modules/far')
  // Without a lock file, each call of this npm finds a newer version.
  const npm = `#!/bin/sh
printf i >>${path}/calls
test -f package-lock.json || cp ${path}/calls package-lock.json
mkdir node_modules && cp package-lock.json node_modules/far`
  writeFileSync(join(path, 'npm'), npm, { mode: 0o755 })
  process.env['PATH'] = `${path}:${process.env['PATH']}`
  const installedAfter = async (files: Files): Promise<[string, number]> => {
    commit(root, files)
    return [sh((await build('HEAD')).tree, 'cat node_modules/far'), sh(path, 'cat calls').length]
  }
  assert.deepEqual(await installedAfter({ 'package.json': '{}', word: 'A' }), ['iA', 1])
  assert.deepEqual(await installedAfter({ word: 'B' }), ['iB', 1])
  assert.deepEqual(await installedAfter({ 'package.json': '{"scripts": {"prepare": "tsc"}}' }), [
    'iB',
    2,
  ])
  assert.deepEqual(await installedAfter({ word: 'C' }), ['iC', 3])
  assert.deepEqual(await installedAfter({ 'package.json': '{}', 'package-lock.json': 'own' }), [
    'ownC',
    4,
  ])
})

test('a later side shares the version of an unchanged requirement, and resolves a changed one', async (t) => {
  const { root, build } = await workshop(t, 'test -f Cargo.lock || cp resolved Cargo.lock')
  const locked = (name: string): string => `[[package]]\nname = "${name}"\nsource = "registry"\n`
  const requiring = (pin: string): Files => ({
    'Cargo.toml': `[dependencies]\nsame = "1"\nloosened = "${pin}"`,
  })
  commit(root, { ...requiring('=1.0.0'), resolved: locked('loosened') + locked('same') })
  commit(root, { ...requiring('1'), resolved: '' })
  await build('HEAD~1')
  assert.equal(sh((await build('HEAD')).tree, 'cat Cargo.lock'), locked('same').trim())
})

test('a base resolves a requirement that its candidate has changed at the same time as the candidate', async (t) => {
  // Each build resolves a newer version, as with a registry.
  const resolve = 'grep -q edited Cargo.lock || cat /proc/sys/kernel/random/uuid >version'
  const { root, build } = await workshop(t, resolve)
  const requiring = (pin: string, more = ''): Files => ({
    'Cargo.toml': `[dependencies]\nedited = "${pin}"\n${more}`,
  })
  commit(root, { ...requiring('1.0'), '.gitignore': 'Cargo.lock' })
  commit(root, { code: 'edited' })
  commit(root, requiring('1', 'added = "1"'))
  commit(root, requiring('1'))
  write(root, { 'Cargo.lock': '[[package]]\nname = "edited"\nsource = "registry"\n' })
  const versionAgainst = async (ref: string): Promise<string> => {
    beginCommand()
    const candidate = await resolveRevision(root, ref)
    return sh((await build('HEAD', { candidate })).tree, 'cat version 2>/dev/null || echo locked')
  }
  assert.equal(await versionAgainst('HEAD~1'), 'locked')
  const versions = [await versionAgainst('HEAD~2'), await versionAgainst('HEAD~3')]
  assert.equal(new Set([...versions, 'locked']).size, 3)
})

test('the build command that doctor writes also installs only once', async (t) => {
  const { path, root, build } = await workshop(t, '(test -d node_modules || npm ci)')
  const npm = `#!/bin/sh\nprintf i >>${path}/calls; mkdir node_modules; touch node_modules/far`
  writeFileSync(join(path, 'npm'), npm, { mode: 0o755 })
  process.env['PATH'] = `${path}:${process.env['PATH']}`
  for (const word of ['A', 'B']) {
    commit(root, { 'package.json': '{}', 'package-lock.json': 'guarded', word })
    assert.equal(sh((await build('HEAD')).tree, 'ls node_modules'), 'far')
  }
  assert.equal(sh(path, 'cat calls'), 'i')
})

describe('the two builds of a comparison', () => {
  const outputs = (trees: string[]): string[] => trees.map((tree) => sh(tree, 'cat out'))
  async function edited(t: TestContext, script: string) {
    const shop = await workshop(t, 'exec sh make.sh')
    process.env['PLACE'] = join(shop.path, 'place')
    commit(shop.root, { 'make.sh': script, word: 'old' })
    write(shop.root, { word: 'new' })
    const count = () => shop.notes.filter((note) => note.startsWith('Building')).length
    return { ...shop, count }
  }
  /** Goes on once two builds have come this far. */
  const MEET =
    'echo >>$PLACE.log; until test $(grep -c "" $(printenv PLACE).log) -ge 2; do sleep 0.02; done'

  test('run at the same time, once in each command', async (t) => {
    const { path, root, pair, side, count } = await edited(t, `${MEET}; cat word $PLACE >out`)
    write(path, { place: '1' })
    const [first] = await pair()
    assert.equal((await side('HEAD')).source?.tree, first)
    assert.equal(count(), 2)
    write(path, { place: '2' })
    assert.deepEqual(outputs(await pair()), ['old2', 'new2'])
    assert.equal(existsSync(join(root, 'out')), false)
  })

  test('are repeated in turn if they pass their output through one place, and then start in turn', async (t) => {
    const { pair, count } = await edited(t, `cp word $PLACE; ${MEET}; cp $PLACE out`)
    assert.deepEqual([outputs(await pair()), count()], [['old', 'new'], 4])
    assert.deepEqual([outputs(await pair()), count()], [['old', 'new'], 2])
  })

  test('are repeated in turn if one fails only beside the other', async (t) => {
    const script = `mkdir $PLACE && own=1; ${MEET}; test $own && rmdir $PLACE && cp word out`
    const { pair } = await edited(t, script)
    assert.deepEqual(outputs(await pair()), ['old', 'new'])
  })

  for (const [word, name] of [
    ['old', 'HEAD'],
    ['new', 'working tree'],
  ]) {
    test(`name ${name} and its error if only that side fails`, async (t) => {
      const { pair } = await edited(t, `! grep ${word} word`)
      await assert.rejects(pair(), new RegExp(`: ${name} .* does not build .*\\n${word}$`))
    })
  }

  test('both end at an interruption', async (t) => {
    const { path, pair } = await edited(t, `${MEET}; echo $$ >>$PLACE; exec sleep 600`)
    const stop = new AbortController()
    const pids = () => sh(path, 'cat place 2>/dev/null || true').split('\n').filter(Boolean)
    using _watch = setInterval(() => pids().length === 2 && stop.abort(), 50)
    await assert.rejects(pair('HEAD', { signal: stop.signal }), /interrupted while building/)
    assert.deepEqual(
      pids().map((pid) => isGone(Number(pid))),
      [true, true],
    )
  })
})

test('a start script gets the build of its program, and without one the comparison stops', {
  skip,
}, async (t) => {
  const { root, pair } = await workshop(t, undefined, './start.sh {address} {seeds}')
  const start = process.cwd()
  t.after(() => process.chdir(start))
  write(root, { 'start.sh': '#!/bin/sh\nexec ./member "$@"' })
  sh(root, 'chmod +x start.sh')
  commit(root, { word: 'old' })
  write(root, { word: 'new' })
  process.chdir(root)
  await assert.rejects(pair('HEAD', { open: undefined }), { suggestion: /--build/ })
  commit(root, { Makefile: 'member:\n\tcp word member' })
  write(root, { word: 'newer' })
  assert.deepEqual(
    (await pair()).map((tree) => sh(tree, 'cat member')),
    ['new', 'newer'],
  )
})

describe('the member script of the working tree', () => {
  const LIBRARY = { 'index.js': 'module.exports = "old"' }
  const MEMBER = 'console.log(require("./index"))'

  test("runs with an earlier commit's library, also after an edit", async (t) => {
    const { root, build, notes } = await workshop(t)
    commit(root, LIBRARY)
    write(root, { 'index.js': 'module.exports = require("./new")', 'new.js': '' })
    for (const suffix of ['1', '2']) {
      write(root, { 'member.js': `${MEMBER}; console.log(${suffix})` })
      beginCommand()
      const { tree, supplied } = await build('HEAD')
      assert.equal(sh(tree, 'node member.js'), `old\n${suffix}`)
      assert.deepEqual(Object.keys(supplied), ['member.js'])
      assert.match(notes.at(-1) ?? '', /lacks member\.js/)
    }
    assert.deepEqual((await build()).supplied, {})
  })

  test('is not given to a commit that has it under another name, or has deleted it', async (t) => {
    const { root, build } = await workshop(t)
    commit(root, { ...LIBRARY, 'main.js': MEMBER })
    for (const change of ['mv main.js member.js', 'rm member.js']) {
      sh(root, change)
      commit(root, {})
    }
    write(root, { 'member.js': MEMBER })
    for (const ref of ['HEAD~2', 'HEAD'])
      assert.equal(existsSync(join((await build(ref)).tree, 'member.js')), false)
  })

  test('does not replace what the build generates', async (t) => {
    const { root, build } = await workshop(t, 'test -f member.js || cp source member.js')
    commit(root, { source: 'old' })
    write(root, { 'member.js': 'new' })
    const { tree, supplied } = await build('HEAD')
    assert.deepEqual([sh(tree, 'cat member.js'), supplied], ['old', {}])
  })

  for (const [command, start, path] of [
    ['true go build ./cmd/member', './member {address}', 'cmd/member/main.go'],
    [undefined, 'sh start.sh {address}', 'start.sh'],
    [undefined, 'bash -e launch {address}', 'launch'],
    ['true', 'target/release/examples/member {address}', 'examples/member.rs'],
    [undefined, 'python3 -m mini.member {address}', 'mini/member.py'],
  ] as const) {
    test(`may be ${path}`, async (t) => {
      const { root, build } = await workshop(t, command, `${start} {seeds}`)
      commit(root, LIBRARY)
      write(root, { [path]: 'member', 'fast.go': 'new' })
      assert.deepEqual(Object.keys((await build('HEAD')).supplied), [path])
    })
  }

  test('brings its settings and headers, but settings alone are the change to be judged', async (t) => {
    const { root, build } = await workshop(
      t,
      'true member.c',
      './member member.conf {address} {seeds}',
    )
    commit(root, LIBRARY)
    commit(root, { 'member.c': '#include "fast.h"', 'fast.h': 'int fast;' })
    write(root, { 'member.conf': 'delay=10' })
    const suppliedTo = async (ref: string) => Object.keys((await build(ref)).supplied).sort()
    assert.deepEqual(await suppliedTo('HEAD~1'), ['fast.h', 'member.c', 'member.conf'])
    assert.deepEqual(await suppliedTo('HEAD'), [])
  })

  test('still runs the commit once Python has cached its modules', {
    skip: findProgram('python3') === undefined && 'needs python3',
  }, async (t) => {
    const { root, side } = await workshop(t, undefined, 'python3 member.py {address} {seeds}')
    delete process.env['PYTHONDONTWRITEBYTECODE']
    commit(root, { 'gossip.py': `READY = '{"event": "ready"}'` })
    write(root, {
      'member.py': 'import gossip, time; print(gossip.READY, flush=True); time.sleep(60)',
    })
    for (const state of ['cold', 'cached']) {
      const { executed } = await side('HEAD')
      assert.ok(
        executed?.files.some(({ path }) => path === 'gossip.py'),
        state,
      )
    }
  })

  test('is refused if it is the whole program', async (t) => {
    const { root, side } = await workshop(t)
    commit(root, LIBRARY)
    write(root, { 'member.js': LISTEN })
    await assert.rejects(side('HEAD'), /none of the commit's code/)
  })
})

test('the first start shows why a member fails, and whether events are worth waiting for', async (t) => {
  const { root, side, notes } = await workshop(t)
  commit(root, { 'member.js': 'require("./absent")' })
  assert.equal((await side()).source?.hasStarted, false)
  assert.match(notes.at(-1) ?? '', /did not start: Error: Cannot find module '\.\/absent'$/)
  write(root, { 'member.js': LISTEN })
  assert.equal((await side()).program.observed?.wasSilentFor(EVENT_WAIT_MS.full), true)
  const late = `setTimeout(console.log, 1500, '{"event":"ready","contract":1}')`
  write(root, { 'member.js': `${LISTEN}; require('./la' + 'te')`, 'late.js': late })
  assert.equal((await side()).program.observed?.wasSilentFor(EVENT_WAIT_MS.full), false)
})

test('a project with only a start script is not waited for after a run without events', async (t) => {
  const start = 'sh start.sh {address} {seeds}'
  const { path, root, side } = await workshop(t, undefined, start)
  // A run waits until each member has sent a packet to another.
  const greet = `.once('message', function (_, from) { this.send('', from.port, from.address) })
    const [seedHost, seedPort] = process.argv[3]?.split(':') ?? []
    if (seedHost) require('dgram').createSocket('udp4').send('hello', +seedPort, seedHost)`
  write(path, { 'member.js': `${LISTEN}${greet}` })
  commit(root, { 'start.sh': `exec node ${path}/member.js "$@"` })
  const isWaitSpared = async () => (await side()).program.observed?.wasSilentFor(EVENT_WAIT_MS.full)
  assert.equal(await isWaitSpared(), false)
  const former = process.cwd()
  process.chdir(root)
  t.after(() => process.chdir(former))
  const short = { nodes: 2, duration: '1s', warmup: '0s', bareRtt: false, out: path }
  await run({ implementation: start, ...short })
  assert.equal(await isWaitSpared(), true)
})

test('the base finds the seed of its first member, and the candidate has to accept that', async (t) => {
  const { root, side } = await workshop(t, undefined, 'node member.js {address} {seed}')
  const refusing = (condition: string): Files => ({
    'member.js': `const [self, seed] = process.argv.slice(2); if (${condition}) process.exit(1); ${LISTEN}`,
  })
  const startOf = async (ref?: string) => {
    const { source, program } = await side(ref)
    return [source?.hasStarted, settledRecipe(program)?.firstSeed]
  }
  commit(root, refusing('!seed || seed === self'))
  beginCommand()
  assert.deepEqual(await startOf('HEAD'), [true, 'peer'])
  write(root, refusing('seed'))
  assert.deepEqual(await startOf(), [false, 'peer'])
})

test('another process restores the working tree although its output was saved there, but not after an edit', async (t) => {
  const { path, root } = await workshop(t)
  commit(root, { 'member.js': 'old' })
  write(root, { 'member.js': 'new', 'peers.txt': '1', 'tee.log': '' })
  const module = import.meta.resolve('../../harness/measurements/building/revision.ts')
  write(path, {
    'take.mjs': `console.log(JSON.stringify(await (await import('${module}')).workingTree('.')))`,
    'restore.mjs': `await (await import('${module}')).restoreSnapshot(process.cwd(), JSON.parse(process.argv[2]))`,
  })
  const restore = `"${process.execPath}" ../restore.mjs "$(cat out.txt)" 2>&1 && echo restored || true`
  sh(root, `"${process.execPath}" ../take.mjs >out.txt && echo more >tee.log`)
  assert.equal(sh(root, restore), 'restored')
  write(root, { 'peers.txt': '2' })
  assert.match(sh(root, restore), /the working tree has changed/)
})

test('the build of a Go executable is that of the package it was built from', {
  skip: findProgram('go') === undefined && 'needs go',
}, async () => {
  await using folder = await temporaryFolder()
  const main = 'package main\nfunc main() {}\n'
  write(folder.path, {
    'go.mod': 'module example.org/a\ngo 1.18\n',
    'cmd/raft/main.go': main,
    'cmd/swim/main.go': main,
  })
  const command = 'go build -o ./member ./cmd/swim'
  sh(folder.path, command)
  const start = process.cwd()
  process.chdir(folder.path)
  try {
    assert.equal(projectBuild(['./member', '{address}']), command)
  } finally {
    process.chdir(start)
  }
})

test('an adapter whose members never report ready ends a comparison before any run', {
  skip,
}, async (t) => {
  const { root, path } = await workshop(t)
  const adapter = `export default { timeoutMs: 500, name: 'mute', command: () => ['sh', 'member.sh'] }`
  commit(root, { 'swimbench.adapter.ts': adapter, 'member.sh': 'echo one; exec sleep 60' })
  write(root, { 'member.sh': 'echo two; exec sleep 60' })
  const { code, stderr } = await cli(['compare', 'HEAD', '--out', path], { cwd: root })
  assert.equal(code, 1, stderr)
  assert.match(stderr, /^Warning: .* did not start: .*\bready\b/m)
  assert.match(stderr, /^error: no member of either side became ready/m)
  assert.deepEqual(globSync(`${path}/{results/*/block-*,traces/*warm-up*}`), [])
})
