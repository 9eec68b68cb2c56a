/** The search for a recipe, with real members. `test/harness/cluster/recipe/` has the order of its rows. */
import assert from 'node:assert/strict'
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { completeRecipe, networkOfSides } from '../../harness/cluster/recipe/choose-network.ts'
import { settledRecipe } from '../../harness/cluster/recipe/recipe.ts'
import { startCluster } from '../../harness/cluster/start-cluster.ts'
import { run } from '../../harness/library/api.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { proveWithBase } from '../../harness/measurements/sides/base-recipe.ts'
import { EVENT_WAIT_MS } from '../../harness/subjects/observed-command.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { joinCommands } from '../../harness/subjects/typed-commands.ts'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { emptyCache } from '../support/empty-cache.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { compilePortMember } from '../support/network-rows.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)
const skip =
  C_COMPILER_MISSING || (await networkMissing()) || (!findProgram('python3') && 'needs python3')
const [cache, built] = [await emptyCache(), await temporaryFolder()]
after(() => Promise.all([cache, built].map((one) => one[Symbol.asyncDispose]())))

const LOCAL = fileURLToPath(new URL('../fixtures/adapters/localhost-member.py', import.meta.url))
const compiled = (name, ...defines) => skip || compilePortMember(built.path, name, ...defines)
const [MEMBER, ONE_SHOT] = [compiled('member'), compiled('one-shot', 'ONE_SHOT=1')]

async function measured(commands, options = {}) {
  await using out = await temporaryFolder()
  const short = { duration: '2s', warmup: '0s', bareRtt: false, spans: false, out: out.path }
  return await run({ implementation: joinCommands([commands].flat()), ...short, ...options })
}

const addressesIn = ({ perAgent }) => perAgent.map(({ agent }) => agent).sort()

function script(name, text) {
  writeFileSync(join(built.path, name), text)
  return `sh ${join(built.path, name)}`
}

describe('typed commands', { skip, concurrency: true }, () => {
  test('with a port and no host share a host that has a second interface', async () => {
    const start = script('laptop', `grep -q eth0 /proc/net/dev && exec ${MEMBER} "$@"`)
    const record = await measured(`${start} {port} {seeds}`, { nodes: 2 })
    assert.deepEqual(addressesIn(record), ['127.0.0.1:9000', '127.0.0.1:9010'])
    assert.ok(record.rtt.count > 0)
  })

  test('are timed if their members call each other by that interface', async () => {
    const start = script('by-interface', `exec ${MEMBER} 10.77.0.1:$1 \${2:+10.77.0.1:$2}`)
    const record = await measured(`${start} {port} {seedPorts}`, { nodes: 2 })
    assert.deepEqual([record.measuredUnder.loopback, record.rtt.count > 0], ['private', true])
  })

  test('get a host each if one host would not show who sends their packets', async () => {
    const own = '$(hostname)'
    const start = script('one-shot.sh', `port=$1; shift; exec ${ONE_SHOT} ${own}:$port "$@"`)
    const record = await measured(`${start} {port} {seeds}`, { nodes: 2, duration: '4s' })
    assert.deepEqual(addressesIn(record), ['10.77.0.1:9000', '10.77.0.2:9000'])
  })

  test('get a host each if they are silent on one, however short the run is', async () => {
    const seed = 'case $(hostname) in 10.*) ;; *) set -- ;; esac'
    const start = script(
      'by-host.sh',
      `port=$1; shift; ${seed}; exec ${MEMBER} $(hostname):$port "$@"`,
    )
    const record = await measured(`${start} {port} {seeds}`, { nodes: 2, duration: '1s' })
    assert.deepEqual(addressesIn(record), ['10.77.0.1:9000', '10.77.0.2:9000'])
  })

  for (const addresses of [
    ['127.0.0.1:7001', '127.0.0.1:7105', '127.0.0.1:7300'],
    ['127.0.0.1:7946', '127.0.0.2:7946'],
  ]) {
    test(`without placeholders start a member each, at ${addresses}`, async () => {
      const commands = addresses.map(
        (one, at) => `${MEMBER} ${one} ${addresses.slice(0, at).join(' ')}`,
      )
      const record = await measured(commands)
      assert.deepEqual(addressesIn(record), addresses)
      assert.deepEqual(record.traffic.members.map(({ member }) => member).sort(), addresses)
    })
  }

  test('that fail in every way are listed with their output, and with the way to give a founder', async () => {
    await using out = await temporaryFolder()
    const start = script('joiner', 'echo "no answer from $2"; exit 3')
    const error = await measured(`${start} {address} {seed}`, { out: out.path }).catch((one) => one)
    const commands = error.suggestion.match(/(?<=^ +\$ sh \S+ ).*/gm)
    assert.deepEqual(commands.slice(0, 3), [
      '10.77.0.1:9000 10.77.0.1:9000',
      '10.77.0.1:9000',
      '10.77.0.1:9000 10.77.0.2:9000',
    ])
    assert.match(error.suggestion, /^ +no answer from 10\.77\.0\.2:9000$/m)
    assert.match(error.suggestion, /swimbench run '[A-Z ]+' '.*\{address\} \{seed\}'$/)
    const [id] = readdirSync(join(out.path, 'traces')).filter((name) => !name.startsWith('.'))
    const outputs = readdirSync(join(out.path, 'traces', id)).filter((name) => /^events/.test(name))
    assert.equal(outputs.length, commands.length)
  })

  test('whose members never send are measured briefly, and their prompt is shown', async () => {
    const code = `import socket, sys, time
held = socket.socket(type=socket.SOCK_DGRAM); held.bind(("", int(sys.argv[1])))
print("type join> ", end="", flush=True); time.sleep(600)`
    writeFileSync(join(built.path, 'prompt.py'), code)
    const command = `python3 ${join(built.path, 'prompt.py')} {port}`
    const options = { nodes: 2, duration: '30s', network: 'loopback' }
    const { outcome, durationS, warnings } = await measured(command, options)
    assert.deepEqual([outcome, durationS < 15], ['complete', true])
    assert.match(warnings.find(({ code }) => code === 'members-isolated').advice, /^ +type join>/m)
  })
})

describe('the base of a comparison', { skip }, () => {
  async function sidesOf(...commands) {
    const builds = []
    for (const command of commands) {
      const subject = await openSubject(command)
      subject.program.observed.noteSilence(EVENT_WAIT_MS.full)
      builds.push({ subject, program: subject.program })
    }
    const runOptions = { scenario: 'steady', nodes: 2, resultsDir: built.path }
    await proveWithBase(
      builds,
      { signal: NEVER, observer: { note() {} }, runOptions },
      { needsEvents: false },
    )
    return builds
  }

  test('finds the place and the seed for both sides, and a cluster forms with them', async () => {
    const start = script('picky', `test "$2" != "127.0.0.1:$1" && exec ${LOCAL} 127.0.0.1 "$@"`)
    const [base, candidate] = await sidesOf(...Array(2).fill(`${start} {port} {seed}`))
    for (const { program } of [base, candidate]) {
      const { place, firstSeed } = settledRecipe(program)
      assert.deepEqual([place, firstSeed], ['one-host', 'none'])
    }
    const spec = { ...candidate.subject, nodes: 2, seed: 1, signal: NEVER }
    await using started = await startCluster({
      ...spec,
      recipe: await completeRecipe(spec),
      eventWaitMs: 250,
    })
    assert.deepEqual([started.formation.problem, started.cluster.running.length], [undefined, 2])
  })

  test('takes another command to its own host', async () => {
    const builds = await sidesOf(`${LOCAL} 127.0.0.1 {port} {seeds}`, `${MEMBER} {address} {seeds}`)
    const programs = builds.map(({ program }) => program)
    assert.equal(networkOfSides(programs, {}).network, 'loopback')
    assert.equal(settledRecipe(programs[1]).place, 'one-host')
  })
})
