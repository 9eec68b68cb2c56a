import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { readDirectives } from '../../../../harness/building/libraries/go-mod.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const GO_MOD = `module a.org/a
require b.org/b v1.0.0
// replace b.org/b => b.org/old v1.0.0
replace ( // forks (two)
	b.org/b v1.0.0 => "./my fork" // ours

	c.org/c => d.org/c v1.2.0
)
replace e.org/e => ./missing
exclude f.org/f v1.0.0
`

test('the directives of go.mod are repeated or reported, however the file was saved', async () => {
  await using folder = await temporaryFolder()
  const fork = join(folder.path, 'my fork')
  mkdirSync(fork)
  for (const text of [GO_MOD, `\ufeff${GO_MOD.replaceAll('\n', '\r\n')}`, GO_MOD.trim()]) {
    writeFileSync(join(folder.path, 'go.mod'), text)
    assert.deepEqual(readDirectives(folder.path), {
      lines: [
        `replace b.org/b v1.0.0 => "${fork}"`,
        'replace c.org/c => d.org/c v1.2.0',
        'exclude f.org/f v1.0.0',
      ],
      folders: [fork],
      unusable: [{ verb: 'replace', text: 'e.org/e => ./missing' }],
    })
  }
})
