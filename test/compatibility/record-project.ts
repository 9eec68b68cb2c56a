/**
 * `node test/compatibility/record-project.ts RELEASE MAIN.js < COMMANDS` records a built release's `project.json`.
 * Each line of the input is a JSON list of arguments.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { type ProjectRow, runInProject } from './projects.ts'
import { RELEASES, releasedFile } from './releases.ts'
import { keyPaths } from './surface.ts'

/** Deeper keys depend on what was measured. `json-keys.json` has them for stored results. */
const DEPTH_MAX = 2
/** So do these. */
const OCCASIONAL =
  /^\.(?:rttWithheld|requestKinds|unpairedShare|rttAssumptions|otherRequests|leftoverRequests|resources|cpuDelay)\b/

const [name, main] = process.argv.slice(2)
const release = RELEASES.find((one) => one === name)
if (release === undefined || main === undefined)
  throw new Error('usage: record-project.ts RELEASE MAIN.js, with one command per line on stdin')
const rows: ProjectRow[] = []
for (const line of readFileSync(0, 'utf8').trim().split('\n')) {
  const args: string[] = JSON.parse(line)
  const { code: exit, stdout } = await runInProject(release, args, { entry: resolve(main) })
  const keys = keyPaths(JSON.parse(stdout)).filter(
    (path) => path.split('.').length - 1 <= DEPTH_MAX && !OCCASIONAL.test(path),
  )
  rows.push({ args, exit, keys })
}
// Fails for an existing table, which must not change.
writeFileSync(releasedFile(release, 'project.json'), `${JSON.stringify(rows, null, 2)}\n`, {
  flag: 'wx',
})
