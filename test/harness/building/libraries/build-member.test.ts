import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { buildMember, examineLibrary } from '../../../../harness/building/libraries/build-member.ts'
import type { Library } from '../../../../harness/building/libraries/library.ts'
import { openSubject } from '../../../../harness/subjects/subject.ts'
import { FAKE_LIBRARY } from '../../../support/fake-library.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const WITHOUT_TOOLCHAIN: Library = {
  ...FAKE_LIBRARY,
  toolchain: { ...FAKE_LIBRARY.toolchain, findVersion: async () => undefined },
}

const build = (library: Library, place?: string) => buildMember(library, place, () => {})

function testWithCache(name: string, body: (folder: string) => Promise<void>): void {
  test(name, async () => {
    await using base = await temporaryFolder()
    const before = process.env['XDG_CACHE_HOME']
    process.env['XDG_CACHE_HOME'] = base.path
    try {
      await body(base.path)
    } finally {
      if (before === undefined) delete process.env['XDG_CACHE_HOME']
      else process.env['XDG_CACHE_HOME'] = before
    }
  })
}

describe('a member build', () => {
  testWithCache('happens once per version, also for concurrent callers', async () => {
    const built: string[] = []
    const library: Library = {
      ...FAKE_LIBRARY,
      compile: async ({ source }) => void built.push(source.version),
    }
    await Promise.all([build(library), build(library, '1.2.3'), build(library, '1.0.0')])
    await build(library)
    assert.deepEqual(built.sort(), ['v1.0.0', 'v1.2.3'])
  })

  testWithCache('happens once per compiler, and is found without one', async () => {
    const built: unknown[] = []
    for (const compiler of ['90.1', '90.1', '90.2', '90.2', '90.1', undefined]) {
      const toolchain = { ...FAKE_LIBRARY.toolchain, findVersion: async () => compiler }
      await build({ ...FAKE_LIBRARY, toolchain, compile: async () => void built.push(compiler) })
    }
    assert.deepEqual(built, ['90.1', '90.2'])
  })

  testWithCache(
    'of a commit happens again after a setting or variable has changed',
    async (folder) => {
      const [tree, settings] = [join(folder, 'swimbench-abcdef/tree'), join(folder, 'settings')]
      await mkdir(tree, { recursive: true })
      const toolchain = { ...FAKE_LIBRARY.toolchain, settingsFiles: () => [settings] }
      const library = { ...FAKE_LIBRARY, toolchain, isIn: () => true }
      const folders = new Set<string>()
      const countBuilds = async () => folders.add((await build(library, tree)).folder).size
      assert.deepEqual([await countBuilds(), await countBuilds()], [1, 1])
      await writeFile(settings, 'fast')
      assert.equal(await countBuilds(), 2)
      process.env['ANY_LEVEL'] = '1'
      assert.equal(await countBuilds().finally(() => delete process.env['ANY_LEVEL']), 3)
    },
  )

  testWithCache('with checks is cached apart, and is plain if they are unavailable', async () => {
    const built: unknown[] = []
    const notes: string[] = []
    const checkedBuild = (problem: string | undefined, wantsChecks: boolean) => {
      const checks = { name: 'bounds checks', problem: async () => problem }
      const library: Library = {
        ...FAKE_LIBRARY,
        toolchain: { ...FAKE_LIBRARY.toolchain, checks },
        compile: async ({ checked }) => void built.push(checked),
      }
      return buildMember(library, undefined, (text) => notes.push(text), wantsChecks)
    }
    const unavailable = await checkedBuild('they need a C compiler', true)
    const checked = await checkedBuild(undefined, true)
    assert.deepEqual(await checkedBuild(undefined, false), unavailable)
    assert.deepEqual([unavailable.checks, checked.checks], [undefined, 'bounds checks'])
    assert.deepEqual(built, [false, true])
    assert.match(notes[0] ?? '', /without bounds checks, because they need a C compiler/)
  })

  testWithCache("of a user's project is not timed while it has checks", async (folder) => {
    const file = join(folder, 'member')
    const open = (guard: string, checked: boolean) =>
      openSubject(
        {
          name: 'mine',
          build: `${guard}echo "$SWIMBENCH_CHECKED" >${file}`,
          command: () => [file],
        },
        { checked },
      )
    assert.notEqual((await open('', true)).program.checks, undefined)
    assert.equal(await readFile(file, 'utf8'), '1\n')
    assert.equal((await open('', false)).program.checks, undefined)
    await rm(file)
    const lazily = `test -e ${file} || `
    await open(lazily, true)
    await assert.rejects(open(lazily, false), /same program with and without SWIMBENCH_CHECKED/)
  })

  testWithCache('needs the compiler only until it is cached', async () => {
    const status = async () => (await examineLibrary(WITHOUT_TOOLCHAIN, fakeMachine())).status
    await assert.rejects(build(WITHOUT_TOOLCHAIN), {
      kind: 'missing-toolchain',
      suggestion: 'install fake',
    })
    assert.equal(await status(), 'missing')
    const first = await build(FAKE_LIBRARY)
    assert.deepEqual(await build(WITHOUT_TOOLCHAIN), first)
    assert.equal(await status(), 'ok')
  })

  testWithCache('leaves nothing in the cache when it fails', async (folder) => {
    const library: Library = {
      ...FAKE_LIBRARY,
      async compile({ output, run }) {
        await writeFile(join(output, 'half'), '')
        await run('sh', ['-c', 'echo no route; exit 1'])
      },
    }
    await assert.rejects(build(library), { kind: 'unreachable-registry' })
    assert.deepEqual(await readdir(join(folder, 'swimbench/programs')), [])
  })

  testWithCache("follows a checkout's source, and not the results stored in it", async (folder) => {
    const checkout = join(folder, 'my checkout')
    await mkdir(join(checkout, 'results'), { recursive: true })
    const buildAfter = async (file: string, text: string) => {
      await writeFile(join(checkout, file), text)
      return (await build(FAKE_LIBRARY, checkout)).folder
    }
    const first = await buildAfter('fake.manifest', 'a')
    assert.equal(await buildAfter('results/record.json', '{}'), first)
    assert.notEqual(await buildAfter('fake.manifest', 'b'), first)
    assert.equal(await buildAfter('fake.manifest', 'a'), first)
  })
})
