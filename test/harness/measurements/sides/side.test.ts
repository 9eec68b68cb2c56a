import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { PRESETS } from '../../../../agent/protocol/presets.ts'
import { UnmeasurableError } from '../../../../harness/building/checkout/build-checkout.ts'
import { resolveRevision } from '../../../../harness/building/checkout/revision.ts'
import { startCommand } from '../../../../harness/machine/command.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import {
  buildSide,
  type ProjectCommands,
  refuseOverwritten,
  resolveSide,
} from '../../../../harness/measurements/sides/side.ts'
import { openSubject } from '../../../../harness/subjects/subject.ts'
import { isGone } from '../../../support/short-run.ts'
import { openedFolder, temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository } from '../../../support/tiny-repository.ts'

const COMMAND = './mine --bind {address} --join {seeds}'
const building = {
  signal: new AbortController().signal,
  observer: { note() {}, busy() {} },
}

describe('a side of a measurement', () => {
  test('may be a command, which needs no repository', async () => {
    await using folder = await temporaryFolder()
    const revision = await resolveSide(folder.path, COMMAND)
    assert.deepEqual([revision.commit, revision.checkout], [null, COMMAND])
    const { program, settings } = await buildSide(folder.path, revision, building)
    assert.equal(program.name, 'mine')
    // Its spans would not be used.
    assert.equal(settings?.spans, false)
  })

  test('is otherwise a commit, which needs a repository', async () => {
    await using folder = await temporaryFolder()
    await assert.rejects(resolveSide(folder.path, 'main'), UserError)
  })
})

const START = './bin/member --bind {address} --join {seeds}'
const BUILD = 'mkdir bin && cp member bin'
const MEMBER = {
  addresses: ['127.0.0.1:9000'],
  join: [],
  clusterName: 'test',
  seed: 1,
  protocol: PRESETS.lan,
  spans: false,
  transport: 'auto',
} as const

/** A project with two commits, whose members print the commit that they were built from. */
async function workshop() {
  const base = await temporaryFolder()
  const repository = await TinyRepository.create(base.path)
  for (const word of ['one', 'two']) {
    repository.write('part/notes', word)
    repository.write('member', `#!/bin/sh\necho ${word} "$@"\n`)
    repository.git('add', '--all')
    repository.git('update-index', '--chmod=+x', 'member')
    repository.git('commit', '--quiet', '-m', word)
  }
  const notes: string[] = []
  const build = async (ref: string, commands: ProjectCommands, place = '', more = {}) =>
    buildSide(join(repository.path, place), await resolveRevision(repository.path, ref), {
      ...more,
      project: commands,
      cache: join(base.path, 'cache'),
      signal: new AbortController().signal,
      observer: { note: (text) => void notes.push(text) },
    })
  return { notes, build, repository, [Symbol.asyncDispose]: () => base[Symbol.asyncDispose]() }
}

describe('a commit of a project without built-in support', () => {
  test('is started once to find its files, unless it is opened as a simulator', async () => {
    await using shop = await workshop()
    await using shared = await openedFolder()
    const mark = join(shared.path, 'started')
    const commands = { build: `${BUILD} && echo 'touch "${mark}"' >> bin/member`, start: START }
    await shop.build('main', commands, '', { open: openSubject })
    assert.equal(existsSync(mark), false)
    await shop.build('main', commands)
    assert.equal(existsSync(mark), true)
  })

  test('is built by its own command, once, and its members run in its checkout', async () => {
    await using shop = await workshop()
    const { program } = await shop.build('main~1', { build: BUILD, start: START })
    const { file, args, cwd = '' } = program.start(MEMBER)
    assert.ok(existsSync(join(cwd, 'bin/member')))
    await using member = await startCommand(file, args, { cwd })
    assert.equal((await member.lines().next()).value, 'one --bind 127.0.0.1:9000')
    shop.notes.length = 0
    await shop.build('main~1', { build: BUILD, start: START })
    assert.doesNotMatch(shop.notes.join('\n'), /Building/)
    await shop.build('main~1', { build: `${BUILD} && ls`, start: START })
    assert.match(shop.notes.join('\n'), /^Building main~1/m)
  })

  test('that does not build is reported with the last output of the build', async () => {
    await using shop = await workshop()
    const building = shop.build('main', { build: 'cp nothing bin', start: START })
    await assert.rejects(building, (error) => {
      assert.ok(error instanceof UnmeasurableError)
      assert.match(error.message, /^main \(\w{8}\) does not build \(exit code 1\)\n.+/)
      return true
    })
  })

  test('is built in the subfolder from which the command was run', async () => {
    await using shop = await workshop()
    // Waiting for the server that the build leaves running would hang this test.
    const build = 'NAME=built; cp ../member "$NAME" && (sleep 3600 & echo $! >server.pid)'
    const { program } = await shop.build(
      'main',
      { build, start: './built {address} {seeds}' },
      'part/',
    )
    const { file, cwd } = program.start(MEMBER)
    const server = Number(readFileSync(join(cwd ?? '', 'server.pid'), 'utf8'))
    if (!isGone(server)) process.kill(server)
    assert.match(cwd ?? '', /\/part\/?$/)
    assert.ok(existsSync(file))
    shop.repository.write('nowhere/new', '')
    await assert.rejects(
      shop.build('main', { start: START }, 'nowhere'),
      /main \(\w{8}\) has no folder nowhere/,
    )
  })

  test('is started by the adapter file of each commit', async () => {
    await using shop = await workshop()
    for (const warmupMs of [1000, 2000]) {
      const adapter = `{ name: 'mine', warmupMs: ${warmupMs}, command: ({ address }) => ['./member', address] }`
      shop.repository.write('mine.mjs', `export default ${adapter}`)
      shop.repository.commit({})
    }
    const before = process.cwd()
    process.chdir(shop.repository.path)
    try {
      const builds = [
        await shop.build('main~1', { start: './mine.mjs' }),
        await shop.build('main', { start: './mine.mjs' }),
      ]
      assert.deepEqual(
        builds.map(({ program }) => program.warmupMs),
        [1000, 2000],
      )
    } finally {
      process.chdir(before)
    }
  })

  test('is refused with a built-in name that is not in the checkout', async () => {
    await using shop = await workshop()
    for (const start of ['consul', 'memberlist@v0.7.0']) {
      await assert.rejects(shop.build('main', { start }), { exitCode: 2, message: /same program/ })
    }
  })
})

test('the base is checked again after any build, but not after a command that was only started', async () => {
  const isChecked = async (program: object, source: object) => {
    let checks = 0
    await refuseOverwritten([{ confirm: async () => checks++ }, { program, source }])
    return checks === 1
  }
  const typed = { typedCommand: COMMAND }
  assert.equal(await isChecked(typed, { tree: 'a' }), false)
  assert.equal(await isChecked(typed, { tree: 'a', buildCommand: 'make' }), true)
  assert.equal(await isChecked({}, { tree: 'a' }), true)
})
