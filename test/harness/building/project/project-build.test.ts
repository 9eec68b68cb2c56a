import assert from 'node:assert/strict'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { dirname } from 'node:path'
import { test } from 'node:test'
import { withoutCargoRun } from '../../../../harness/building/project/cargo-build.ts'
import {
  buildOfCommand,
  isUnbuilt,
  projectBuild,
} from '../../../../harness/building/project/project-build.ts'
import { commandWords } from '../../../../harness/machine/command-words.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

async function inProject(files, action) {
  await using folder = await temporaryFolder()
  const start = process.cwd()
  process.chdir(folder.path)
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(
        path,
        text
          .replaceAll(/(?<!\$)ROOT\//g, `${process.cwd()}/`)
          .replace('"ROOT"', `"${process.cwd()}"`),
      )
    }
    return await action()
  } finally {
    process.chdir(start)
  }
}

const wordsOf = (command) => commandWords(`${command} {address} {seeds}`)
const PACKAGE = { 'package.json': '{"dependencies":{"a":"1"},"scripts":{"build":"tsc"}}' }
const MAIN = 'package main\n'
const MAVEN =
  'mvn --batch-mode --quiet -DskipTests -Dmaven.javadoc.skip -Dmaven.source.skip package'
const COMPILE = 'mvn --batch-mode --quiet compile'
const WORKSPACE = {
  'Cargo.toml': '[workspace]\nmembers = ["crates/*"]\n',
  'crates/a/Cargo.toml': '[package]\nname = "server"\n[[bin]]\nname = "member"',
  'crates/b/Cargo.toml': '[package]\nname = "web-ui"',
}

const BUILDS = [
  [
    './bin/member',
    { 'go.mod': '', 'example/main.go': MAIN, 'internal/cmd/member/main.go': MAIN },
    'go build -o ./bin/member ./internal/cmd/member',
  ],
  [
    './bin/member',
    { 'go.mod': '', 'mage.go': `//go:build mage\n\n${MAIN}`, 'cmd/agent/main.go': MAIN },
    'go build -o ./bin/member ./cmd/agent',
  ],
  [
    './target/release/member',
    {
      'Cargo.toml': '[package]\nname = "library"\n[workspace]\nmembers = ["a"]\n',
      'a/Cargo.toml': '[package]\nname = "server"',
      'a/src/bin/member.rs': '',
    },
    'cargo build -p server --release --bin member',
  ],
  ['target/debug/member', WORKSPACE, 'cargo build --bin member'],
  [
    'target/debug/member',
    { ...WORKSPACE, 'target/debug/member.d': '' },
    'cargo build -p server --bin member',
  ],
  [
    'target/debug/member',
    { ...WORKSPACE, 'target/debug/member.d': '', 'target/debug/libweb_ui.d': '' },
    'cargo build --bin member',
  ],
  [
    'target/debug/examples/demo',
    {
      ...WORKSPACE,
      'Cargo.toml': `${WORKSPACE['Cargo.toml']}default-members = ["crates/a"]`,
      'crates/b/examples/demo.rs': '',
    },
    'cargo build -p web-ui --example demo',
  ],
  ['./build/member', { Makefile: 'NAME = member\ndeploy: all\nall: $(NAME)\n' }, 'make all'],
  ['./member', { Makefile: 'build:\n\tdocker build .\n' }, undefined],
  ['./member', { 'lib/go.mod': '', 'lib/tool/main.go': MAIN, Makefile: 'member:' }, 'make member'],
  [
    'server/bin/a',
    {
      'server/go.mod': '',
      'server/cmd/a/main.go': MAIN,
      'tools/go.mod': '',
      'tools/a/main.go': MAIN,
    },
    'cd server && go build -o ./bin/a ./cmd/a',
  ],
  [
    'java -jar target/a.jar',
    { 'pom.xml': '<artifactId>maven-assembly-plugin</artifactId>' },
    `${MAVEN} assembly:single`,
  ],
  [
    'java -cp build/classes/java/main A',
    { 'build.gradle': '' },
    'gradle --no-daemon --quiet classes',
  ],
  [
    'java -jar app/build/libs/a-all.jar',
    { 'settings.gradle.kts': '', gradlew: '' },
    './gradlew --no-daemon --quiet shadowJar',
  ],
  ['build/install/a/bin/a', { 'build.gradle': '' }, 'gradle --no-daemon --quiet installDist'],
  [
    'out/bin/a',
    {
      Makefile: 'a:',
      'out/CMakeCache.txt':
        'CMAKE_BUILD_TYPE:STRING=Release\nCMAKE_HOME_DIRECTORY:INTERNAL=ROOT/src\nCMAKE_CACHEFILE_DIR:INTERNAL=ROOT/out',
    },
    `cmake -S src -B out -DCMAKE_BUILD_TYPE=Release && cmake --build out -j ${availableParallelism()}`,
  ],
  [
    'copied/a',
    {
      'copied/CMakeCache.txt':
        'CMAKE_HOME_DIRECTORY:INTERNAL=/other\nCMAKE_CACHEFILE_DIR:INTERNAL=/other/copied',
    },
    undefined,
  ],
  [
    'out/a',
    {
      'out/meson-info/meson-info.json': '{"directories": {"source": "ROOT", "build": "ROOT/out"}}',
      'out/meson-private/cmd_line.txt':
        "[options]\nbuildtype = release\n\n[properties]\nnative_file = ['ROOT/a.ini', 'b']\n",
    },
    '(test -e out/build.ninja || meson setup -Dbuildtype=release --native-file "$PWD"/a.ini --native-file b out .) && meson compile -C out',
  ],
  ['.venv/bin/gossip', { '.venv/pyvenv.cfg': '', Makefile: 'gossip:' }, undefined],
  ['venv/bin/python', { 'venv/bin/activate_this.py': '', Makefile: 'python:' }, undefined],
  ['node out/member.js', { Makefile: 'out/member.js: member.ts\n' }, 'make out/member.js'],
  [
    'node dist/member.js',
    { ...PACKAGE, 'package-lock.json': '', Makefile: '' },
    '(test -d node_modules || npm ci) && npm run build',
  ],
  [
    'env A=b npx tsx member.ts',
    { 'package.json': '\uFEFF{"devDependencies":{"tsx":"4"}}' },
    '(test -d node_modules || npm install --no-package-lock)',
  ],
  [
    './bin/member',
    { ...PACKAGE, 'pnpm-lock.yaml': '', 'bin/member': '#!/usr/bin/env node\n' },
    '(test -d node_modules || pnpm install --frozen-lockfile) && pnpm run build',
  ],
  ['node member.js', { 'package.json': '{}', Makefile: '' }, undefined],
  ['node member.js', { 'package.json': '{' }, undefined],
  ['./target/release/a', { 'Cargo.toml': '', Makefile: '' }, 'cargo build --release'],
  ['env RUST_LOG=a/b target/debug/examples/a', { 'Cargo.toml': '' }, 'cargo build --example a'],
  [
    './node/target/x86_64-unknown-linux-musl/release/a',
    {},
    'cargo build --release --target x86_64-unknown-linux-musl --manifest-path node/Cargo.toml',
  ],
  ['./target/release/node serve', { 'Cargo.toml': '', ...PACKAGE }, 'cargo build --release'],
  ['./node', { 'go.mod': '', 'main.go': MAIN }, 'go build -o ./node .'],
  ['./target/fast/a', { 'Cargo.toml': '' }, 'cargo build --profile fast'],
  ['./mine', { 'go.mod': '', 'main.go': MAIN, Makefile: '' }, 'go build -o ./mine .'],
  [
    './bin/b',
    { 'go.mod': '', 'lib.go': 'package lib', 'cmd/a/main.go': MAIN, 'cmd/b/main.go': MAIN },
    'go build -o ./bin/b ./cmd/b',
  ],
  ['./c', { 'go.mod': '', 'cmd/a/main.go': MAIN, 'cmd/b/main.go': MAIN }, undefined],
  [
    'java -cp target/classes:target/dependency/* a.Main',
    { 'pom.xml': '' },
    `${COMPILE} dependency:copy-dependencies`,
  ],
  ['java -jar target/a.jar', { 'pom.xml': '', ...PACKAGE }, MAVEN],
  [
    'java -cp /opt/b.jar:target/classes Main',
    { 'pom.xml': '', mvnw: '' },
    `./mvnw${COMPILE.slice(3)}`,
  ],
  ['./member', { Makefile: 'all: member\n', ...PACKAGE }, 'make'],
  ['./bin/member', { Makefile: 'help:\nbuild:\nbin/member: a.c\n' }, 'make bin/member'],
  ['./member', { Makefile: 'help:\nbuild: a.c\nmember:=1\n' }, 'make build'],
  ['./member.py', { Makefile: '', 'member.py': '#!/usr/bin/env python3' }, undefined],
  ['./start', { Makefile: 'start: start.in\n', start: '#!/bin/sh' }, 'make start'],
  ['python3 ./member.py', { Makefile: '', 'member.py': '', ...PACKAGE }, undefined],
  ['/usr/bin/serf', { Makefile: '', 'go.mod': '', 'main.go': MAIN }, undefined],
  ['serf', { Makefile: '' }, undefined],
  ['./member', {}, undefined],
  [
    './start.sh',
    { Makefile: 'member: a.c\n', 'start.sh': '#!/bin/sh\nexec ./member "$@"' },
    'make member',
  ],
  [
    'bash scripts/run',
    {
      'pom.xml': '',
      'scripts/run': `#!/usr/bin/env bash
        ROOT="$(cd "$(dirname "\${BASH_SOURCE[0]}")/.." && pwd)"  # The project
        "\${JAVA:-java}" $JAVA_OPTS \\
          -cp "$ROOT/target/a.jar" Main "$@"`,
    },
    MAVEN,
  ],
  [
    'sh run.sh',
    { 'Cargo.toml': '', 'run.sh': 'export RUST_LOG=info; HOST=$1 exec target/release/examples/a' },
    'cargo build --release --example a',
  ],
  [
    './server/run.sh',
    {
      'server/go.mod': '',
      'server/main.go': MAIN,
      'server/run.sh': '#!/bin/sh\ncd "$(dirname "$0")" || exit\n./bin/a "$@"',
    },
    'cd server && go build -o ./bin/a .',
  ],
  [
    './start.sh',
    { Makefile: 'lint:\n', 'start.sh': '#!/bin/sh\nexec python3 ./member.py' },
    undefined,
  ],
  ['./start.sh', { Makefile: '', 'start.sh': '#!/bin/sh\ncc -o a a.c && exec ./a' }, undefined],
  ['./start.sh', { Makefile: '', 'start.sh': '#!/bin/sh\nexec ./start.sh' }, undefined],
  ['./start.sh', { 'pom.xml': '', 'start.sh': 'exec java -jar target/a-*.jar "$@"' }, MAVEN],
]

for (const [command, files, build] of BUILDS) {
  test(`${command} beside ${Object.keys(files)} is built with ${build}`, async () => {
    assert.equal(await inProject(files, () => projectBuild(wordsOf(command))), build)
  })
}

test('a command that builds as it starts gets that build first, and each command of a subject its own', async () => {
  const builds = {
    'cargo run -r -F fast --bin a -- -p {port}': 'cargo build -r -F fast --bin a',
    "RUSTFLAGS='-C lto' PORT={port} cargo +nightly run {seed}":
      "RUSTFLAGS='-C lto' cargo +nightly build",
    'go run -tags audit ./cmd/a -port {port}': 'go build -tags audit -o /dev/null ./cmd/a',
    'go run a.go b.go {port}': 'go build -o /dev/null a.go b.go',
    'go run example.org/a@v1 {port}': undefined,
    'mvn -o -pl node exec:java -Dexec.args={port}': 'mvn --batch-mode --quiet -o -pl node compile',
    'cargo run -- init\n;\ncargo run -- join {seed}': 'cargo build',
    'cargo run --bin a\n;\ncargo run --bin b': '(cargo build --bin a) && (cargo build --bin b)',
  }
  await inProject({ 'pom.xml': '' }, async () => {
    for (const [start, build] of Object.entries(builds))
      assert.equal(await buildOfCommand(start, '.'), build, start)
  })
})

test('the usual ways in which a script finds and starts its program all lead to the build', async () => {
  const scripts = [
    `D="$( cd "$( dirname "\${BASH_SOURCE[0]}" )" >/dev/null 2>&1 && pwd )"; exec "$D/member"`,
    `D=$( cd -- "$( dirname -- "\${BASH_SOURCE[0]}" )" &> /dev/null && pwd ); exec "$D/member"`,
    'D=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd); exec $D/member',
    'exec "$(git rev-parse --show-toplevel)/member"',
    'exec $(pwd)/member',
    'case "$2" in\n  "") exec ./member $1 ;;\n  *) exec ./member $1 $2 ;;\nesac',
    'exec stdbuf -oL -e L ./member "$@"',
    'exec nice -n 5 taskset -c 0,1 timeout 10m ./member "$@"',
    'command -v make || exit; exec ./member',
  ]
  for (const script of scripts) {
    const files = { Makefile: 'member: a.c\n', 'start.sh': script }
    const build = await inProject(files, () => projectBuild(wordsOf('./start.sh')))
    assert.equal(build, 'make member', script)
  }
})

test('a derived build stays in its checkout if Cargo is set to build in a fixed folder', async (t) => {
  const build = () => projectBuild(wordsOf('node/target/release/a'))
  const inCheckout =
    'cargo build --release --manifest-path node/Cargo.toml --target-dir node/target'
  await inProject({ 'node/Cargo.toml': '' }, () => {
    symlinkSync('/shared/target', 'node/target')
    assert.equal(build(), inCheckout)
  })
  process.env['CARGO_TARGET_DIR'] = '/shared/target'
  t.after(() => delete process.env['CARGO_TARGET_DIR'])
  assert.equal(await inProject({ 'node/Cargo.toml': '' }, build), inCheckout)
})

test('a project is unbuilt while its program or its packages are missing', async () => {
  const unbuilt = (command, files) => inProject(files, () => isUnbuilt(wordsOf(command)))
  assert.equal(await unbuilt('./target/release/a', {}), true)
  assert.equal(
    await unbuilt('./target/release/a --data ./absent', { 'target/release/a': '' }),
    false,
  )
  assert.equal(await unbuilt('node a.js', { ...PACKAGE, 'a.js': '' }), true)
  assert.equal(await unbuilt('node a.js', { ...PACKAGE, 'a.js': '', 'node_modules/a': '' }), false)
})

test('cargo run is replaced by its executable, unless it has options that a draft would lose', async () => {
  const manifest = '[package]\nname = "my-swim"\n\n[dependencies]\nname = "1"\n'
  const commands = {
    'cargo run --release -- {address} -j {seeds}': './target/release/my-swim {address} -j {seeds}',
    'cargo run {address} {seeds}': './target/debug/my-swim {address} {seeds}',
    'cargo run -r -q --example node -- {address}': './target/release/examples/node {address}',
    'cargo run --bin=other -- {address}': './target/debug/other {address}',
    'cargo run --release --features fast -- {address}': undefined,
    './cargo-run {address}': undefined,
  }
  await inProject({ 'Cargo.toml': manifest }, () => {
    for (const [command, direct] of Object.entries(commands))
      assert.equal(withoutCargoRun(command), direct, command)
  })
})
