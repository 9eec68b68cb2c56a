import assert from 'node:assert/strict'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { test } from 'node:test'
import {
  type CommitFiles,
  findReferences,
} from '../../../../harness/building/checkout/commit-files.ts'
import {
  type BuildRole,
  compilesAlike,
  isPlainBuild,
  runsDefaultTarget,
} from '../../../../harness/building/identity/same-source.ts'
import { haveSameAgent } from '../../../../harness/measurements/sides/same-agent.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

type Files = Readonly<Record<string, string>>

const PACKAGE = '[package]\nname = "a"\nversion = "1.0.0"\n'
const CRATE = { 'Cargo.toml': PACKAGE, 'src/lib.rs': 'fn f() {}' }

function commitOf(files: Files): CommitFiles {
  const texts = new Map(Object.entries(files))
  const sources = [...texts.keys()].filter((path) => !path.endsWith('.toml'))
  return { ids: texts, texts, refersTo: findReferences(sources, (path) => files[path] ?? '') }
}

function isHarmless(edit: Files, base: Files = CRATE, role: BuildRole = 'library'): boolean {
  const commits = [commitOf(base), commitOf({ ...base, ...edit })] as const
  return Object.keys(edit).every((path) => compilesAlike(path, commits, role))
}

test('an example is no part of a crate, unless the crate uses it', () => {
  const example = { 'examples/new.rs': 'fn main() {}' }
  assert.ok(isHarmless({ ...example, 'Cargo.toml': `${PACKAGE}[[example]]\nname = "new"` }))
  assert.ok(!isHarmless({ 'src/examples/new.rs': 'fn g() {}' }))
  assert.ok(!isHarmless(example, { ...CRATE, 'src/lib.rs': 'include!("../examples/new.rs");' }))
  assert.ok(
    !isHarmless(example, { ...CRATE, 'Cargo.toml': `${PACKAGE}[[bin]]\npath = "examples/new.rs"` }),
  )
  assert.ok(!isHarmless({ 'build.rs': 'fn main() {}' }))
})

test('a manifest may change only in what the build does not use', () => {
  const adding = (table: string): Files => ({ 'Cargo.toml': `${PACKAGE}[${table}]\nb = "1"` })
  const tables = [
    'lints.rust',
    'dev-dependencies',
    'dependencies',
    'features',
    'profile.release',
    '[',
  ]
  assert.deepEqual(
    tables.filter((one) => isHarmless(adding(one))),
    tables.slice(0, 2),
  )
  assert.ok(!isHarmless(adding('dev-dependencies'), CRATE, 'project'))
  const release = { 'Cargo.toml': PACKAGE.replace('1.0.0', '1.1.0') }
  assert.ok(isHarmless(release))
  assert.ok(!isHarmless(release, { ...CRATE, 'src/lib.rs': 'env!("CARGO_PKG_VERSION_MINOR")' }))
})

test('the version of a dependency counts unless it has a path', () => {
  const needing = (source: string): Files => ({ 'Cargo.toml': `[dependencies]\nb = { ${source} }` })
  assert.ok(isHarmless(needing('version = "2", path = "b"'), needing('version = "1", path = "b"')))
  assert.ok(!isHarmless(needing('version = "2"'), needing('version = "1"')))
})

test('a Makefile is no part of a library without a build script', () => {
  assert.ok(isHarmless({ Makefile: 'all:' }))
  assert.ok(!isHarmless({ Makefile: 'all:' }, { ...CRATE, 'build.rs': 'fn main() {}' }))
  assert.ok(!isHarmless({ Makefile: 'all:' }, CRATE, 'project'))
})

test('a command is no part of a Go library, and any other new file is', () => {
  const base = { 'a.go': 'package a\n' }
  const command = { 'example/main.go': '// An example.\npackage main\n' }
  assert.ok(isHarmless(command, base))
  assert.ok(!isHarmless(command, base, 'project'))
  assert.ok(!isHarmless({ 'b.go': 'package a\nfunc init() {}' }, base))
  assert.ok(!isHarmless({ 'go.mod': 'module a' }, base))
})

test('a build is plain if it only runs the compiler', () => {
  const plain = ['cargo build --release', 'CGO_ENABLED=0 go build -o bin/a ./cmd/a']
  const others = [
    'make',
    'cargo build --example a',
    'go generate && go build',
    'go build -ldflags "-X a.v=$(git describe)"',
  ]
  assert.deepEqual([...plain, ...others].filter(isPlainBuild), plain)
})

test('an example that Cargo compiles at the start is not what the build made', () => {
  const code = (path: string, origin: 'built' | 'source') =>
    ({ path, digest: '', origin, isCode: true }) as const
  const cargo = { path: '/bin/cargo', digest: '', origin: 'outside' } as const
  const starts = [
    [code('target/release/member', 'built'), code('target/release/deps/member-1f', 'built')],
    [cargo, code('target/release/examples/member', 'built')],
    [cargo, code('examples/member.rs', 'source')],
    [cargo],
  ]
  assert.deepEqual(starts.map(runsDefaultTarget), [true, false, false, false])
})

test('builds of our agent are the same if only their comments differ', async () => {
  await using folder = await temporaryFolder()
  const build = (name: string, code: string): string => {
    const tree = join(folder.path, name)
    mkdirSync(join(tree, 'dist/agent'), { recursive: true })
    symlinkSync(
      resolve(import.meta.dirname, '../../../../node_modules'),
      join(tree, 'node_modules'),
    )
    writeFileSync(join(tree, 'dist/agent/main.js'), code)
    return tree
  }
  const base = build('base', 'send(`\n// a`)')
  assert.ok(await haveSameAgent(base, build('comment', '/** Why. */\nsend(/* text */ `\n// a`)')))
  assert.ok(!(await haveSameAgent(base, build('text', 'send(`\n// b`)'))))
})
