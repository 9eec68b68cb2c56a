/** Builds that take dependencies and files from elsewhere. Each test runs what was built, to show that it is the commit's program. */

import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, describe, type TestContext, test } from 'node:test'
import { beginCommand } from '../../harness/building/checkout/command-scope.ts'
import { targetsBuiltSince } from '../../harness/building/checkout/side-view.ts'
import { projectBuild } from '../../harness/building/project/project-build.ts'
import { settledRecipe } from '../../harness/cluster/recipe/recipe.ts'
import { run } from '../../harness/library/api.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { isCacheEntry } from '../../harness/machine/files/ownership.ts'
import { EVENT_WAIT_MS } from '../../harness/subjects/observed-command.ts'
import { tuneWorker } from '../runner/worker-tuning.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { commit, type Files, sh, shInSide, workshop, write } from '../support/project-workshop.ts'
import { isGone } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const LISTEN = `const [host, port] = process.argv[2].split(':'); require('dgram').createSocket('udp4').bind(+port, host)`

const skip = await networkMissing()
// Each build starts git dozens of times.
const tuning = await tuneWorker()
after(() => tuning[Symbol.asyncDispose]())

describe('a Cargo project', { skip: findProgram('cargo') === undefined && 'needs cargo' }, () => {
  const manifest = (name: string): string =>
    `[package]\nname = "${name}"\nversion = "0.1.0"\nedition = "2024"\n`
  const dependency = (value: number): Files => ({
    'Cargo.toml': manifest('far'),
    'src/lib.rs': `pub fn value() -> u8 { if cfg!(flagged) { 9 } else { ${value} } }`,
  })
  const word = (text: string): Files => ({ 'near/src/lib.rs': `pub const WORD: &str = "${text}";` })
  const outcome = ({ tree }: { tree: string }): string => {
    const isCompiled = readFileSync(join(tree, '../../build.log'), 'utf8').includes('Compiling far')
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

  test("takes both sides' dependencies from the author's target, which it only reads", {
    skip,
  }, async (t) => {
    const { root, far, pair } = await crate(t)
    write(root, word('z'))
    sh(root, 'cargo build --release -q')
    write(root, word('b'))
    const contents = (): string =>
      sh(root, 'find . -type f -exec cksum {} +; find target -printf %C@')
    const before = contents()
    commit(far, dependency(2))
    assert.deepEqual(outcomes(await pair()), ['a1 reused', 'b1 reused'])
    assert.equal(contents(), before)
    sh(root, 'rm -r target Cargo.lock')
    const trees = await pair()
    assert.deepEqual(outcomes(trees), ['a2 compiled', 'b2 reused'])
    assert.ok(trees.every((tree) => isCacheEntry(dirname(dirname(tree)))))
  })

  test('compiles a dependency again that reads a changed file of the project', async (t) => {
    const { root, far, pair } = await crate(t)
    commit(far, {
      'src/lib.rs': 'pub fn value() -> &\'static str { env!("VALUE") }',
      'build.rs': `fn main() {
        let file = std::path::Path::new(&std::env::var("OUT_DIR").unwrap()).join("../../../../../../value");
        println!("cargo:rerun-if-changed={}", file.display());
        println!("cargo:rustc-env=VALUE={}", std::fs::read_to_string(file).unwrap());
      }`,
    })
    commit(root, { value: '1' })
    write(root, { value: '2' })
    assert.deepEqual(outcomes(await pair()), ['a1 compiled', 'a2 compiled'])
  })

  test('shows that its author has compiled a library, although no program was linked', async (t) => {
    const { root } = await crate(t)
    sh(root, 'cargo check -q')
    const targets = [join(root, 'target')]
    assert.deepEqual(await targetsBuiltSince(0, root, targets), targets)
    assert.deepEqual(await targetsBuiltSince(Date.now() + 1000, root, targets), [])
  })

  test('shows the same in a folder outside the project', { skip }, async (t) => {
    const { path, root, build } = await crate(t)
    const target = join(path, 'elsewhere')
    process.env['CARGO_TARGET_DIR'] = target
    const { tree, checkedOutAtMs } = await build('HEAD')
    assert.deepEqual(await targetsBuiltSince(checkedOutAtMs, tree, []), [])
    sh(root, 'cargo check -q')
    assert.deepEqual(await targetsBuiltSince(checkedOutAtMs, tree, []), [target])
  })
})

test("npm installs only if the author's packages may not be those of a side", {
  skip,
}, async (t) => {
  const { path, root, pair } = await workshop(t, '(test -d node_modules || npm ci)')
  const npm = '#!/bin/sh\nmkdir node_modules; grep -o "[0-9]" package.json >node_modules/far'
  writeFileSync(join(path, 'npm'), npm, { mode: 0o755 })
  process.env['PATH'] = `${path}:${process.env['PATH']}`
  const manifest = (far: string, more = {}): Files => ({
    'package.json': JSON.stringify({ dependencies: { far }, ...more }),
  })
  commit(root, { ...manifest('1'), '.gitignore': 'node_modules', 'node_modules/far': 'own' })
  const installedAfter = async (files: Files): Promise<string[]> => {
    write(root, files)
    return await Promise.all((await pair()).map((tree) => shInSide(tree, 'cat node_modules/far')))
  }
  assert.deepEqual(await installedAfter({ code: 'edited' }), ['own', 'own'])
  assert.deepEqual(await installedAfter(manifest('2')), ['1', '2'])
  commit(root, manifest('2', { scripts: { prepare: 'tsc' } }))
  assert.deepEqual(await installedAfter({ code: 'again' }), ['2', '2'])
  assert.equal(sh(root, 'cat node_modules/far'), 'own')
})

test('the sides share a lock file that they lack, unless they require a package differently', async (t) => {
  // Each build resolves a newer version, as with a registry.
  const resolve = 'test -f Cargo.lock || cat /proc/sys/kernel/random/uuid >Cargo.lock'
  const { root, pair } = await workshop(t, resolve)
  const requiring = (more: string): Files => ({ 'Cargo.toml': `[dependencies]\n${more}` })
  commit(root, { ...requiring('pinned = "=1.0"'), '.gitignore': 'Cargo.lock' })
  const versionsAfter = async (files: Files): Promise<string[]> => {
    write(root, files)
    return [...new Set((await pair()).map((tree) => sh(tree, 'cat Cargo.lock')))]
  }
  assert.equal((await versionsAfter({ code: 'edited' })).length, 1)
  const added = requiring('pinned = "=1.0"\nadded = "1"')
  assert.deepEqual(await versionsAfter({ ...added, 'Cargo.lock': 'own' }), ['own'])
  assert.equal(new Set(['own', ...(await versionsAfter(requiring('pinned = "1"')))]).size, 3)
})

describe('the two builds of a comparison', () => {
  async function edited(t: TestContext, script: string) {
    const shop = await workshop(t, 'exec sh make.sh')
    process.env['PLACE'] = join(shop.shared, 'place')
    commit(shop.root, { 'make.sh': script, word: 'old' })
    write(shop.root, { word: 'new' })
    return shop
  }

  test('run in turn, once in each command', async (t) => {
    const script = 'mkdir $PLACE.lock && cat word $PLACE >out && rmdir $PLACE.lock'
    const { shared: path, root, pair, side, notes } = await edited(t, script)
    write(path, { place: '1' })
    const [first] = await pair()
    assert.equal((await side('HEAD')).source?.tree, first)
    assert.equal(notes.filter((note) => note.startsWith('Building')).length, 2)
    write(path, { place: '2' })
    assert.deepEqual(
      (await pair()).map((tree) => sh(tree, 'cat out')),
      ['old2', 'new2'],
    )
    assert.equal(existsSync(join(root, 'out')), false)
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

  test('end at an interruption', async (t) => {
    const { shared: path, pair } = await edited(t, 'echo $$ >$PLACE; exec sleep 600')
    const stop = new AbortController()
    const pid = (): number => Number(sh(path, 'cat place 2>/dev/null || true'))
    using _watch = setInterval(() => pid() > 0 && stop.abort(), 50)
    await assert.rejects(pair('HEAD', { signal: stop.signal }), /interrupted while building/)
    assert.equal(isGone(pid()), true)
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
  const module = import.meta.resolve('../../harness/building/checkout/revision.ts')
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
