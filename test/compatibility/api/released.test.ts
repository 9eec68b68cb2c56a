/** The built package keeps every released signature, down to the fields of its arguments and results. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import { RELEASES, releasedFile } from '../releases.ts'
import { findBreaks } from './find-breaks.ts'
import { readApi } from './read-api.ts'

const current = await readApi(join(import.meta.dirname, '../../..'))

// Some types of earlier releases differ from those of later ones. Their strict programs cover them instead.
for (const release of RELEASES.slice(RELEASES.indexOf('9025641'))) {
  test(`no type breaks a program for ${release}`, () => {
    const released = JSON.parse(
      gunzipSync(readFileSync(releasedFile(release, 'api.json.gz'))).toString(),
    )
    assert.deepEqual(findBreaks(released, current), [])
  })
}
