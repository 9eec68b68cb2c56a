/** The samples in the README and the manual match what the commands print. */
import assert from 'node:assert/strict'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { findScenario } from '../../harness/run/scenarios/find-scenario.ts'
import { cli } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const ROOT = new URL('../../', import.meta.url)
const README = await readFile(new URL('README.md', ROOT), 'utf8')

describe('README', () => {
  test('shows the real output of its first command', async () => {
    await using folder = await temporaryFolder()
    const [, shown = ''] = /```text\n(4 swimbench agents[\s\S]*?)```/.exec(README) ?? []
    const [, command = ''] = /npx swimbench (run [^\n#]*\w)/.exec(README) ?? []
    // Use free ports and a separate folder, because other clusters may be running on this machine.
    const args = [...command.split(' '), '--base-port', '0', '--out', folder.path]
    const { code, stdout, stderr } = await cli(args, {
      environment: { COLUMNS: '80' },
      isUnmodified: true,
    })
    assert.equal(code, 0, stderr)
    assert.deepEqual(shapeOf(stdout), shapeOf(shown))
  })

  test('links to a guide with the diagnosis of the sample logs', async () => {
    const guide = await readFile(new URL('docs/guides/diagnosing.md', ROOT), 'utf8')
    const [, shown] = /```text\n([\s\S]*?)```/.exec(guide)
    const cwd = fileURLToPath(new URL('test/fixtures/udp-blocked/', ROOT))
    const files = (await readdir(cwd)).filter((name) => name.endsWith('.gz'))
    const { stdout } = await cli(['explain', ...files], { cwd, environment: { COLUMNS: '100' } })
    assert.equal(stdout.slice(0, shown.length), shown)
  })

  test('links to a page with a scenario that can be run', async () => {
    await using folder = await temporaryFolder()
    const page = await readFile(new URL('docs/reference/scenarios.md', ROOT), 'utf8')
    const [, scenario = ''] = /```ts\n([\s\S]*?)```/.exec(page) ?? []
    const file = join(folder.path, 'two-faults.ts')
    await writeFile(file, scenario)
    assert.deepEqual((await findScenario(file)).needs, ['network', 'key'])
  })
})

/**
 * Reduces a report to its section headings and row labels, in order. Values, sentences, warnings, and the run's name
 * and time are dropped. The times decide which rows have a bar, and their order, so those count as one row.
 */
function shapeOf(report: string): string[] {
  const body = report.slice(report.indexOf('\n\n'))
  const lines = body.replace(/(?:^.* [█-▏]+\n)+/gm, '  rows with bars  █\n').split('\n')
  // A heading starts in the first column. A row is indented by two spaces, with a gap before its values.
  return lines.flatMap((line) => {
    const [, heading, row] = /^(?:(\S.*)| {2}(\S.*?) {2,}\S.*)$/.exec(line) ?? []
    const label = heading ?? row
    return label === undefined ? [] : [label.replace(/[\d.]+/g, '#')]
  })
}
