import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  cacheFolder,
  foldersOfBuild,
  listBuilds,
  lockCache,
  readMark,
  writeMark,
} from '../../../../harness/building/checkout/build-cache.ts'
import { findProgram } from '../../../../harness/machine/command.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const NEVER = new AbortController().signal
const cannotLock = findProgram('flock') === undefined && findProgram('lockf') === undefined
const skip = cannotLock && process.env['CI'] === undefined ? 'apt-get install util-linux' : false

const mark = (number: number) => ({
  checkout: `commit-${number}`,
  repository: '/nowhere',
  installed: '',
  node: process.version,
})

describe('the cache', () => {
  test('is under XDG_CACHE_HOME, or else in the home folder', () => {
    assert.equal(cacheFolder({ XDG_CACHE_HOME: '/caches' }), '/caches/swimbench/builds')
    for (const unfit of [{}, { XDG_CACHE_HOME: '' }, { XDG_CACHE_HOME: 'relative' }]) {
      assert.match(cacheFolder(unfit), /^\/.*\/\.cache\/swimbench\/builds$/)
    }
  })

  test('lists only complete builds', async () => {
    await using base = await temporaryFolder()
    for (const number of [2, 1, 3]) {
      await writeMark(foldersOfBuild(base.path, `commit-${number}`).folder, mark(number))
    }
    const { folder } = foldersOfBuild(base.path, 'half')
    await writeMark(folder, { ...mark(4), installed: 7 })
    assert.equal(await readMark(folder), undefined)
    const builds = await listBuilds(base.path)
    assert.deepEqual(builds.map(({ mark }) => mark.checkout).sort(), [
      'commit-1',
      'commit-2',
      'commit-3',
    ])
  })
})

describe('the lock', { skip }, () => {
  test('blocks a second caller until the first releases it', async () => {
    await using base = await temporaryFolder()
    const events: string[] = []
    const { promise: isWaiting, resolve } = Promise.withResolvers<void>()
    const first = await lockCache(base.path, NEVER, () => events.push('the first waits'))
    const second = lockCache(base.path, NEVER, resolve).then(async (lock) => {
      events.push('second')
      await lock[Symbol.asyncDispose]()
    })
    await isWaiting
    events.push('first lets go')
    await first[Symbol.asyncDispose]()
    await second
    assert.deepEqual(events, ['first lets go', 'second'])
  })

  test('of one project does not block another', async () => {
    await using base = await temporaryFolder()
    await using _first = await lockCache(base.path, NEVER, () => {}, '/one')
    const deadline = AbortSignal.timeout(20_000)
    await using _second = await lockCache(base.path, deadline, () => {}, '/other')
    assert.equal(deadline.aborted, false)
  })

  test('is no longer awaited after an interruption', async () => {
    await using base = await temporaryFolder()
    await using _first = await lockCache(base.path, NEVER, () => {})
    const interruption = new AbortController()
    await assert.rejects(
      lockCache(base.path, interruption.signal, () => interruption.abort()),
      { name: 'AbortError' },
    )
  })
})
