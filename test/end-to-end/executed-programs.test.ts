/** Planted mistakes that make two commits run the same program, beside projects that only look like them. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { after, describe, test } from 'node:test'
import { configFrom } from '../../agent/protocol/presets.ts'
import { findingsOfIgnored } from '../../analysis/metrics/commit-settings.ts'
import { relatePrograms } from '../../analysis/metrics/program-relation.ts'
import { UnmeasurableError } from '../../harness/building/checkout/build-checkout.ts'
import { resolveRevision } from '../../harness/building/checkout/revision.ts'
import { onDisk, viewAround } from '../../harness/machine/views/view.ts'
import {
  areIdentical,
  areInterchangeable,
} from '../../harness/measurements/sides/identical-builds.ts'
import { type Build, buildSide, refuseOverwritten } from '../../harness/measurements/sides/side.ts'
import { sampleCommand } from '../../harness/subjects/sample-command.ts'
import { openedFolder, temporaryFolder } from '../support/temporary-folder.ts'

type Files = Readonly<Record<string, string>>

const READY = '{"event":"ready","contract":1}'
const member = (word: string) => `#include <stdio.h>
int main(int count, char **args) {
  if (count == 1) return puts("${word}") < 0;
  FILE *settings = fopen("server.conf", "r");
  if (settings) fgetc(settings), fclose(settings);
  puts(${JSON.stringify(READY)}), fflush(stdout);
  while (getchar() != EOF);
}`
const PYTHON_MEMBER = `import sys, mini.core\nprint('${READY}', flush=True)\nsys.stdin.read()\n`
const [FAST, SLOW] = [{ 'member.c': member('fast') }, { 'member.c': member('slow') }]
/** Members on other hosts get a plain checkout. */
const PLAIN = { isRemote: true }
const COMPILE = 'cc -o member member.c'

const opened = await openedFolder()
after(() => opened[Symbol.asyncDispose]())

function adapter(command: readonly string[], build?: string, environment: Files = {}): Files {
  const fields = `...${JSON.stringify({ name: 'mine', build })}, environment: () => (${JSON.stringify(environment)})`
  return {
    'swimbench.adapter.ts': `export default { ${fields}, command: ({ address }) => [...${JSON.stringify(command)}, address] }`,
  }
}

async function project() {
  const folder = await temporaryFolder()
  const [root, bin] = [join(folder.path, 'project'), await mkdtemp(join(opened.path, 'bin-'))]
  mkdirSync(root)
  const sh = (command: string) => execFileSync('sh', ['-c', command], { cwd: root })
  sh('git init -q')
  const notes: string[] = []
  const build = async (ref: string, more = {}) =>
    buildSide(root, await resolveRevision(root, ref), {
      ...more,
      cache: join(folder.path, 'cache'),
      signal: new AbortController().signal,
      observer: { note: (text) => void notes.push(text) },
    })
  return {
    root,
    bin,
    sh,
    notes,
    build,
    commit(files: Files, before = 'true') {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(root, name)), { recursive: true })
        writeFileSync(join(root, name), text)
      }
      sh(`${before} && git add -A && git -c user.name=a -c user.email=a@b.c commit -qm change`)
    },
    async relate(more = {}) {
      const builds = [await build('HEAD~1', more), await build('HEAD', more)] as const
      await refuseOverwritten(builds)
      const isAnswered = await areIdentical({ base: builds[0], candidate: builds[1] })
      return { builds, isAnswered, ...relatePrograms(builds[0].executed, builds[1].executed) }
    },
    async [Symbol.asyncDispose]() {
      await folder[Symbol.asyncDispose]()
    },
  }
}

function wordOf({ program }: Build): string {
  const { file, cwd } = sampleCommand(program, configFrom('default'))
  return execFileSync(onDisk(file, viewAround(cwd)), { encoding: 'utf8' }).trim()
}

describe('two commits of a project', { concurrency: 2 }, () => {
  test('each get a copy of a binary that their builds install, and are built once', async () => {
    await using shop = await project()
    const path = join(shop.bin, 'mine')
    shop.commit({ ...FAST, ...adapter([path], `${COMPILE} && install member ${path}`) })
    shop.commit(SLOW)
    for (let invocation = 0; invocation < 2; invocation++) {
      const { builds, programs } = await shop.relate()
      assert.deepEqual([programs, ...builds.map(wordOf)], ['different', 'fast', 'slow'])
      // A resumed measurement compares these.
      assert.deepEqual(builds[0].fingerprint, builds[1].fingerprint)
    }
    assert.equal(shop.notes.filter((note) => note.startsWith('Building')).length, 2)
  })

  for (const install of ['install member', 'ln -sf $PWD/member']) {
    test(`are refused, every time, if a wrapper runs the result of ${install}`, async () => {
      await using shop = await project()
      const files = adapter(['sh', 'run.sh'], `${COMPILE} && ${install} ${shop.bin}/mine`)
      shop.commit({ ...FAST, ...files, 'run.sh': `exec ${shop.bin}/mine "$@"` })
      shop.commit(SLOW)
      // In a view, such a link leads each side to its own program.
      const options = install.startsWith('ln') ? PLAIN : {}
      await assert.rejects(shop.relate(options), /one side replaces \S+(mine|member),/)
      await assert.rejects(shop.relate(options), /one side replaces/)
    })
  }

  // The base starts first and third, and the candidate second.
  for (const failing of [1, 3]) {
    test(`are refused for one installed binary although start ${failing} fails, as under load`, async () => {
      await using shop = await project()
      const files = adapter(['sh', 'run.sh'], `${COMPILE} && install member ${shop.bin}/mine`)
      const count = `echo >> ${shop.bin}/starts; test $(wc -l < ${shop.bin}/starts) != ${failing}`
      shop.commit({ ...FAST, ...files, 'run.sh': `${count} && exec ${shop.bin}/mine "$@"` })
      shop.commit(SLOW)
      await assert.rejects(shop.relate(), /one side replaces \S+mine,/)
    })
  }

  test('are refused if their builds install a shared library in one place', async () => {
    await using shop = await project()
    const build = `cc -shared -fPIC -Dmain=run -o ${shop.bin}/libmine.so member.c && cc -o member main.c -L${shop.bin} -lmine -Wl,-rpath,${shop.bin}`
    const main = 'int run(int, char **); int main(int n, char **a) { return run(n, a); }'
    shop.commit({ ...FAST, 'main.c': main, ...adapter(['./member'], build) })
    shop.commit(SLOW)
    await assert.rejects(shop.relate(), /replaces \S+libmine\.so/)
  })

  test('are refused if their builds install a Python package in one place', async () => {
    await using shop = await project()
    const files = adapter(['python3', 'member.py'], `cp -r src/mini ${shop.bin}`, {
      PYTHONPATH: shop.bin,
    })
    shop.commit({ ...files, 'member.py': PYTHON_MEMBER, 'src/mini/core.py': 'delay = 1' })
    shop.commit({ 'src/mini/core.py': 'delay = 60' })
    await assert.rejects(shop.relate(), /replaces \S+core\.py/)
  })

  test('are refused if their builds install a Node module in one place', async () => {
    await using shop = await project()
    const files = adapter([process.execPath, 'member.mjs'], `cp core.mjs ${shop.bin}`)
    const entry = `import '${shop.bin}/core.mjs'\nconsole.log('${READY}')\nprocess.stdin.resume()`
    shop.commit({ ...files, 'member.mjs': entry, 'core.mjs': 'export const delay = 1' })
    shop.commit({ 'core.mjs': 'export const delay = 6' })
    await assert.rejects(shop.relate(), /replaces \S+core\.mjs/)
  })

  test('differ in Markdown that the member reads after its start, and know the ignored file that it reads', async () => {
    await using shop = await project()
    const late = 'void late(void) { fopen("NOTICE.md", "r"), fopen("local.conf", "r"); }'
    const files = { 'member.c': `${member('fast')}\n${late}`, '.gitignore': '*.conf\nmember' }
    shop.commit({ ...files, 'NOTICE.md': 'a', ...adapter(['./member'], COMPILE) })
    shop.commit(
      { 'NOTICE.md': 'b', 'unused.conf': '' },
      `${COMPILE} && ln -s ${shop.bin} local.conf`,
    )
    assert.partialDeepStrictEqual(await shop.relate(PLAIN), {
      isAnswered: false,
      programs: 'different',
    })
    assert.deepEqual((await shop.build('working tree', PLAIN)).ignored, ['local.conf'])
  })

  test('know the settings in an output folder that the code names, and that no side gets', async () => {
    await using shop = await project()
    const late = 'void late(void) { fopen("build/node.conf", "r"); }'
    const files = { 'member.c': `${member('fast')}\n${late}`, '.gitignore': 'build\nmember' }
    const settings = 'mkdir build && touch build/node.conf build/other.conf'
    shop.commit({ ...files, ...adapter(['./member'], COMPILE) }, settings)
    const { ignored = [] } = await shop.build('working tree', {})
    assert.deepEqual(ignored, ['build/node.conf'])
    assert.equal(findingsOfIgnored(ignored)[0]?.code, 'ignored-input')
  })

  test('are interchangeable if all of their output has the same code', async () => {
    await using shop = await project()
    const build = `${COMPILE} -g && cc -shared -o plugin.so plugin.c`
    shop.commit({ ...FAST, 'plugin.c': 'int a = 1;', ...adapter(['./member'], build) })
    const afterCommit = async (files: Files): Promise<boolean> => {
      shop.commit(files)
      const [base, candidate] = (await shop.relate()).builds
      return await areInterchangeable({ base, candidate })
    }
    assert.equal(await afterCommit({ 'member.c': member('fast').replaceAll('count', 'n') }), true)
    assert.equal(await afterCommit({ 'plugin.c': 'int a = 2;' }), false)
  })

  test('are stale if a committed binary is not rebuilt', async () => {
    await using shop = await project()
    const files = adapter(['sh', 'run.sh'], `test -x member || ${COMPILE}`)
    shop.commit({ ...FAST, ...files, 'run.sh': 'exec ./member "$@"' }, COMPILE)
    shop.commit(SLOW)
    assert.partialDeepStrictEqual(await shop.relate(), {
      programs: 'stale',
      path: 'member',
      isAnswered: false,
    })
  })

  test('are uncontrolled if a wrapper in a plain checkout runs the binary of the working tree', async () => {
    await using shop = await project()
    const path = join(shop.root, 'member')
    const files = { '.gitignore': 'member', 'run.sh': `exec ${path} "$@"` }
    shop.commit({ ...FAST, ...files, ...adapter(['sh', 'run.sh']) })
    shop.commit(SLOW, COMPILE)
    assert.partialDeepStrictEqual(await shop.relate(PLAIN), { programs: 'uncontrolled', path })
  })

  test('are identical after a comment, and say when only the adapter has changed', async () => {
    await using shop = await project()
    shop.commit({ ...FAST, ...adapter(['./member'], COMPILE) })
    shop.commit({ 'member.c': `${member('fast')}\n// A comment.\n` })
    const identical = { programs: 'identical', adaptersDiffer: false }
    assert.partialDeepStrictEqual(await shop.relate(), { ...identical, isAnswered: true })
    shop.commit({ 'README.md': 'Mine.' })
    assert.partialDeepStrictEqual(await shop.relate(), { ...identical, isAnswered: true })
    shop.commit({}, 'chmod +x swimbench.adapter.ts')
    assert.partialDeepStrictEqual(await shop.relate(), { ...identical, isAnswered: false })
    shop.commit(adapter(['./member', '--interval=40'], COMPILE))
    const measured = { ...identical, adaptersDiffer: true, isAnswered: false }
    assert.partialDeepStrictEqual(await shop.relate(), measured)
  })

  for (const [name, build, before, change] of [
    ['a data file that members may read later', COMPILE, 'true', { 'peers.txt': '2' }],
    ['a setting among the tests', COMPILE, 'true', { 'test/cluster.conf': '2' }],
    ['a script of CI, which the build may run', COMPILE, 'true', { '.github/build.sh': 'true' }],
    [
      'a plug-in that members may load later',
      `${COMPILE} && cc -shared -o part.so part.c`,
      'true',
      { 'part.c': 'int delay = 60;' },
    ],
    [
      'source whose committed object file is stale',
      `git describe --always --dirty; ${COMPILE} part.o`,
      'cc -c part.c',
      { 'part.c': 'int delay = 60;' },
    ],
  ] as const) {
    test(`start identically, but are measured, after a change to ${name}`, async () => {
      await using shop = await project()
      shop.commit({ ...FAST, 'part.c': 'int delay = 1;', ...adapter(['./member'], build) }, before)
      shop.commit(change)
      assert.partialDeepStrictEqual(await shop.relate(), {
        programs: 'identical',
        isAnswered: false,
      })
    })
  }

  test('differ if an installed server reads the settings of each', async () => {
    await using shop = await project()
    const server = join(shop.bin, 'server')
    shop.commit({ ...FAST, ...adapter([server]), 'server.conf': '1' }, `cc -o ${server} member.c`)
    shop.commit({ 'server.conf': '2', 'test.py': '' })
    assert.equal((await shop.relate()).programs, 'different')
  })

  test('differ if only an imported module has changed', async () => {
    await using shop = await project()
    const files = { 'mini/__main__.py': PYTHON_MEMBER, 'mini/core.py': 'delay = 1' }
    shop.commit({ ...files, ...adapter(['python3', '-m', 'mini']) })
    shop.commit({ 'mini/core.py': 'delay = 6' })
    const { programs, builds } = await shop.relate()
    assert.equal(programs, 'different')
    const core = builds[1].executed?.files.find(({ path }) => path === 'mini/core.py')
    assert.equal(core?.origin, 'source')
  })

  test('cannot be measured if a build fails and exits with 0', async () => {
    await using shop = await project()
    shop.commit({ 'member.c': 'a mistake', ...adapter(['./member'], `${COMPILE} 2>&1 | cat`) })
    await assert.rejects(shop.build('HEAD'), (error) => {
      assert.ok(error instanceof UnmeasurableError)
      assert.match(error.message, /did not produce \.\/member\n.*a mistake/s)
      return true
    })
  })

  test('are built with their submodules, and the working tree with their changes', async () => {
    await using library = await project()
    library.commit(FAST)
    await using shop = await project()
    const build = 'git submodule update --init && cc -o member lib/member.c'
    const add = `git -c protocol.file.allow=always submodule add -q ${library.root} lib`
    shop.commit(adapter(['./member'], build), add)
    const configuration = () => readFileSync(join(shop.root, '.git/modules/lib/config'), 'utf8')
    const before = configuration()
    writeFileSync(join(shop.root, 'lib/member.c'), member('slow'))
    const words = [await shop.build('HEAD'), await shop.build('working tree')].map(
      ({ program }) => {
        const { cwd = '' } = sampleCommand(program, configFrom('default'))
        return execFileSync(join(cwd, 'member'), { encoding: 'utf8' }).trim()
      },
    )
    assert.deepEqual([words, configuration()], [['fast', 'slow'], before])
  })
})
