import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { renderPage } from '../../../../analysis/documents/render/page.ts'
import { sheetOf } from '../../../../analysis/stacks/graph/graph-sheet.ts'
import type { Profile } from '../../../../analysis/stacks/profile.ts'
import { arbitraryProfile, profileFrom } from '../../../support/arbitrary-profile.ts'
import { HOSTILE } from '../../../support/hostile-record.ts'
import { NO_ASSETS } from '../../../support/no-assets.ts'

const pageOf = (...profiles: readonly Profile[]) => {
  const graph = { kind: 'graph', sheets: profiles.map(sheetOf), inWords: [] } as const
  return renderPage({ command: 'x', title: 'x', about: [], blocks: [graph] }, NO_ASSETS)
}

test('a flame graph contains profile data only as escaped text or escaped JSON', () => {
  const name = HOSTILE.replaceAll(/[;@]/g, '')
  const page = pageOf(profileFrom({ [`${name};f${name}@</script>`]: 3 }))
  assert.equal(page.match(/<script/g)?.length, page.match(/<\/script>/g)?.length)
  assert.ok(!page.includes('<img'))
  assert.ok(!/\p{Cc}/u.test(page.replaceAll('\n', '')), 'control characters are spelt out')
  const json = /<script type="application\/json" id="profiles">(.*)<\/script>/.exec(page)?.[1]
  assert.ok(json !== undefined && !json.includes('<'))
  assert.ok(JSON.parse(json)[0].frames[0].name.includes('</script>'))
})

test('a flame graph renders for any profile, and without one', async () => {
  await fc.assert(
    fc.property(arbitraryProfile(), (profile) => {
      assert.ok(pageOf(profile).endsWith('</html>\n'))
    }),
    { numRuns: 30 },
  )
  assert.ok(pageOf().endsWith('</html>\n'))
})
