/** Each side is a view of the author's folder: it has their ignored files and their paths, and nothing leaks in or out. */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, describe, type TestContext, test } from 'node:test'
import { findingsOfCommits } from '../../analysis/metrics/commit-settings.ts'
import { keepMeasuredProgram } from '../../harness/building/identity/measured-program.ts'
import { findProgram, startCommand } from '../../harness/machine/command.ts'
import { perf } from '../../harness/profiles/perf/perf.ts'
import { tuneWorker } from '../runner/worker-tuning.ts'
import { networkMissing } from '../support/network-missing.ts'
import { commit, sh, shInSide, workshop, write } from '../support/project-workshop.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const skip = await networkMissing()
const tuning = await tuneWorker()
after(() => tuning[Symbol.asyncDispose]())

const START = './member {address} {seeds}'
const MOUNTER = join(import.meta.dirname, '../../harness/machine/views/mount-process.ts')
/** Git renews the time of an object that it would have written. */
const STATE =
  'find . -path ./.git/objects -prune -o -printf "%p %m %s %T@ %l\\n" | sort; find . -type f -exec cksum {} +'
const inEach = (trees: string[], command: string): Promise<string[]> =>
  Promise.all(trees.map((tree) => shInSide(tree, command)))
const member = (word: string, audit = 'quick'): string => `#include <stdio.h>
int main(int count, char **args) {
#ifdef AUDIT
  fputs("${audit}", stderr);
#endif
  if (count == 1) return puts("${word}") < 0;
  puts("{\\"event\\":\\"ready\\",\\"contract\\":1}"), fflush(stdout);
  while (getchar() != EOF);
}`

describe('a view', { skip }, () => {
  test("has the commit's files, the author's ignored ones and their path, and takes all writes", async (t) => {
    const { root, pair } = await workshop(t, 'cat word local.conf >out; rm -r cache')
    commit(root, { word: 'old', gone: '', '.gitignore': '*.conf\nout\ncache' })
    write(root, { word: 'new', 'added/file': '', 'local.conf': '!', out: 'own', 'cache/a': '' })
    write(root, { 'venv/pyvenv.cfg': '' })
    sh(root, 'rm gone')
    const before = sh(root, STATE)
    const trees = await pair()
    await shInSide(trees[0] ?? '', 'touch state')
    assert.deepEqual(await inEach(trees, `echo $(pwd -P) $(cat ${root}/out) $(ls)`), [
      `${root} old! gone local.conf out state venv word`,
      `${root} new! added local.conf out venv word`,
    ])
    assert.deepEqual(await inEach(trees, 'git show HEAD:word; git tag mine'), ['old', 'new'])
    assert.equal(sh(root, STATE), before)
    assert.equal(readFileSync('/proc/self/mountinfo', 'utf8').includes(root), false)
  })

  test("lacks the author's build output, and has their settings, keys and data as they were", async (t) => {
    const { root, pair } = await workshop(t, 'true')
    commit(root, { word: 'old', '.gitignore': '*\n!word\n!.gitignore' })
    const output = ['dist/a.js', 'a.o', 'x.tsbuildinfo', 'debug/CMakeCache.txt', 'debug/rules']
    const given = ['data/rules', 'local.py', 'logs/first', 'secret.key']
    write(root, {
      ...Object.fromEntries([...output, ...given].map((path) => [path, ''])),
      word: '',
    })
    sh(root, 'chmod 600 secret.key; cp /bin/true member')
    const [base = ''] = await pair()
    sh(root, 'echo later | tee data/rules >data/added; mkdir package; touch package/a.py')
    const listing =
      'mv logs logs-1; echo $(find * -type f -empty | sort) $(stat -c %a *.key) $(ls -d m*)'
    assert.equal(
      await shInSide(base, `{ ${listing}; } 2>/dev/null`),
      'data/rules local.py logs-1/first secret.key 600',
    )
  })

  test('keeps to itself what it writes to the home folder and beside the project', async (t) => {
    const { path, root, pair } = await workshop(t, 'cat word | tee -a ~/state >>../beside')
    process.env['HOME'] = join(path, 'home')
    commit(root, { word: 'old' })
    write(path, { 'project/word': 'new', 'home/state': 'own ', beside: 'own ' })
    const trees = await pair()
    assert.deepEqual(await inEach(trees, 'cat ~/state ../beside'), [
      'own oldown old',
      'own newown new',
    ])
    assert.equal(sh(path, 'cat home/state beside'), 'own own')
  })

  test("gets the author's generated code only if its build does not make that", async (t) => {
    const build = 'mkdir -p lib; for f in *.ts; do cp $f lib/$f.js; done; cat hand.h >lib/hand'
    const { root, pair } = await workshop(t, build)
    commit(root, { 'a.ts': 'a', '.gitignore': 'lib\nhand.h' })
    write(root, { 'added.ts': 'b', 'hand.h': '' })
    sh(root, build)
    assert.deepEqual(await inEach(await pair(), 'echo lib/*.js'), [
      'lib/a.ts.js',
      'lib/a.ts.js lib/added.ts.js',
    ])
  })

  test("may remove the author's packages, although they are a mount", async (t) => {
    const { root, pair } = await workshop(t, 'rm -rf node_modules && cp word node_modules')
    commit(root, { word: 'old', '.gitignore': 'node_modules' })
    write(root, { word: 'new', 'node_modules/far': 'own' })
    const trees = await pair()
    assert.deepEqual(await inEach(trees, 'pwd; cat node_modules'), [`${root}\nold`, `${root}\nnew`])
  })

  test("is not measured with the author's packages if it requires others, unless its build reads that", async (t) => {
    const { root, pair } = await workshop(t, undefined, 'python3 member.py {address} {seeds}')
    commit(root, { 'member.py': '', 'requirements.txt': 'a==1\nb\n' })
    write(root, { 'requirements.txt': 'b # Why.\na==1', 'requirements-dev.txt': 'pytest' })
    await pair()
    write(root, { 'requirements.txt': 'a==2\nb\n' })
    await assert.rejects(pair(), { suggestion: /--build .*pip install -r requirements\.txt/ })
    const project = { start: 'python3 member.py {address} {seeds}', build: 'cat requirements.txt' }
    await pair('HEAD', { project })
  })

  test('has temporary folders of its own', async (t) => {
    const name = `saved-${process.pid}`
    const { root, pair } = await workshop(
      t,
      `cat word | tee -a /tmp/${name} /dev/shm/${name} >>$TMPDIR/${name}.own`,
    )
    delete process.env['TMPDIR']
    commit(root, { word: 'old' })
    write(root, { word: 'new' })
    const saved = await inEach(
      await pair(),
      `cat /tmp/${name} /dev/shm/${name} $TMPDIR/${name}.own`,
    )
    assert.deepEqual(saved, ['oldoldold', 'newnewnew'])
    assert.equal(existsSync(`/tmp/${name}`) || existsSync(`/dev/shm/${name}`), false)
  })

  test('is not measured with the state that the other side has saved in a folder that they share', async (t) => {
    const { root, shared, pair } = await workshop(t, 'node save.js')
    const save = `const path = \`${shared}/saved-\${process.getuid()}\``
    const code = `${save}; require('fs').existsSync(path) || require('fs').writeFileSync(path, 'x')`
    commit(root, { 'save.js': code })
    write(root, { 'save.js': `${code}; let edited` })
    await assert.rejects(pair(), { message: /saved-\d+, which the base has saved/ })
  })

  test("confines an adapter's prepare like a build", async (t) => {
    const { path, root, pair, notes } = await workshop(t, undefined, '.')
    const prepare = `({ note }) { execSync('cat word | tee ${path}/own >made'); note('Made.'); return { program: ['cat'] } }`
    const adapter = `import { execSync } from 'node:child_process'
      export default { name: 'mine', command: ({ program }) => program, prepare${prepare} }`
    commit(root, { word: 'old', 'swimbench.adapter.ts': adapter })
    write(path, { own: 'own', 'project/word': 'new' })
    assert.deepEqual(await inEach(await pair('HEAD', { project: undefined }), 'cat made'), [
      'old',
      'new',
    ])
    assert.deepEqual([sh(path, 'cat own'), existsSync(join(root, 'made'))], ['own', false])
    assert.ok(notes.includes('Made.'))
  })

  test('keeps a client from its server, unless the user gives up all protection', async (t) => {
    const { path, root, pair } = await workshop(t, 'sh build.sh')
    write(path, { 'tools/docker': '#!/bin/sh\npwd >built' })
    sh(path, 'chmod +x tools/docker')
    process.env['PATH'] = `${path}/tools:${process.env['PATH']}`
    commit(root, { 'build.sh': 'docker run', word: 'old' })
    write(root, { word: 'new' })
    await assert.rejects(pair(), {
      message: /needs a server/,
      suggestion: /SWIMBENCH_WRITABLE=\/$/m,
    })
    process.env['SWIMBENCH_WRITABLE'] = '/'
    const trees = await pair()
    assert.deepEqual(await inEach(trees, 'cat built'), trees)
  })

  test('does not write through a link to the output folder', async (t) => {
    const { path, root, pair } = await workshop(t, 'mkdir -p build; cp word build')
    commit(root, { word: 'old', '.gitignore': 'build' })
    write(path, { 'elsewhere/word': 'own', 'project/word': 'new' })
    sh(root, 'ln -s ../elsewhere build')
    assert.deepEqual(await inEach(await pair(), 'cat build/word'), ['old', 'new'])
    assert.equal(sh(root, 'cat build/word'), 'own')
  })

  test('leaves out what the author edits, adds and builds meanwhile', async (t) => {
    const wait = 'touch $PLACE/began; until test -e $PLACE/done; do sleep 0.02; done'
    const { shared: path, root, pair } = await workshop(t, `${wait}; make -s`)
    process.env['PLACE'] = path
    const makefile = 'all: a.o\n\tcat a.o *.c >out\na.o: a.c\n\tcp a.c a.o\n'
    commit(root, { 'a.c': 'old', Makefile: makefile, '.gitignore': '*.o\nout' })
    write(root, { 'a.c': 'new' })
    using _author = setInterval(() => {
      if (existsSync(join(path, 'began')) && !existsSync(join(path, 'done')))
        sh(root, 'echo later | tee a.c >b.c; make -s; touch $PLACE/done')
    }, 20)
    assert.deepEqual(await inEach(await pair(), 'cat out'), ['oldold', 'newnew'])
  })

  test("builds its own program although the build would keep the author's", async (t) => {
    const { root, pair } = await workshop(t, 'make', START)
    const Makefile = 'member:\n\tcc -o member member.c\n'
    commit(root, { 'member.c': member('old'), Makefile, '.gitignore': 'member' })
    write(root, { 'member.c': member('new') })
    sh(root, 'cc -o member member.c')
    assert.deepEqual(await inEach(await pair(), './member'), ['old', 'new'])
  })

  test('makes a file anew that its build would keep, also if another edit changes the program', async (t) => {
    const script = 'test -e word.h || cp word word.h\ncc -include word.h -o member member.c'
    const { root, pair } = await workshop(t, 'sh build.sh', START)
    const files = (word: string) => ({
      word: `#define WORD "${word}"`,
      'member.c': member(`${word} " WORD "`),
    })
    commit(root, { ...files('old'), 'build.sh': script, '.gitignore': 'member\nword.h' })
    sh(root, 'sh build.sh')
    write(root, files('new'))
    const trees = await pair('HEAD', { open: undefined })
    assert.deepEqual(await inEach(trees, './member'), ['old old', 'new new'])
  })

  test("lacks the author's archive if that holds a source which the commit lacks", async (t) => {
    const build = 'cc -c *.c && ar rc lib.a *.o'
    const { root, pair } = await workshop(t, build)
    commit(root, { 'old.c': 'int a;', '.gitignore': '*.[oa]' })
    sh(root, `git mv old.c new.c; ${build}`)
    assert.deepEqual(await inEach(await pair(), 'ar t lib.a'), ['old.o', 'new.o'])
  })

  test('is never given up for a build that fails in it', async (t) => {
    const { path, root, pair, notes } = await workshop(t, 'cd $PLACE; echo harm >own; false')
    process.env['PLACE'] = path
    commit(root, { word: 'old' })
    write(path, { own: 'own', 'project/word': 'new' })
    await assert.rejects(pair(), /does not build/)
    assert.equal(notes.filter((note) => note.startsWith('Building')).length, 1)
    assert.equal(sh(path, 'cat own'), 'own')
  })

  test('has the submodules that the author has, and fetches no other', async (t) => {
    const { path, root, pair, notes } = await workshop(t, 'true')
    for (const name of ['used', 'unused', 'project']) commit(join(path, name), { word: 'old' })
    sh(
      root,
      'for m in used unused; do git -c protocol.file.allow=always submodule -q add ../$m; done',
    )
    commit(root, {})
    sh(root, 'git submodule -q deinit unused; rm -rf .git/modules/unused ../unused; touch used/new')
    assert.deepEqual(await inEach(await pair(), 'echo $(ls -m used) $(ls unused)'), [
      'word',
      'new, word',
    ])
    assert.doesNotMatch(notes.join('\n'), /fetched/)
  })

  test("gives perf each side's own symbols", { skip: !findProgram('perf') }, async (t) => {
    const { root, path, pair } = await workshop(t, 'cc -o member member.c')
    const spinning = (name: string) => ({
      'member.c':
        `void ${name}(void) { for (;;); }\nint main(void) { puts(""), fflush(0), ${name}(); }`.replace(
          /^/,
          '#include <stdio.h>\n',
        ),
    })
    commit(root, { ...spinning('of_author'), '.gitignore': 'member' })
    sh(root, 'cc -o member member.c')
    commit(root, spinning('of_base'))
    write(root, spinning('of_candidate'))
    await using members = new AsyncDisposableStack()
    const pids: number[] = []
    for (const cwd of await pair()) {
      const started = members.use(await startCommand('./member', [], { cwd }))
      await started.lines().next()
      pids.push(started.pid)
    }
    const memberPids = () => pids.map((pid) => [pid])
    const target = { pid: pids[0], memberPids, isAlive: () => false }
    const options = { frequencyHz: 999, isOffCpu: false, folder: path, signal: t.signal }
    await using watch = await perf.watch(target, options)
    const ticks = (pid: number) => Number(readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[13])
    const before = pids.map(ticks)
    while (pids.some((pid, at) => ticks(pid) < (before[at] ?? 0) + 5))
      await new Promise((done) => setTimeout(done, 20))
    await watch.halt()
    await members.disposeAsync()
    const names = (await watch.stop()).profiles.flatMap(({ frames }) =>
      frames.map(({ name }) => name),
    )
    assert.deepEqual([...new Set(names.filter((name) => name.startsWith('of_')))].sort(), [
      'of_base',
      'of_candidate',
    ])
  })

  test('takes an ordinary user into their network too, and rm -r removes its layer', {
    skip: process.getuid?.() !== 0,
  }, async () => {
    await using folder = await temporaryFolder()
    const module = (name: string): string => import.meta.resolve(`../../harness/machine/${name}.ts`)
    write(folder.path, {
      'own/ignored/file': 'seen',
      'build/tree/file': '',
      'user.mjs': `import { runCommand, startCommand } from '${module('command')}'
        import { inNetworkOfProcess, withOwnNetworks } from '${module('namespaces')}'
        import { openView } from '${module('views/open-view')}'
        const top = import.meta.dirname
        process.setgroups([]), process.setgid(54321), process.setuid(54321)
        // A change of user hides this process's descriptors from its children.
        koffi.load(null).func('int prctl(int, long)')(4, 1)
        await openView(top + '/own', top + '/build/tree', { shown: [top + '/own/ignored'], shared: [] })
        const network = withOwnNetworks(false, ['unshare', '--net', 'sh', '-c', 'echo; exec cat'])
        await using holder = await startCommand(network.file, network.args, { stdin: 'pipe' })
        await holder.lines().next()
        const { file, args } = inNetworkOfProcess(holder.pid, true, ['sh', '-c', 'cat ignored/*; rm ignored/*; id -u'])
        const { stdout, stderr } = await runCommand(file, args, { cwd: top + '/build/tree' })
        console.log(stdout + stderr + (await runCommand('rm', ['-r', top + '/build'])).exit.code)`.replace(
        /^/,
        `import koffi from '${import.meta.resolve('koffi')}'\n`,
      ),
    })
    sh(folder.path, 'chown -R 54321:54321 .')
    assert.equal(
      execFileSync(process.execPath, ['user.mjs'], { cwd: folder.path, encoding: 'utf8' }),
      'seen54321\n0\n',
    )
    assert.equal(sh(folder.path, 'ls own/ignored'), 'file')
  })
})

describe('a derived build', { skip }, () => {
  const STARTED = { open: undefined }
  /** The author has built with these flags, and has run their program. */
  async function measured(t: TestContext, flags: string, build?: string) {
    const shop = await workshop(t, build, START)
    commit(shop.root, {
      'member.c': member('old'),
      Makefile: 'member: member.c\n',
      '.gitignore': 'member',
    })
    sh(shop.root, `make -s CFLAGS=${flags}`)
    await keepMeasuredProgram(shop.root, START)
    const codesAfter = async (source: string): Promise<string[]> => {
      write(shop.root, { 'member.c': source })
      const { base, candidate } = await shop.sides('HEAD', STARTED)
      return findingsOfCommits(base.executed, candidate.executed).map(({ code }) => code)
    }
    return { ...shop, codesAfter }
  }

  test("is trusted if it gives the author's program, and names a variable that has changed", async (t) => {
    const { path, codesAfter } = await measured(t, '')
    assert.deepEqual(await codesAfter(member('old', 'slow')), [])
    process.env['LEVEL'] = 'made-up-value'
    assert.deepEqual(await codesAfter(member('new')), ['other-variables'])
    assert.deepEqual(await codesAfter(member('LEVEL')), ['other-program'])
    await keepMeasuredProgram(join(path, 'project'), START)
    assert.equal(sh(path, 'grep -rl made-up-value swimbench || true'), '')
  })

  test("passes no gate if it lacks a flag of the author's", async (t) => {
    const { codesAfter, refuseViews } = await measured(t, '-DAUDIT')
    assert.deepEqual(await codesAfter(member('new')), ['other-program'])
    await assert.rejects(codesAfter(member('old', 'slow')), { suggestion: /--build/ })
    refuseViews()
    await assert.rejects(codesAfter(member('old', 'slow')), { suggestion: /--build/ })
  })

  test("is trusted if only its version stamp differs from the author's", async (t) => {
    const { root, codesAfter } = await measured(t, '')
    const stamp = `CPPFLAGS = -DSTAMP='"$(shell git describe --always --dirty)"'`
    const stamped = (word: string): string => `const char stamp[] = STAMP;\n${member(word)}`
    commit(root, { Makefile: `${stamp}\nmember: member.c\n`, 'member.c': stamped('old') })
    write(root, { 'member.c': stamped('new') })
    sh(root, 'make -sB && touch -d tomorrow member')
    assert.deepEqual(await codesAfter(stamped('new')), [])
  })

  test("is not checked once it is the author's word", async (t) => {
    const { codesAfter } = await measured(t, '-DAUDIT', 'make member')
    assert.deepEqual(await codesAfter(member('old', 'slow')), [])
  })

  test("is asked for where both sides would run the author's program", async (t) => {
    const { root, codesAfter } = await measured(t, '')
    sh(root, 'rm Makefile')
    await assert.rejects(codesAfter(member('new')), { suggestion: /--build/ })
  })
})

test('a file that another program removes while a view is mounted is left out', {
  skip: skip || (process.getuid?.() !== 0 && 'needs root'),
}, async () => {
  await using folder = await temporaryFolder()
  const at = (name: string): string => join(folder.path, name)
  write(folder.path, { 'project/word': 'own', 'side/tree/word': 'old', file: '' })
  const mount = (other: object): string => {
    const project = { from: at('side/tree'), at: at('project'), isWritable: true, isNeeded: true }
    const plan = { folder: project.at, layer: project.from, mounts: [project, other] }
    // Descriptor 3 still leads to the folder, as that of a prepared mount does.
    const script = `mkdir gone; exec 3<gone; rmdir gone; ${process.execPath} ${MOUNTER} 2>&1 && cat project/word`
    const options = { cwd: folder.path, input: JSON.stringify(plan), encoding: 'utf8' } as const
    return spawnSync('unshare', ['--mount', 'sh', '-c', script], options).stdout.trim()
  }
  const removed = { from: '/proc/self/fd/3/.', at: at('side'), isWritable: false }
  assert.equal(mount(removed), 'old')
  assert.equal(mount({ from: at('gone'), at: at('gone'), isWritable: true }), 'old')
  assert.match(mount({ ...removed, isNeeded: true }), /side: no such file/)
  assert.match(mount({ from: at('file'), at: at('side'), isWritable: false }), /side: invalid/)
})
