import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { agentEntry } from '../../../../agent/entry.ts'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { UnmeasurableError } from '../../../../harness/building/checkout/build-checkout.ts'
import { resolveRevision } from '../../../../harness/building/checkout/revision.ts'
import { buildAgent } from '../../../../harness/measurements/sides/build-agent.ts'
import type { MemberOptions } from '../../../../harness/subjects/implementation.ts'
import { ownAgent } from '../../../../harness/subjects/own-agent.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository, type TinySettings } from '../../../support/tiny-repository.ts'

const MEMBER: MemberOptions = {
  addresses: ['127.0.0.1:9000'],
  join: [],
  clusterName: 'test',
  seed: 1,
  protocol: configFrom('default'),
  spans: false,
  transport: 'auto',
}

/** A repository with these commits, and a cache. */
async function workshop(...history: readonly TinySettings[]) {
  const base = await temporaryFolder()
  const repository = await TinyRepository.create(base.path)
  repository.commit(...history)
  const cache = join(base.path, 'cache')
  const notes: string[] = []
  const doing: string[] = []
  return {
    base,
    repository,
    cache,
    notes,
    doing,
    async build(ref: string | undefined, signal: AbortSignal = new AbortController().signal) {
      const revision = await resolveRevision(repository.path, ref)
      const note = (text: string) => notes.push(text)
      const busy = (text = '') => doing.push(text)
      const program = await buildAgent(repository.path, revision, {
        cache,
        signal,
        observer: { note, busy },
      })
      return { revision, program, tree: program.build }
    },
    [Symbol.asyncDispose]: () => base[Symbol.asyncDispose](),
  }
}

describe('a build', () => {
  test('starts with the Node options of its own commit', async () => {
    await using shop = await workshop()
    const flags = 'export const agentNodeFlags = (...given) => [`--title=` + given.join()]'
    shop.repository.write('agent/process/node-flags.js', flags)
    shop.repository.write('agent/main.js', '')
    shop.repository.write(
      'build.js',
      "import fs from 'node:fs'; fs.cpSync('agent', 'dist/agent', { recursive: true })",
    )
    shop.repository.commit({})
    const { tree, program } = await shop.build('HEAD')
    assert.deepEqual(program.start(MEMBER).args.slice(0, 2), [
      `--title=1,1000,${process.versions.node}`,
      join(tree, 'dist/agent/main.js'),
    ])
  })

  test('is made of the commit and not of the working tree, with its own packages', async () => {
    await using shop = await workshop({ delayUs: 1 }, { delayUs: 2 })
    shop.repository.change({ delayUs: 3 })
    const { tree, program, revision } = await shop.build('HEAD~1')
    const settings = await readFile(join(tree, 'dist/agent/settings.json'), 'utf8')
    assert.deepEqual(JSON.parse(settings), { delayUs: 1 })
    // It starts like the installed agent, but this commit asks for no Node options.
    const { file, args } = ownAgent().start(MEMBER)
    assert.deepEqual(program.start(MEMBER), {
      file,
      args: args.slice(args.indexOf(agentEntry())).with(0, join(tree, 'dist/agent/main.js')),
    })
    assert.equal(program.commit, revision.commit)
    assert.match(
      shop.notes.join('\n'),
      /^Building HEAD~1 \(\w{8}\): change 1.*\nBuilt HEAD~1 .* The cache in \/.* of its 4.* GiB\.$/,
    )
    assert.ok(shop.doing.some((text) => /installing the packages of HEAD~1 .*\d s/.test(text)))
    const log = await readFile(join(tree, '..', 'build.log'), 'utf8')
    assert.match(log, /^\$ npm ci --include=dev.*^\$ npm run build/ms)
  })

  test('is reused once it has been built', async () => {
    await using shop = await workshop({})
    const first = await shop.build('main')
    shop.notes.length = 0
    assert.equal((await shop.build('HEAD')).tree, first.tree)
    assert.deepEqual(shop.notes, [])
  })

  test('that was interrupted is built again', async () => {
    await using shop = await workshop({})
    const { tree } = await shop.build('main')
    await rm(join(tree, '..', 'build.json'))
    await writeFile(join(tree, 'dist/agent/main.js'), 'half of')
    await shop.build('main')
    assert.match(shop.notes.join('\n'), /Building main.*Building main/s)
    assert.doesNotMatch(await readFile(join(tree, 'dist/agent/main.js'), 'utf8'), /^half of/)
  })

  test('that was made with another Node is made again', async () => {
    await using shop = await workshop({})
    const { tree } = await shop.build('main')
    const path = join(tree, '..', 'build.json')
    const mark = JSON.parse(await readFile(path, 'utf8'))
    await writeFile(path, JSON.stringify({ ...mark, node: 'v1.0.0' }))
    await shop.build('main')
    assert.match(shop.notes.join('\n'), /Building main.*Building main/s)
  })

  test('whose folder was removed is built again', async () => {
    await using shop = await workshop({})
    const { tree } = await shop.build('main')
    await rm(shop.cache, { recursive: true })
    assert.equal((await shop.build('main')).tree, tree)
    assert.ok(existsSync(join(tree, 'dist/agent/main.js')))
  })

  test('of the working tree includes its uncommitted changes', async () => {
    await using shop = await workshop({ delayUs: 1 })
    shop.repository.change({ delayUs: 4 })
    const { tree, revision } = await shop.build(undefined)
    const settings = await readFile(join(tree, 'dist/agent/settings.json'), 'utf8')
    assert.deepEqual(JSON.parse(settings), { delayUs: 4 })
    assert.equal(revision.commit?.dirty, true)
  })

  test('that two callers request at once is built only once', async () => {
    await using shop = await workshop({})
    const [one, other] = await Promise.all([shop.build('main'), shop.build('main')])
    assert.equal(one.tree, other.tree)
    assert.equal(shop.notes.filter((note) => note.startsWith('Building')).length, 1)
  })
})

describe('a commit that cannot be built', () => {
  test('is reported with its last output and the path of the log, and only the log is kept', async () => {
    await using shop = await workshop({ failsToBuild: true })
    await assert.rejects(shop.build('main'), (error) => {
      assert.ok(error instanceof UnmeasurableError)
      assert.match(error.message, /^main \(\w{8}\) does not build \(exit code 1\)/)
      assert.match(error.message, /Error: this does not build/)
      assert.match(error.suggestion ?? '', /build\.log$/)
      return true
    })
    const [sha = ''] = shop.repository.shas
    assert.deepEqual(await readdir(join(shop.cache, sha)), ['build.log'])
    assert.equal(shop.repository.git('worktree', 'list').split('\n').length, 1)
  })

  test('because its lock file does not match is reported with that reason', async () => {
    await using shop = await workshop({})
    shop.repository.git('rm', '--quiet', 'package-lock.json')
    shop.repository.git('commit', '--quiet', '-m', 'no lockfile')
    await assert.rejects(
      shop.build('main'),
      /packages of main .* could not be installed \(exit code/,
    )
  })

  test('because it has no package.json is reported with that reason', async () => {
    await using shop = await workshop({})
    shop.repository.git('rm', '--quiet', 'package.json')
    shop.repository.git('commit', '--quiet', '-m', 'no manifest')
    await assert.rejects(shop.build('main'), /main \(\w{8}\) has no package\.json/)
  })

  test('because its build produces no agent is reported with that reason', async () => {
    await using shop = await workshop({})
    shop.repository.write('build.js', '')
    await assert.rejects(shop.build(undefined), /did not produce dist\/agent\/main\.js/)
  })

  test('because of Ctrl-C leaves nothing behind', async () => {
    await using shop = await workshop({})
    shop.repository.write('build.js', 'setInterval(() => {}, 1000)')
    const interruption = new AbortController()
    const building = shop.build(undefined, interruption.signal)
    const deadline = performance.now() + 30_000
    while (shop.notes.length === 0 && performance.now() < deadline) {
      await sleep(50)
    }
    interruption.abort()
    await assert.rejects(building, /interrupted while building/)
    assert.equal(shop.repository.git('worktree', 'list').split('\n').length, 1)
  })
})

test('packages that were installed for the same files are copied, unless their installation runs scripts', async () => {
  await using shop = await workshop({ delayUs: 1 }, { delayUs: 2 })
  const stepsOf = async (tree: string) => {
    const log = await readFile(join(tree, '..', 'build.log'), 'utf8')
    return log.split('\n').filter((line) => line.startsWith('$ '))
  }
  const { tree } = await shop.build('HEAD~1')
  // npm creates no node_modules folder if there is nothing to install.
  await mkdir(join(tree, 'node_modules'), { recursive: true })
  await writeFile(join(tree, 'node_modules', 'a-package.js'), '')
  const copied = (await shop.build('HEAD')).tree
  assert.match((await stepsOf(copied)).join(), /^\$ cp -a \S+node_modules \S+,\$ npm run build$/)
  assert.ok(existsSync(join(copied, 'node_modules', 'a-package.js')))

  for (const name of ['package.json', 'package-lock.json']) {
    const text = await readFile(join(shop.repository.path, name), 'utf8')
    shop.repository.write(name, text.replaceAll('1.0.0', '1.1.0'))
  }
  assert.match((await stepsOf((await shop.build(undefined)).tree)).join(), /^\$ cp /)

  const scripts = { build: 'node build.js', prepare: 'node --version' }
  shop.repository.write('package.json', JSON.stringify({ name: 'tiny', version: '1.0.0', scripts }))
  await mkdir(join((await shop.build(undefined)).tree, 'node_modules'), { recursive: true })
  shop.repository.write('new.txt', '')
  assert.match((await stepsOf((await shop.build(undefined)).tree)).join(), /^\$ npm ci/)
})
