/** `node test/compatibility/record-verdicts.ts RELEASE MAIN.js < COMMANDS` records a built release's `verdicts.json`. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { RELEASES, releasedFile } from './releases.ts'
import { prepareFolder, rowOf } from './verdicts.ts'

const [name, main] = process.argv.slice(2)
const release = RELEASES.find((one) => one === name)
if (release === undefined || main === undefined)
  throw new Error('usage: record-verdicts.ts RELEASE MAIN.js, with one command per line on stdin')
await using folder = await temporaryFolder()
prepareFolder(release, folder.path)
const rows = readFileSync(0, 'utf8')
  .trim()
  .split('\n')
  .map((command) => {
    const args = [resolve(main), ...command.split(' '), '--json']
    const options = { cwd: folder.path, encoding: 'utf8', maxBuffer: 2 ** 26 } as const
    const { status, stdout, stderr } = spawnSync(process.execPath, args, options)
    if (status === null) throw new Error(`${command} was killed: ${stderr}`)
    return `  ${JSON.stringify(rowOf(command, status, stdout))}`
  })
// Fails for an existing table, which must not change.
writeFileSync(releasedFile(release, 'verdicts.json'), `[\n${rows.join(',\n')}\n]\n`, { flag: 'wx' })
