/** `--cost` on real members under Valgrind: a C program among its copies, and memberlist among scripted peers. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync } from 'node:fs'
import { test } from 'node:test'
import { judgeOutcome } from '../../analysis/cost/judgement/cost-failures.ts'
import { COST_PHASES } from '../../analysis/records/cost.ts'
import { attemptCostRun } from '../../harness/cost/attempt.ts'
import { Callgrind } from '../../harness/cost/callgrind.ts'
import { NO_OWN_SYNCS } from '../../harness/cost/cost-cluster.ts'
import { peerWork, USUAL_PEERS } from '../../harness/cost/peer-work.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { callgrindAvailability } from '../../harness/machine/tools/valgrind.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { Deadline } from '../../harness/measurements/experiment/deadline.ts'
import { memberlist } from '../../harness/subjects/memberlist/memberlist.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { cli } from '../support/cli.ts'
import { cliInProcess, type InProcessOptions } from '../support/cli-in-process.ts'
import { gitSandbox } from '../support/git-sandbox.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { interruptAt } from '../support/interrupt-at.ts'
import { mockContext } from '../support/mock-executor.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { replaceProperty } from '../support/replace-property.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedHeap)

const valgrind = await callgrindAvailability(thisMachine())
const noValgrind = !valgrind.ok && process.env['CI'] === undefined && valgrind.reason
const ADAPTER = `export default {
  name: 'heartbeats',
  build: 'cc -O1 -g $(cat flags) -o member member.c',
  command: ({ address, seeds }) => ['./member', address, ...seeds],
  defaults: { probeIntervalMs: 100 },
}`

test('a C program: compare names the planted function, and history shows it', {
  skip: noValgrind || C_COMPILER_MISSING || (await networkMissing()),
}, async () => {
  await using sandbox = await gitSandbox()
  sandbox.sh('repo project')
  copyFileSync(
    new URL('../fixtures/c/heartbeat-member.c', import.meta.url),
    sandbox.at('project/member.c'),
  )
  sandbox.sh(
    `cat > swimbench.adapter.ts <<'END'\n${ADAPTER}\nEND
    : > flags; version 1; echo -DWASTE > flags; version 2`,
    'project',
  )
  const swimbench = (...args) =>
    cli([...args, '--json', '--out', sandbox.at('out')], {
      cwd: sandbox.at('project'),
      environment: { XDG_CACHE_HOME: sandbox.at('cache') },
    })
  const flags = [
    '--cost',
    '--nodes',
    '4',
    '--blocks',
    '2',
    '--no-explain',
    '--fail-on',
    'regression',
  ]
  const { code, stdout, stderr } = await swimbench('compare', 'HEAD~1', 'HEAD', ...flags)
  assert.equal(code, 99, stderr + stdout)
  const { cost } = JSON.parse(stdout)
  assert.deepEqual([cost.members, cost.among, cost.uncountedBecause], [4, 'copies', undefined])
  assert.equal(cost.phases.find(({ name }) => name === 'idle').instructions.verdict, 'regression')
  const [{ name, file, base }] = cost.functions
  assert.deepEqual([name, file, base], ['waste', 'member.c', 0])

  const { series } = JSON.parse((await swimbench('history')).stdout)
  const [before, after] = series.find(({ id }) => id === 'cost.idle.instructions').spreads
  assert.ok(after.median > 2 * before.median)
})

test('counts are refused once the member has started another process', {
  skip: noValgrind,
}, async () => {
  await using folder = await temporaryFolder()
  const callgrind = new Callgrind(folder.path)
  const [file, ...args] = callgrind.command(['--instr-atstart=no'])
  const script = '(:); echo ready; read line; (:); echo forked; read line'
  using shell = spawn(file, [...args, 'sh', '-c', script])
  await once(shell.stdout, 'data')
  await callgrind.instrument([shell.pid])
  await callgrind.dump([shell.pid])
  shell.stdin.write('\n')
  await once(shell.stdout, 'data')
  await assert.rejects(callgrind.dump([shell.pid]), /starts further processes/)
  shell.stdin.end()
  await once(shell, 'exit')
})

test('system calls from before a phase are not counted in it', { skip: noValgrind }, async () => {
  await using folder = await temporaryFolder()
  const callgrind = new Callgrind(folder.path)
  const [file, ...args] = callgrind.command()
  const script = 'while read n; do while [ $((n -= 1)) -ge 0 ]; do kill -0 $$; done; echo; done'
  using shell = spawn(file, [...args, 'sh', '-c', script])
  const callKill = async (times) => {
    shell.stdin.write(`${times}\n`)
    await once(shell.stdout, 'data')
  }
  await callKill(100)
  await callgrind.zero([shell.pid])
  await callKill(3)
  const { functions } = await callgrind.dump([shell.pid])
  assert.equal(functions.find(({ name }) => /^_*kill$/.test(name)).syscalls, 3)
  shell.stdin.end()
  await once(shell, 'exit')
})

test('vgdb reaches a member that has its own HOST', { skip: noValgrind }, async () => {
  await using folder = await temporaryFolder()
  const callgrind = new Callgrind(folder.path)
  const [file, ...args] = callgrind.command()
  const env = { ...process.env, HOST: '10.77.0.2', LOGNAME: 'member' }
  using shell = spawn(file, [...args, 'sh', '-c', 'echo ready; read line'], { env })
  await once(shell.stdout, 'data')
  assert.ok((await callgrind.dump([shell.pid])).functions.length > 0)
  shell.stdin.end()
  await once(shell, 'exit')
})

test('memberlist does the work of every phase under Valgrind', {
  skip: noValgrind || (await implementationMissing(memberlist)),
}, async () => {
  await using folder = await temporaryFolder()
  const { program, protocol } = await openSubject('memberlist', { preferred: NO_OWN_SYNCS })
  const attempt = await attemptCostRun({
    program,
    protocol,
    members: 20,
    peerWork: peerWork('memberlist', 20, true),
    phases: COST_PHASES.filter((name) => name !== 'retained'),
    stopsTimers: true,
    isCounted: true,
    seed: 1,
    tracesDir: folder.path,
    signal: NEVER,
  })
  assert.deepEqual(judgeOutcome({ name: 'run', isCounted: true }, attempt), {})
  assert.deepEqual(attempt.offers.toSorted(), [
    'allocatedBytes',
    'allocations',
    'instructions',
    'sentBytes',
    'syscalls',
    'updates',
  ])
  const measured = attempt.phases
  assert.deepEqual(
    measured.map(({ name, work }) => [name, work]),
    [
      ['join', 5],
      ['idle', 16],
      ['sync', 3],
      ['updates', 128],
      ['suspicion', 22],
      ['turnover', 2],
    ],
  )
  assert.ok(attempt.bytePrice > 0, 'Go is recognized as a runtime with a collector')
  assert.deepEqual([attempt.hasStoppedTimers, measured[1].done, measured[4].done], [true, 1, 1])
  const [join] = measured
  const names = join.functions
    .filter(({ instructions }) => instructions > 0)
    .map(({ name }) => name)
  assert.ok(names.some((name) => name.endsWith('(*Memberlist).aliveNode')))
  assert.ok(!names.includes('main.printPeer'), "the member program's reports are left out")
  assert.ok(join.totals.allocations > 5)
  const reliable = measured[3].functions.find(({ name }) => name.endsWith('.readUserMsg'))
  assert.deepEqual([...reliable.callers.values()], [4])
  const { lines } = measured[4].functions.find(({ name }) => name.endsWith('(*Memberlist).refute'))
  assert.ok([...lines.keys()].some((file) => file.endsWith('/state.go')))
})

test('plain compare of a library counts first, keeps that answer after Ctrl-C, and resumes with the timing', {
  skip: noValgrind || (await implementationMissing(memberlist)) || (await networkMissing()),
}, async (t) => {
  await using sandbox = await gitSandbox()
  sandbox.sh(String.raw`
    source=$(go mod download -json github.com/hashicorp/memberlist@v0.7.0 | sed -n 's/.*"Dir": "\(.*\)",/\1/p')
    repo library; cp -r --no-preserve=mode "$source/." .; version 1
    printf 'package memberlist\nvar sum uint\n//go:noinline\nfunc waste() {\nfor i := uint(0); i < 90000; i++ {\nsum = sum*31 + i\n}\n}\n' > waste.go
    sed -i '/^func .* handlePing(/a waste()' net.go; version 2`)
  // No flag can shrink the cluster, because with one the comparison would not count first.
  using _peers = replaceProperty(USUAL_PEERS, 'memberlist', 20)
  // Beside other tests, counting can take longer than its five minutes.
  t.mock.getter(Deadline.prototype, 'hasPassed', () => false)
  const compare = async (args: string[], options: InProcessOptions) => {
    const { code, stdout, stderr } = await cliInProcess(
      ['compare', ...args, '--no-explain', '--json', '--out', sandbox.at('out')],
      { cwd: sandbox.at('library'), ...options },
    )
    const { decision, cost, metrics } = JSON.parse(stdout)
    assert.deepEqual([decision?.mark, decision?.exitCodes['any-regression']], ['bad', 99], stderr)
    assert.match(cost.functions[0].name, /waste$/)
    const isCounted = stderr.includes('Counting instructions')
    return { code, isCounted, isTimed: metrics.length > 0 }
  }
  const first = await compare(['HEAD~1', 'HEAD'], {
    onOutput: interruptAt(/^(?:Regression|Timing)/m),
  })
  assert.deepEqual(first, { code: 130, isCounted: true, isTimed: false })
  const swapped = ['compare', 'HEAD', 'HEAD~1', '--resume', 'latest', '--out', sandbox.at('out')]
  assert.equal((await cliInProcess(swapped, { cwd: sandbox.at('library') })).code, 2)
  // A worker that shares the CPU with other tests cannot keep up with a whole round of real members, which then starve all tests.
  const resumed = await compare(['--resume', 'latest'], {
    onOutput: interruptAt(/^Timing HEAD~1/m),
  })
  assert.deepEqual([resumed.code, resumed.isCounted], [130, false])
  const finished = await compare(['--resume', 'latest'], { executor: mockContext().executor })
  assert.deepEqual(finished, { code: 0, isCounted: false, isTimed: true })
})
