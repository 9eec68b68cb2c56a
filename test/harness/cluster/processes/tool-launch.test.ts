import assert from 'node:assert/strict'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { launchedFor } from '../../../../harness/cluster/processes/tool-launch.ts'
import { jvmLaunch } from '../../../../harness/profiles/jvm/jvm-launch.ts'
import { sampleMember } from '../../../../harness/subjects/sample-command.ts'
import { openSubject } from '../../../../harness/subjects/subject.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test("a tool that starts the member gets the member's own Node", async () => {
  const { program, protocol } = await openSubject('env A=b node --flag x.js {port} {seeds}')
  const member = { addresses: ['10.0.0.1:9'], join: [], protocol }
  const { args } = launchedFor(program, { nodeTool: ['tool.js', '--'] }).start(member)
  assert.equal(args.join(' '), 'A=b node tool.js -- node --flag x.js 9')
})

test('a tool starts an executable script with the Node of its first line', async () => {
  await using folder = await temporaryFolder()
  const script = join(folder.path, 'member')
  for (const [firstLine, expected] of Object.entries({
    '#!/usr/bin/env node\r': `node tool.js node ${script} 9`,
    '#!/usr/bin/env -S node --flag': `node tool.js node --flag ${script} 9`,
    '#!/opt/node': `/opt/node tool.js /opt/node ${script} 9`,
    '#!/bin/sh': `${script} 9`,
  })) {
    writeFileSync(script, `${firstLine}\n`)
    const { program, protocol } = await openSubject(`${script} {port} {seeds}`)
    const member = { addresses: ['10.0.0.1:9'], join: [], protocol }
    const { file, args } = launchedFor(program, { nodeTool: ['tool.js'] }).start(member)
    assert.equal([file, ...args].join(' '), expected)
  }
})

test("a tool's options go to node, also behind env, and to no other program", async () => {
  for (const [command, expected] of Object.entries({
    'node x.js': 'node --tool x.js',
    'env -i A=b node --flag x.js': 'env -i A=b node --tool --flag x.js',
    'env A=b ./mine node': 'env A=b ./mine node',
  })) {
    const { program, protocol } = await openSubject(`${command} {port} {seeds}`)
    const member = { addresses: ['10.0.0.1:9'], join: [], protocol }
    const { file, args } = launchedFor(program, { nodeOptions: ['--tool'] }).start(member)
    assert.equal([file, ...args].join(' '), `${expected} 9`)
  }
})

test("another program that is named node gets none of Node's options", async () => {
  await using folder = await temporaryFolder()
  const files = {
    'target/release/node': '\x7fELF',
    'scripts/node': '#!/usr/bin/env python3\n',
    'vendor/node': '\x7fELF napi_module_register',
    'debian/nodejs': '\x7fELF libnode.so.108',
    '.asdf/shims/node': '#!/bin/sh\n',
  }
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true })
    writeFileSync(join(folder.path, name), text)
  }
  symlinkSync(process.execPath, join(folder.path, 'node'))
  const getsOptions = (file: string): boolean => {
    const program = { start: () => ({ file, args: [], cwd: folder.path }) }
    return launchedFor(program, { nodeOptions: ['--tool'] }).start({}).args.length > 0
  }
  const names = [...Object.keys(files), './node', 'unbuilt/node']
  const real = ['vendor/node', 'debian/nodejs', '.asdf/shims/node', './node']
  assert.deepEqual(names.filter(getsOptions), real)
  assert.equal(getsOptions(join(folder.path, 'target/release/node')), false)
})

test("a profiler's JVM options are inherited by children only behind a wrapper", async () => {
  for (const [command, isInherited] of [
    ['java -jar x.jar', false],
    ['env A=b /opt/bin/java -jar x.jar', false],
    ['./start', true],
  ]) {
    const { program, protocol } = await openSubject(`${command} {port} {seeds}`)
    const launch = jvmLaunch(program)
    const { file, args } = launchedFor(program, launch).start(sampleMember(protocol))
    assert.equal('JAVA_TOOL_OPTIONS' in launch.environment, isInherited)
    const hasOptions = /java -XX:.*PreserveFramePointer.* -jar/.test([file, ...args].join(' '))
    assert.equal(hasOptions, !isInherited)
  }
})
