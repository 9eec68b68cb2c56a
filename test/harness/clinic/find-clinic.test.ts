import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { cp, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { promisify } from 'node:util'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const SOURCES = [
  'clinic',
  'machine',
  '../analysis/readers/logs',
  '../analysis/formatting',
  '../analysis/records',
]
const SCRIPT = `
  const { findClinic } = await import('./harness/clinic/find-clinic.ts')
  try {
    console.log(JSON.stringify(findClinic(process.argv[1])))
  } catch (error) {
    console.log(error.name + ': ' + error.message + '\\n' + error.suggestion)
  }`

/** Looks for clinic from a copy of swimbench that has none installed beside it. */
async function found(base: string, project: string): Promise<string> {
  const harness = new URL('../../../harness/', import.meta.url)
  for (const name of SOURCES)
    await cp(new URL(name, harness), join(base, 'harness', name), { recursive: true })
  await writeFile(join(base, 'package.json'), '{"type":"module"}')
  const args = ['--input-type=module', '-e', SCRIPT, project]
  const options = { cwd: base, env: { ...process.env, HOME: join(base, 'home') } }
  return (await promisify(execFile)(process.execPath, args, options)).stdout.trim()
}

describe('clinic', () => {
  for (const place of ['project', 'home/.local/lib'])
    test(`is found in ${place}`, async () => {
      await using base = await temporaryFolder()
      const project = join(base.path, 'project')
      const folder = join(base.path, place, 'node_modules', 'clinic')
      await mkdir(folder, { recursive: true })
      const manifest = { name: 'clinic', version: '13.0.0', bin: { clinic: 'bin.js' } }
      await writeFile(join(folder, 'package.json'), JSON.stringify(manifest))
      const { bin, version } = JSON.parse(await found(base.path, project))
      assert.deepEqual([bin, version], [join(folder, 'bin.js'), '13.0.0'])
    })

  test('that is not installed is one clear error that says how to add it', async () => {
    await using base = await temporaryFolder()
    const said = await found(base.path, base.path)
    assert.match(said, /^ToolUnavailableError: clinic is not installed$/m)
    assert.match(said, /npm install --global --prefix ~\/\.local clinic@13/)
  })
})
