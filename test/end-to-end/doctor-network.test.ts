/** `doctor` and `run` read the sockets and packets of members that cannot reach each other. */
import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { startSubjectCluster } from '../../harness/capture/target/subject-cluster.ts'
import { completeRecipe } from '../../harness/cluster/recipe/choose-network.ts'
import { startCluster } from '../../harness/cluster/start-cluster.ts'
import { examineImplementation } from '../../harness/doctor/examine-program.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { ADAPTER, adaptedProject } from '../support/adapted-project.ts'
import { cli } from '../support/cli.ts'
import { emptyCache } from '../support/empty-cache.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const skip = (await networkMissing()) || (findProgram('python3') === undefined && 'needs python3')
const MEMBER = fileURLToPath(new URL('../fixtures/adapters/localhost-member.py', import.meta.url))

/** Interrupts `doctor` at the first thing that it says. */
async function firstNote(command: string): Promise<string> {
  const interruption = new AbortController()
  const note = (text: string) => interruption.abort(text)
  await examineImplementation(command, interruption.signal, note).catch(() => {})
  return interruption.signal.reason
}

describe('members that know only localhost', { concurrency: true, skip }, () => {
  test('get an adapter for a loopback, whose patterns find a crash that is logged by id', async () => {
    await using project = await adaptedProject()
    const options = { cwd: project.path }
    const saved = await cli(['doctor', `${MEMBER} 127.0.0.1 {port} {seeds}`, '--save'], options)
    assert.equal(saved.code, 0, saved.stdout + saved.stderr)
    assert.match(saved.stderr, /^The members listen only on localhost/)
    assert.match(readFileSync(join(project.path, ADAPTER), 'utf8'), /network: 'loopback'/)
    const run = 'run --scenario crash --crashes 1 --warmup 0s --no-bare-rtt --json'.split(' ')
    const { stdout, stderr } = await cli(run, options)
    const { detection } = JSON.parse(stdout)
    assert.equal(detection[0].detectedBy, 3, stderr)
    // The member declares a peer dead 5 s after its last packet, and sends every 0.2 s.
    assert.ok(detection[0].allDeadS > 4, String(detection[0].allDeadS))
  })

  test('that call localhost are moved for what was seen, and no cause is guessed', async () => {
    const note = await firstNote(`${MEMBER} 0.0.0.0 {port} {seeds}`)
    assert.match(note, /^No member sent a packet to another .* Trying them on one host/)
  })

  for (const [host, cause] of [
    ['127.0.0.1', /^The members listen on 127\.0\.0\.1\. .*--network loopback/],
    ['0.0.0.0', /^The members send to localhost.*--network loopback/],
  ] as const) {
    test(`that bind ${host} are named as the cause when a cluster does not form`, async () => {
      const { program } = await openSubject({
        name: 'mine',
        command: ({ port, seeds }) => [MEMBER, host, String(port), ...seeds],
        patterns: { alive: /from (?<address>\S+)/, dead: /member (?<id>\S+) is dead/ },
      })
      const protocol = { ...PRESETS.lan, joinTimeoutMs: 0 }
      await using started = await startCluster({
        program,
        protocol,
        recipe: await completeRecipe({ program, nodes: 2 }),
        nodes: 2,
        seed: 1,
        signal: NEVER,
      })
      assert.match(started.formation.problem?.advice ?? '', cause)
    })
  }

  const onLocalhost = `${MEMBER} 127.0.0.1 {port} {seeds}`
  const brief = '--nodes 2 --duration 1s --warmup 0s --no-bare-rtt --json'.split(' ')

  test('start again on one host in a capture, if they are told their host and ignore it', async () => {
    await using _cache = await emptyCache()
    const notes: string[] = []
    const options = { nodes: 2, launch: {}, signal: NEVER, note: (text) => notes.push(text) }
    const subject = await openSubject(`env HOST={host} ${onLocalhost}`)
    await using target = await startSubjectCluster(subject, options)
    assert.deepEqual([target.cluster.loopback, notes.length], ['private', 1])
  })

  test('stay in the virtual network if a run asks for it', async () => {
    await using folder = await temporaryFolder()
    const flags = [...brief, '--network', 'virtual', '--out', folder.path]
    const { code, stdout, stderr } = await cli(['run', onLocalhost, ...flags])
    assert.equal(code, 1)
    assert.match(stdout + stderr, /cannot reach each other/)
    assert.doesNotMatch(stderr, /Trying/)
  })

  test('that fork into the background are named at once, and get no adapter', async () => {
    await using project = await adaptedProject()
    const command = `sh -c '${MEMBER} 0.0.0.0 $0 &' {port} {seeds}`
    const { code, stdout } = await cli(['doctor', command, '--save', '--json'], {
      cwd: project.path,
    })
    assert.deepEqual([code, existsSync(join(project.path, ADAPTER))], [1, false])
    assert.match(JSON.parse(stdout).findings[0].advice, /^The member forks into the background/)
    const [exited] = await examineImplementation(`sh -c 'true' {port} {seeds}`, NEVER)
    assert.doesNotMatch(exited.advice, /forks/)
  })
})
