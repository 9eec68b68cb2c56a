import assert from 'node:assert/strict'
import { existsSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { draftCheck } from '../../../harness/doctor/draft-adapter.ts'
import { ADAPTER, adaptedProject } from '../../support/adapted-project.ts'

const SAVE = ['doctor', './mine {address} {seeds}', '--save']

test('doctor --save never overwrites an adapter, nor writes through a link', async () => {
  await using project = await adaptedProject()
  project.write(ADAPTER, 'mine')
  const { code, stderr } = await project.cli(SAVE)
  assert.deepEqual([code, readFileSync(join(project.path, ADAPTER), 'utf8')], [2, 'mine'])
  assert.match(stderr, /already exists/)
  symlinkSync(join(project.base, 'absent'), join(project.base, ADAPTER))
  assert.match((await project.cli(SAVE, { cwd: project.base })).stderr, /already exists/)
})

test('doctor --save needs a command', async () => {
  await using project = await adaptedProject()
  for (const args of [[], ['swimbench']])
    assert.equal((await project.cli(['doctor', ...args, '--save'])).code, 2)
})

test('a draft says what is left to edit', async () => {
  const example = { line: 'joined 10.0.0.1:9, dead', address: '10.0.0.1:9' }
  const examples = { alive: example, dead: example }
  assert.equal((await draftCheck('./mine {address} {seeds}', examples, false)).status, 'ok')
  const secret = await draftCheck('./mine --key hunter22 {address} {seeds}', examples, false)
  assert.deepEqual([secret.status, secret.advice?.includes('hunter22')], ['warn', false])
  assert.match(secret.advice ?? '', /^A secret .* replace \*\*\*/)
})

test('a draft without a pattern for deaths is saved, and has no invented one', async () => {
  await using project = await adaptedProject()
  const start = process.cwd()
  process.chdir(project.base)
  using _ = { [Symbol.dispose]: () => process.chdir(start) }
  const alive = { line: '10.0.0.1:9 joined', address: '10.0.0.1:9' }
  const { status, advice } = await draftCheck('./mine {address} {seeds}', { alive }, true)
  assert.deepEqual([status, existsSync(ADAPTER)], ['ok', true])
  const source = advice.slice(advice.indexOf('export default'))
  const draft = await import(`data:text/javascript,${encodeURIComponent(source)}`)
  assert.deepEqual(Object.keys(draft.default.patterns), ['alive'])
})

test('a draft asks for a build command where the program is compiled', async () => {
  await using project = await adaptedProject()
  project.write('bin/mine', '\x7fELF')
  project.write('target/release/mine', '\x7fELF')
  project.write('mine.jar', 'PK')
  project.write('member.py', '#!/usr/bin/env python3')
  const start = process.cwd()
  process.chdir(project.path)
  using _ = { [Symbol.dispose]: () => process.chdir(start) }
  const drafts = {
    './bin/mine': ['warn', 'mine'],
    'env A=1 bin/mine': ['warn', 'mine'],
    'java -jar mine.jar': ['warn', 'mine.jar'],
    'java --add-opens a/b=C -cp /opt/a.jar:target Main': ['warn', 'Main'],
    './é-x': ['ok', 'é-x'],
    '"./(-x)"': ['ok', 'x'],
    './___': ['ok', 'mine'],
    'go run ./cmd/member': ['warn', 'myproject'],
    'cargo run --release --': ['warn', 'myproject'],
    './target/release/mine': ['ok', 'mine'],
    './member.py': ['ok', 'member.py'],
    '/bin/sh member.py member.py/x': ['ok', 'member.py'],
  }
  for (const [command, expected] of Object.entries(drafts)) {
    const { status, advice } = await draftCheck(`${command} {address} {seeds}`, undefined, false)
    assert.deepEqual([status, /name: '(.*)'/.exec(advice ?? '')?.[1]], expected, command)
  }
})
