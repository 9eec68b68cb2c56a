import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { resolveSource } from '../../../../harness/building/libraries/source.ts'
import { FAKE_LIBRARY } from '../../../support/fake-library.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'

describe('the text after @', () => {
  test("is spelled the registry's way, with or without a v", async () => {
    for (const pinned of ['v1.2.3', '1.2.3']) {
      for (const place of [undefined, '1.2.3', 'v1.2.3']) {
        assert.deepEqual(await resolveSource({ ...FAKE_LIBRARY, pinned }, place, fakeMachine()), {
          from: 'release',
          version: pinned,
          isPinned: true,
        })
      }
    }
  })

  test('is resolved if it is a branch, so that the cache never holds a moving name', async () => {
    const library = { ...FAKE_LIBRARY, resolve: async () => 'v1.3.0' }
    assert.deepEqual(await resolveSource(library, 'main', fakeMachine()), {
      from: 'release',
      version: 'v1.3.0',
      isPinned: false,
    })
    await assert.rejects(resolveSource(FAKE_LIBRARY, 'main', fakeMachine()), { exitCode: 2 })
  })

  test('never reaches a build tool if it could be an option or manifest syntax', async () => {
    const library = { ...FAKE_LIBRARY, resolve: async () => assert.fail('resolved') }
    const places = [
      '--help',
      '-1.2.3',
      '1.2.3 x',
      '1.2.3\n',
      '1.2.3"',
      '1.2.3<a>',
      '1.2.3;a',
      '[1,2)',
      '1.2.*',
      '1.2.3/../x',
      '..',
      '1'.repeat(500),
    ]
    for (const place of places) {
      await assert.rejects(resolveSource(library, place, fakeMachine()), { exitCode: 2 }, place)
    }
  })
})
