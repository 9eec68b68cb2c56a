/** A folder as the subject, through the command line and with the mock executor. */

import assert from 'node:assert/strict'
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { findImplementation, KNOWN } from '../../../harness/subjects/registry.ts'
import { sampleCommand } from '../../../harness/subjects/sample-command.ts'
import { ADAPTER, adaptedProject, adapterText, builtBy } from '../../support/adapted-project.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../support/mocks.ts'

useMocks(noVirtualNetwork)

type Project = Awaited<ReturnType<typeof adaptedProject>>

const CHECK = ['check', '--case', 'crash', '--attempts', '1', '--json']
const COMPARE = ['--blocks', '1', '--duration', '1s', '--nodes', '2', '--serial', '--no-explain']
const GO_MOD = 'module github.com/hashicorp/memberlist\n'

async function checked(project: Project, args: string[] = [], cwd = project.path) {
  const { executor, measured } = mockContext()
  const result = await project.cli([...CHECK, ...args], { executor, cwd })
  return { ...result, program: measured()[0]?.program }
}

/** What the base and the candidate had built. It is read during their runs, because the checkouts go when the command ends. */
async function compared(project: Project, args: string[], cwd = project.path, read = builtBy) {
  const built = new Map<string, string>()
  const { executor } = mockContext(({ name, program }) => {
    built.set(name.includes('base') ? 'base' : 'candidate', read(program))
  })
  const { code, stderr } = await project.cli(['compare', ...args, ...COMPARE], { executor, cwd })
  assert.equal(code, 0, stderr)
  return [built.get('base'), built.get('candidate')]
}

describe('a project with an adapter', () => {
  test('is built from its current files, wherever the command is run', async () => {
    await using project = await adaptedProject()
    const [sha] = project.commit('committed')
    project.write(ADAPTER, adapterText())
    project.write('src/other', '')
    const calls: [string[], string][] = [
      [['.'], project.path],
      [[], project.path],
      [[], join(project.path, 'src')],
      [['my project'], project.base],
      [[join(project.path, ADAPTER)], project.base],
    ]
    for (const [index, [args, cwd]] of calls.entries()) {
      project.write('source', `edit ${index}`)
      const { program } = await checked(project, args, cwd)
      assert.deepEqual(
        [builtBy(program), program?.commit?.sha, program?.commit?.dirty],
        [`edit ${index}`, sha, true],
      )
    }
    assert.equal((await checked(project, ['swimbench'])).program?.isOurs, true)
  })

  test('is not measured if its build fails', async () => {
    await using project = await adaptedProject()
    project.write(ADAPTER, adapterText('echo no such crate >&2; exit 3'))
    const { code, stdout, program } = await checked(project)
    assert.deepEqual([code, program], [1, undefined])
    assert.equal(JSON.parse(stdout).error.message, 'mine does not build\nno such crate')
  })

  test('is compared without flags, also if the commits lack the adapter', async () => {
    await using project = await adaptedProject()
    project.commit('old', 'new')
    project.write(ADAPTER, adapterText())
    project.write('source', 'edited')
    project.write('src/package.json', '{}')
    assert.deepEqual(await compared(project, ['HEAD~1', 'HEAD']), ['old', 'new'])
    // Two commits are measured again, although their results are stored.
    assert.deepEqual(await compared(project, ['HEAD~1', 'HEAD']), ['old', 'new'])
    assert.deepEqual(await compared(project, ['main'], join(project.path, 'src')), [
      'new',
      'edited',
    ])
    assert.deepEqual(await compared(project, ['main', '.']), ['new', 'edited'])
    assert.deepEqual(await compared(project, ['main', '--start', '.']), ['new', 'edited'])
    assert.deepEqual(await compared(project, ['main', '--build', 'printf x > built']), ['x', 'x'])
    project.write(ADAPTER, adapterText('cat source source > built'))
    assert.deepEqual(await compared(project, ['HEAD~1', 'HEAD']), ['oldold', 'newnew'])
  })

  test('builds a commit as the adapter of that commit says', async () => {
    await using project = await adaptedProject()
    project.write(ADAPTER, adapterText('printf make > built'))
    project.git('add', ADAPTER)
    project.commit('one')
    project.write(ADAPTER, adapterText('printf cargo > built'))
    assert.deepEqual(await compared(project, ['main']), ['make', 'cargo'])
  })

  test('gives each commit its own file for an absolute path into the working tree', async () => {
    await using project = await adaptedProject()
    project.commit('one', 'two')
    project.write(
      ADAPTER,
      adapterText().replace("'true'", JSON.stringify(join(project.path, 'built'))),
    )
    project.write('built', 'two')
    const started = (program) => readFileSync(sampleCommand(program, PRESETS.default).file, 'utf8')
    const files = await compared(project, ['HEAD~1', 'HEAD'], project.path, started)
    assert.deepEqual(files, ['one', 'two'])
  })

  test('is not measured at a commit that lacks the program and has nothing to build it', async () => {
    await using project = await adaptedProject()
    project.commit('one', 'two')
    copyFileSync('/bin/true', join(project.path, 'built'))
    project.write(ADAPTER, "export default { name: 'mine', command: () => ['./built'] }")
    const { executor, measured } = mockContext()
    const { code, stderr } = await project.cli(['compare', 'HEAD~1', ...COMPARE], { executor })
    assert.deepEqual([code, measured().length], [1, 0])
    assert.match(stderr, /HEAD~1 has no \.\/built[\s\S]*--build/)
    const build = ['--build', 'cp source built']
    assert.deepEqual(await compared(project, ['HEAD~1', ...build]), ['one', 'two'])
  })

  test('does not replace the subject of a resumed check', async () => {
    await using project = await adaptedProject()
    await checked(project)
    project.write(ADAPTER, 'throw new Error("loaded")')
    const { stdout } = await project.cli(['check', '--resume', 'latest', '--json'], mockContext())
    assert.equal(JSON.parse(stdout).command, 'swimbench check')
  })

  test('is never loaded by explain, report, history or help', async () => {
    await using project = await adaptedProject()
    await checked(project)
    const marker = join(project.base, 'loaded')
    project.write(ADAPTER, `require('node:fs').writeFileSync(${JSON.stringify(marker)}, '')`)
    const calls = [
      'explain .',
      'report',
      'report .',
      'report latest',
      'history',
      '--help',
      'check --help',
      'check --list',
    ]
    for (const call of calls) await project.cli(call.split(' '))
    assert.equal(existsSync(marker), false)
    await checked(project)
    assert.equal(existsSync(marker), true)
  })

  test('is not looked for above the repository', async () => {
    await using project = await adaptedProject()
    writeFileSync(join(project.base, ADAPTER), adapterText())
    assert.equal((await checked(project)).program?.isOurs, true)
  })
})

describe("a library's checkout", () => {
  test('is that library, unless it has an adapter', async () => {
    await using project = await adaptedProject()
    project.write('go.mod', GO_MOD)
    const library = findImplementation(project.path)
    assert.equal(library.name, 'memberlist')
    assert.ok(!KNOWN.some((one) => one === library) && library.simulated)
    project.write(ADAPTER, adapterText())
    assert.equal(findImplementation(project.path).name, 'mine')
  })

  test('is pointed to when the built-in agent is measured instead', async () => {
    await using project = await adaptedProject()
    project.write('go.mod', GO_MOD)
    const { program, stderr } = await checked(project)
    assert.equal(program?.isOurs, true)
    assert.match(stderr, /built-in agent, not your checkout of memberlist.*pass "\."/)
  })
})

test('any other folder, and a commit, are refused with the way out', async () => {
  await using project = await adaptedProject()
  project.write('Cargo.toml', '[package]\nname = "mine"\n')
  project.commit('one', 'two')
  const refusals: [string, RegExp][] = [
    ['run .', /has no swimbench\.adapter\.ts[\s\S]*doctor .* --save/],
    ['flamegraph . -q', /has no swimbench\.adapter\.ts/],
    ['run HEAD', /swimbench compare HEAD$/m],
    ['check origin/main', /swimbench compare origin\/main$/m],
    [
      'compare HEAD~1',
      /^(?![\s\S]*package\.json)[\s\S]*has no swimbench\.adapter\.ts[\s\S]*--build/,
    ],
    ['compare .', /swimbench compare main/],
  ]
  project.git('add', '.')
  project.commit('three')
  for (const [call, expected] of refusals) {
    const { code, stderr } = await project.cli(call.split(' '))
    assert.notEqual(code, 0, call)
    assert.match(stderr, expected)
  }
})
