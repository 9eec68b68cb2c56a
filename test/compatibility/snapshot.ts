/** `npx node test/compatibility/snapshot.ts NAME` records the exports, commands, names and built types for a new release. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { commandSurface } from '../support/command-surface.ts'
import { readApi } from './api/read-api.ts'
import { readNames } from './names.ts'
import { exportSurface } from './surface.ts'

const [release] = process.argv.slice(2)
if (release === undefined) throw new Error('usage: npx node test/compatibility/snapshot.ts NAME')
const folder = new URL(`../fixtures/released/${release}/`, import.meta.url)
// Fails for an existing release, whose snapshots must not change.
mkdirSync(folder)
const root = fileURLToPath(new URL('../..', import.meta.url))
const snapshots = {
  exports: exportSurface(),
  commands: await commandSurface(),
  names: await readNames(root),
}
for (const [name, snapshot] of Object.entries(snapshots)) {
  writeFileSync(new URL(`${name}.json`, folder), `${JSON.stringify(snapshot, null, 2)}\n`)
}
const api = await readApi(root)
writeFileSync(new URL('api.json.gz', folder), gzipSync(JSON.stringify(api)))
