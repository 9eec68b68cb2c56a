/** Runs the steps of action.yml with stand-ins for npm, sudo, the swimbench command and GitHub. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { test } from 'node:test'
import { load } from 'js-yaml'
import { compileCache } from '../../harness/machine/files/user-cache.ts'
import { ACTION, BOT, mockGitHub, runAction } from '../support/run-action.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

/** Saves its arguments and environment, and ends as the variable with the command's name says. */
const COMMAND = `
const { writeFileSync } = require('node:fs')
const [command, ...args] = process.argv.slice(2)
writeFileSync(command + '.json', JSON.stringify({ args, environment: process.env }))
const ending = process.env[command] ?? '0'
if (ending === 'kill-step') process.kill(process.ppid, 'SIGKILL')
if (ending.startsWith('SIG')) process.kill(process.pid, ending)
if (ending === '1') console.error('error: the build failed')
else if (command === 'compare') writeFileSync(args.at(-1), 'comparison ' + ending)
else console.log('cases \`\`\` ' + ending)
process.exitCode = Number(ending) || 0
`

async function job() {
  const stack = new AsyncDisposableStack()
  const { path } = stack.use(await temporaryFolder())
  const api = stack.use(await mockGitHub())
  const write = (name, text) => {
    mkdirSync(dirname(join(path, name)), { recursive: true })
    writeFileSync(join(path, name), text, { mode: 0o755 })
  }
  write('dist/harness/cli/main.js', COMMAND)
  write('bin/npm', '#!/bin/sh\nexit $((npm))\n')
  write('bin/sudo', '#!/bin/sh\ncase "$*" in *linux-tools*) exit 100;; esac\nexit $((sudo))\n')
  for (const name of ['packaging', 'node_modules']) symlinkSync(resolve(name), join(path, name))
  const environment = {
    PATH: `${path}/bin:/usr/bin:/bin`,
    GITHUB_ACTION_PATH: path,
    GITHUB_API_URL: api.url,
    // Each step would otherwise strip the types of its modules again.
    NODE_COMPILE_CACHE: compileCache(),
  }
  return {
    api,
    path,
    run: (variables = {}, options = {}) =>
      runAction(path, path, { ...environment, ...variables }, options),
    call: (command) => JSON.parse(readFileSync(join(path, `${command}.json`), 'utf8')),
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  }
}

test('no expression is part of a script, and the manual uses only inputs that exist', () => {
  for (const { run } of ACTION.runs.steps) assert.doesNotMatch(run, /\$\{\{/)
  const [, text] = /```yaml\n(.*?)```/s.exec(readFileSync('docs/guides/gating.md', 'utf8'))
  const [step, upload] = Object.values(load(text).jobs)[0].steps.slice(-2)
  assert.match(step.uses, /\/swimbench@/)
  for (const name of Object.keys(step.with ?? {})) assert.ok(name in ACTION.inputs, name)
  const [, id, output] = /steps\.(\w+)\.outputs\.(\w+)/.exec(upload.with.path)
  assert.deepEqual([id, output in ACTION.outputs], [step.id, true])
  assert.match(upload.if, /^always\(\)/)
})

test('by default it checks the repository, gates on a regression, and reports both', async () => {
  await using ci = await job()
  const { hasPassed, summary, results } = await ci.run({}, { isHosted: true })
  assert.equal(hasPassed, true)
  const out = ['--out', dirname(results)]
  assert.deepEqual(ci.call('check').args, [
    '.',
    '--against',
    'HEAD~1',
    ...'--case all --case random --budget 3m'.split(' '),
    ...out,
  ])
  const gate = ['--fail-on', 'regression', '--markdown']
  assert.deepEqual(ci.call('compare').args.slice(0, -1), [
    'HEAD~1',
    'HEAD',
    '--all',
    ...out,
    ...gate,
  ])
  assert.doesNotMatch(JSON.stringify(ci.call('check')), /the-token/)
  assert.match(summary, /^comparison 0.*````\ncases ``` 0\n````/s)
  assert.deepEqual(
    ci.api.comments.map(({ body }) => body.replace(/^<!--.*-->\n/, '')),
    [summary],
  )
})

test('inputs are split into words and never evaluated', async () => {
  await using ci = await job()
  const inputs = {
    check: `--case crash\n'$(touch made) a' ; "\`touch made\`" --out=x`,
    compare: '--fail-on inconclusive',
    comment: 'false',
  }
  assert.equal((await ci.run({}, { inputs })).results, join(ci.path, 'x/results'))
  const words = ['.', '--case', 'crash', '$(touch made) a', ';', '`touch made`', '--out=x']
  assert.deepEqual(ci.call('check').args, words)
  assert.deepEqual(ci.call('compare').args.slice(0, 4), [
    'HEAD~1',
    'HEAD',
    '--fail-on',
    'inconclusive',
  ])
  assert.ok(ci.call('compare').args.includes('regression'))
  assert.equal(existsSync(join(ci.path, 'made')), false)
  assert.deepEqual(ci.api.comments, [])
})

test('every failure fails the job, and replaces the earlier verdict in the comment', async () => {
  await using ci = await job()
  for (const [variables, expected] of [
    [{ check: '99' }, /check` failed the job \(exit code 99\).*comparison 0/s],
    [{ check: 'SIGKILL' }, /check` failed the job \(SIGKILL\)/],
    [{ compare: '99' }, /^.*\ncomparison 99\s+.*compare` failed/],
    [{ compare: '1' }, /compare` failed.*the build failed/s],
    [{ check: 'kill-step' }, /check` did not finish/],
    [{ compare: 'kill-step' }, /compare` did not finish.*cases ``` 0/s],
    [{ npm: '1' }, /did not start/],
  ]) {
    assert.equal((await ci.run(variables)).hasPassed, false)
    assert.equal(ci.api.comments.length, 1)
    assert.match(ci.api.comments[0].body, expected)
  }
  assert.equal((await ci.run({ sudo: '1' }, { isHosted: true })).hasPassed, false)
  assert.equal((await ci.run({}, { inputs: { check: '', compare: ' ' } })).hasPassed, false)
})

test('it edits only its own comment, on any page', async () => {
  await using ci = await job()
  const inputs = { compare: '' }
  await ci.run({}, { inputs })
  const [own] = ci.api.comments
  const others = [
    { body: own.body, user: { login: 'somebody', type: 'User' } },
    ...Array.from({ length: 120 }, () => ({ body: 'Coverage: 90 %', user: BOT })),
  ]
  ci.api.comments = [...structuredClone(others), own]
  await ci.run({ check: '3' }, { inputs })
  assert.deepEqual(ci.api.comments.slice(0, -1), others)
  assert.match(own.body, /cases ``` 3/)
  await ci.run({}, { inputs, jobIndex: 1 })
  ci.api.user = { login: 'maintainer', type: 'User' }
  for (const _ of [1, 2]) await ci.run({}, { inputs })
  assert.match(own.body, /cases ``` 3/)
  assert.equal(ci.api.comments.length, others.length + 3)
})

test('a refused comment fails the job, except for a fork, and a push needs none', async () => {
  await using ci = await job()
  ci.api.writeStatus = 403
  const hasPassed = async (head) => (await ci.run({}, { head, inputs: { compare: '' } })).hasPassed
  const results = await Promise.all([undefined, 'fork/project', null].map(hasPassed))
  assert.deepEqual(results, [false, true, true])
})

test('it retries what GitHub says is temporary, without a second comment', async () => {
  await using ci = await job()
  ci.api.faults = [[502], [403, {}, { 'retry-after': '1' }]]
  const first = await ci.run({}, { inputs: { compare: '' } })
  assert.deepEqual([first.hasPassed, ci.api.comments.length, ci.api.faults], [true, 1, []])
  const reset = {
    'x-ratelimit-remaining': '0',
    'x-ratelimit-reset': Math.round(Date.now() / 1000) + 3600,
  }
  ci.api.faults = [[0], [200], [403, {}, reset]]
  const { hasPassed, log } = await ci.run({}, { inputs: { compare: '' } })
  assert.deepEqual([hasPassed, ci.api.faults], [false, []])
  assert.doesNotMatch(log, /permission|\n +at /)
})

test('it uses a proxy, except for the hosts in no_proxy, and keeps the comment of a later push', async () => {
  await using ci = await job()
  const [inputs, http_proxy] = [{ compare: '' }, ci.api.url]
  await ci.run({ http_proxy, GITHUB_RUN_ID: '8' }, { inputs })
  assert.ok(ci.api.urls.splice(0).every((url) => url.startsWith('http://')))
  await ci.run(
    { http_proxy, NO_PROXY: 'a.example, 127.0.0.1', GITHUB_RUN_ID: '7', check: '99' },
    { inputs },
  )
  assert.ok(ci.api.urls.every((url) => url.startsWith('/')))
  assert.match(ci.api.comments[0].body, /cases ``` 0/)
})

test('the base precedes all commits of a pull request, and is fetched into a shallow clone', async () => {
  await using ci = await job()
  const git = (folder, ...args) =>
    execFileSync(
      'git',
      ['-C', join(ci.path, folder), '-c', 'user.name=T', '-c', 'user.email=t@example.org', ...args],
      {
        encoding: 'utf8',
      },
    ).trim()
  const commit = (message) => {
    git('origin', 'commit', '--quiet', '--allow-empty', '-m', message)
    return git('origin', 'rev-parse', 'HEAD')
  }
  git('.', 'init', '--quiet', '--initial-branch', 'main', 'origin')
  const [fork, base] = [commit('fork'), commit('base')]
  git('origin', 'checkout', '--quiet', '-b', 'change', fork)
  const [, head] = [commit('first'), commit('second')]
  git('origin', 'checkout', '--quiet', '-b', 'merge', base)
  git('origin', 'merge', '--quiet', '--no-edit', 'change')
  const event = { pull_request: { base: { sha: base }, head: { sha: head } } }
  for (const [branch, expected] of [
    ['merge', base],
    ['change', fork],
  ]) {
    git(
      '.',
      'clone',
      '--quiet',
      '--depth=1',
      '--branch',
      branch,
      `file://${ci.path}/origin`,
      branch,
    )
    await ci.run(
      {},
      { event, inputs: { comment: 'false', compare: '', 'working-directory': branch } },
    )
    assert.equal(git(branch, 'rev-parse', ci.call(`${branch}/check`).args[2]), expected)
  }
  git('origin', 'checkout', '--quiet', fork)
  const inputs = { comment: 'false', compare: '', 'working-directory': 'origin' }
  await ci.run({}, { event: { before: head }, inputs })
  assert.equal(ci.call('origin/check').args[2], 'HEAD~1', 'after a forced push to an ancestor')
})
