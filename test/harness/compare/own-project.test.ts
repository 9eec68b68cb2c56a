/** Which command a comparison takes from the last run in its folder. */
import assert from 'node:assert/strict'
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  compareNeeds,
  placeOfCommand,
  rememberBuild,
  rememberedBuild,
} from '../../../harness/building/project/build-of-run.ts'
import { buildOfTrackedProgram } from '../../../harness/building/project/project-build.ts'
import { describeCommands, lastRunFor } from '../../../harness/compare/own-project.ts'
import { performCompare } from '../../../harness/compare/perform-compare.ts'
import { keepLastCommand, lastCommand } from '../../../harness/machine/last-command.ts'
import { resolveSubject } from '../../../harness/subjects/default-subject.ts'
import { emptyCache } from '../../support/empty-cache.ts'
import { session } from '../../support/experiment-kinds.ts'
import { gitSandbox } from '../../support/git-sandbox.ts'
import { mockContext } from '../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../support/mocks.ts'

useMocks(noVirtualNetwork)

const COMMAND = 'true last {address} {seeds}'

/** The working directory becomes a repository of two commits, in which `command` has been run. */
async function project(command = COMMAND) {
  const resources = new AsyncDisposableStack()
  const sandbox = resources.use(await gitSandbox())
  const cache = resources.use(await emptyCache())
  sandbox.sh('repo one; version 1; version 2')
  resources.adopt(process.cwd(), (former) => process.chdir(former))
  process.chdir(sandbox.at('one'))
  await keepLastCommand('.', command)
  const commands = join(cache.path, 'commands')
  return { ...sandbox, commands, [Symbol.asyncDispose]: () => resources.disposeAsync() }
}

test('a bare comparison of a new file starts the last command, and flags come first', async () => {
  await using sandbox = await project()
  const projectOf = async (flags: object) => {
    const [context, notes] = [mockContext(), []]
    const input = { out: sandbox.at('out'), blocks: 1, explain: false, ...flags }
    await performCompare([], input, { ...session(context), note: (text) => notes.push(text) })
    return { ...context.measured()[0].project, isPrinted: notes.join().includes(COMMAND) }
  }
  await assert.rejects(projectOf({}), /no changes/)
  writeFileSync('settings.json', '{}')
  const own = 'true own {address} {seeds}'
  assert.deepEqual(
    [await projectOf({ build: 'true' }), await projectOf({ start: own })],
    [
      { start: COMMAND, build: 'true', isPrinted: true },
      { start: own, build: undefined, isPrinted: false },
    ],
  )
  assert.equal((await projectOf({ measure: true })).build, 'true')
  mkdirSync('deep')
  process.chdir('deep')
  assert.deepEqual(await projectOf({ measure: true }), {
    start: COMMAND,
    build: 'true',
    isPrinted: true,
  })
})

test("a bare comparison has the last run's cluster, and flags come first", async () => {
  await using sandbox = await project()
  writeFileSync('settings.json', '{}')
  const clusterOf = async (ofRun: object, flags: object) => {
    await keepLastCommand('.', COMMAND, ofRun)
    const context = mockContext()
    const input = { out: sandbox.at('out'), blocks: 1, explain: false, ...flags }
    await performCompare([], input, session(context))
    const { nodes, basePort, network, durationMs } = context.measured()[0]
    return [nodes, basePort, network, durationMs]
  }
  const ofRun = { nodes: '10', basePort: '8001', network: 'loopback', duration: '1h' }
  assert.deepEqual(await clusterOf(ofRun, {}), [10, 8001, 'loopback', 10_000])
  assert.deepEqual(await clusterOf(ofRun, { nodes: 3 }), [3, 8001, 'loopback', 10_000])
  await keepLastCommand('.', COMMAND, { ...ofRun, hosts: 'ssh:a,b' })
  assert.deepEqual((await lastCommand('.')).options, {})
})

test('the build that follows from the last command is printed with it', async () => {
  await using _sandbox = await project()
  writeFileSync('Makefile', 'member: member.c\n')
  const lines = await describeCommands({ start: './member {address} {seed}' })
  assert.deepEqual(
    lines.map((line) => line.split(': ')[1].split(' ')[0]),
    ['./member', 'make'],
  )
})

test('a script gets the packages that the last run had, and no others', async () => {
  await using _sandbox = await project()
  const manifest = (list) => writeFileSync('package.json', `{"${list}":{"pino":"4"}}`)
  const builds = (...starts) =>
    Promise.all(starts.map((one) => buildOfTrackedProgram(`${one} {port}`, '.')))
  manifest('dependencies')
  assert.deepEqual(await builds('node index.js'), [undefined])
  mkdirSync('node_modules')
  const install = '(test -d node_modules || npm install --no-package-lock)'
  assert.deepEqual(await builds('node index', 'node index.js', 'python3 member.py'), [
    install,
    install,
    undefined,
  ])
  manifest('devDependencies')
  assert.deepEqual(await builds('node index.js'), [undefined])
  writeFileSync('package.json', '{"devDependencies":{"typescript":"5"},"scripts":{"build":"tsc"}}')
  assert.deepEqual(await builds('node dist/index.js'), [`${install} && npm run build`])
})

test('a committed binary is built again only for the last run, also from a subfolder', async () => {
  const start = './node {port}'
  await using sandbox = await project()
  sandbox.sh("echo 'node: node.c' >Makefile; printf '\\177ELF' >node; mkdir src", 'one')
  assert.equal((await placeOfCommand(start, '.')).build, 'make node')
  sandbox.sh('git add node', 'one')
  assert.equal((await placeOfCommand(start, '.')).build, undefined)
  await keepLastCommand('.', start)
  assert.deepEqual(await placeOfCommand(start, 'src'), {
    place: process.cwd(),
    build: 'make -B node',
  })
})

test('a build is remembered for its program, and never with credentials', async () => {
  await using _sandbox = await project()
  await rememberBuild('.', './fast {port}', 'make fast')
  assert.equal(await rememberedBuild('.', './fast -v {address}'), 'make fast')
  assert.equal(await rememberedBuild('.', './slow {port}'), undefined)
  await rememberBuild('.', './fast {port}', 'make --password xHunter2-long')
  assert.equal(await rememberedBuild('.', './fast {port}'), undefined)
})

test('run knows what a bare comparison would lack', async () => {
  await using sandbox = await project()
  sandbox.sh(
    `printf '\\177ELF' >member; echo 'exec ./member' >start.sh; touch a.py
    mkdir -p new .venv/bin; touch .venv/pyvenv.cfg .venv/bin/python`,
    'one',
  )
  const needs = {
    './member {port}': 'build',
    'sh start.sh {port}': 'build',
    'serf agent -bind {address}': 'build',
    '.venv/bin/python a.py {port}': undefined,
    'python3 -m gossip {port}': undefined,
    'cargo run -- {port}': undefined,
    'python3 a.py --password xHunter2-long {port}': 'start',
  }
  for (const [start, need] of Object.entries(needs))
    assert.equal(await compareNeeds('.', start), need, start)
  for (const folder of ['new', sandbox.path])
    assert.equal(await compareNeeds(folder, 'python3 a.py'), 'commit')
  await rememberBuild('.', './member {port}', 'cc -o member a.c')
  assert.equal(await compareNeeds('.', './member {port}'), undefined)
})

test('the last command is for commits that have no adapter, and for no other side', async () => {
  await using _sandbox = await project()
  const startFor = async (...sides: string[]) => (await lastRunFor(sides))?.command
  assert.deepEqual([await startFor(), await startFor('HEAD~1', 'HEAD')], [COMMAND, COMMAND])
  for (const sides of [['version', 'version'], ['HEAD', 'serf'], ['latest'], ['results/a-*']])
    assert.equal(await startFor(...sides), undefined, String(sides))
  writeFileSync('swimbench.adapter.ts', '')
  assert.equal(await startFor(), undefined)
})

test('the last command stays out of the project, and no copy of the project has it', async () => {
  await using sandbox = await project()
  assert.equal(sandbox.sh('git status --porcelain --ignored', 'one'), '')
  assert.equal(statSync(sandbox.commands).mode & 0o777, 0o700)
  sandbox.sh('mv one moved; cp -a moved one')
  assert.equal(await lastCommand(sandbox.at('one')), undefined)
})

test('a command that others could have written is not used', async () => {
  await using sandbox = await project()
  assert.equal((await lastCommand('.')).command, COMMAND)
  chmodSync(sandbox.commands, 0o777)
  assert.equal(await lastCommand('.'), undefined)
})

test('credentials are not kept, and the user is asked for them', async () => {
  await using sandbox = await project('true --password xHunter2-long {address}')
  const [name] = readdirSync(sandbox.commands)
  assert.deepEqual(JSON.parse(readFileSync(join(sandbox.commands, name), 'utf8')), {
    command: 'true --password *** {address}',
    options: {},
  })
  await assert.rejects(lastRunFor([]), {
    suggestion: /--start 'true /,
  })
})

test('a command without a subject gets the adapter, or else the last run with its cluster', async () => {
  await using sandbox = await project()
  await keepLastCommand('.', COMMAND, { nodes: '3', basePort: '7000' })
  const resolved = (spec?: string, input = {}) => resolveSubject(spec, input, () => {})
  assert.deepEqual(await resolved(undefined, { nodes: '5' }), {
    spec: COMMAND,
    cluster: { basePort: '7000' },
  })
  assert.deepEqual((await resolved(undefined, { peers: '100' })).cluster, {})
  assert.deepEqual(await resolved('swimbench'), { spec: 'swimbench', cluster: {} })
  mkdirSync('deep')
  process.chdir('deep')
  assert.equal((await resolved()).folder, sandbox.at('one'))
  writeFileSync('swimbench.adapter.ts', '')
  assert.equal((await resolved()).spec, '.')
})
