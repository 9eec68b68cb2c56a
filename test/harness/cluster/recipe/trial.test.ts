import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemberViews } from '../../../../harness/cluster/members/views.ts'
import { Trial } from '../../../../harness/cluster/recipe/trial.ts'
import { NEVER } from '../../../../harness/machine/wait.ts'

const ERROR = 'lookup ring-1: no such host'
const UNRESOLVED = /a host name does not resolve/
const ROW = { place: 'host-each' }
const HOSTS = ['10.77.0.1', '10.77.0.2']

function trialOf(typedCommand) {
  const tried = []
  const failed = (attempt) => void tried.push(attempt)
  const program = { typedCommand }
  return { trial: new Trial(ROW, { program, tried, failed }), tried, program }
}

/** Judges two members that report no joins, and of which `senders` send packets. */
async function judged(typedCommand, { prints, senders = [] }) {
  const { trial, tried, program } = trialOf(typedCommand)
  const listening = [{ protocol: 'udp', host: '0.0.0.0', port: 9000 }]
  const sockets = HOSTS.map((host) => ({ address: `${host}:9000`, listening }))
  const cluster = {
    slots: sockets,
    socketsAtStartError: sockets,
    processes: [],
    lives: [],
    views: new MemberViews(),
    until: async (condition) => condition(),
  }
  const contacts = async () =>
    HOSTS.map((host) => ({
      host,
      peers: senders.includes(host) ? HOSTS : [],
      unknown: [],
      closed: [],
    }))
  if (prints) trial.log({}, prints)
  const forming = { program, network: { contacts }, deadlineMs: 30_000 }
  const formation = await trial.judge(cluster, { ...forming, signal: NEVER, networkLost: NEVER })
  return [formation.kind, UNRESOLVED.test(formation.problem?.message), tried[0]?.failure.kind]
}

test('silent members with an unresolved name form no cluster, and one in the command ends the search', async () => {
  assert.deepEqual(await judged('./mine', { prints: ERROR }), ['broken', true, 'silent'])
  assert.deepEqual(await judged('./mine ring-1:7000', {}), ['broken', true, 'hopeless'])
  assert.deepEqual(await judged('./mine', {}), ['partial', false, 'silent'])
})

test('a failed lookup is not held against members that send', async () => {
  const all = await judged('./mine', { prints: ERROR, senders: HOSTS })
  assert.deepEqual(all, ['unobserved', false, undefined])
  const some = await judged('./mine', { prints: ERROR, senders: [HOSTS[0]] })
  assert.deepEqual(some, ['partial', false, 'partly-silent'])
})

test('a member that exits has an unresolved name only if its crash report or last line says so', () => {
  const isUnresolved = (lastLines, report) => {
    const { trial } = trialOf('./mine --join ring-1:7000')
    const member = { number: 0, unexpectedExit: { lastLines, report } }
    trial.fail({ lives: [] }, { kind: 'exited', seen: 'it exited', member })
    return UNRESOLVED.test(trial.explain({ code: 'cluster-not-formed', message: '' }).message)
  }
  assert.equal(isUnresolved([ERROR]), true)
  assert.equal(isUnresolved([ERROR, 'exit status 1']), true)
  assert.equal(
    isUnresolved(['cannot join', `Caused by: ${ERROR}`, 'at Main'], { message: 'cannot join' }),
    true,
  )
  assert.equal(isUnresolved([ERROR, 'bad config']), false)
})
