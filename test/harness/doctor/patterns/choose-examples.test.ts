import assert from 'node:assert/strict'
import { test } from 'node:test'
import { patternsOf } from '../../../../harness/doctor/draft-patterns.ts'
import { peerIn } from '../../../../harness/subjects/log-patterns.ts'
import { HOSTNAME, member, trial } from '../../../support/made-up-trial.ts'

/** Each program's `crash` ends with the line that declares the death. `peer` is what the patterns must capture. */
const PROGRAMS = {
  'deaths by id': {
    join: ({ id, address }) => `12:00:01 member ${id} (${address}) joined`,
    crash: ({ id, address }) => [
      `12:00:14 failed to ping ${address}`,
      `12:00:15 member ${id} is dead`,
    ],
    peer: ({ id }) => ({ id }),
  },
  'ids alone, which members announce': {
    start: ({ id }) => `node ${id} started`,
    join: ({ id }) => `peer ${id} is up`,
    crash: ({ id }) => `peer ${id} is down`,
    peer: ({ id }) => ({ id }),
  },
  'names without digits': {
    join: ({ name, address }) => `joined: ${name} at ${address}`,
    crash: ({ name, address }) => `removed: ${name} at ${address}`,
    peer: ({ address }) => ({ address }),
  },
  'counters beside each change': {
    join: ({ address }) => `Adding host: ${address} (total=4 live=4 dead=0)`,
    crash: ({ address }) => [
      `Updating host: ${address} to SUSPECTED (total=4 live=4 dead=0)`,
      `Updating host: ${address} to DEAD (total=4 live=3 dead=1)`,
    ],
    peer: ({ address }) => ({ address }),
  },
  'a death that mentions the suspicion': {
    join: ({ host }) => `new member ${host}`,
    crash: ({ host }) => [
      `Suspect ${host} has failed, no acks received`,
      `${host} will be declared dead in 5s`,
      `Marking ${host} as failed, suspect timeout reached`,
    ],
    peer: ({ host }) => ({ address: host }),
  },
  'other words for gossip than for a probe': {
    join: ({ address, index }) =>
      index === 0 ? `Joined through ${address}` : `${address} has joined`,
    crash: ({ address }, { index }) =>
      index === 0 ? `declaring ${address} dead` : `gossip says that ${address} has died`,
    peer: ({ address }) => ({ address }),
  },
  'its own address in every line': {
    join: ({ address }, self) => `msg="someone joined" me=${self.address} sender=${address}`,
    crash: ({ address }, self) => `msg="someone left" me=${self.address} sender=${address}`,
    peer: ({ address }) => ({ address }),
  },
  'ports, and messages instead of joins': {
    isLoopback: true,
    join: ({ port, index }) => `Received ${index % 2 ? 'ping' : 'ack'}_message from ${port}`,
    crash: ({ port }) => [`Marking node ${port} as SUSPECT`, `Marking node ${port} as FAILED`],
    peer: ({ port }) => ({ address: `:${port}` }),
  },
  'JSON, whose message comes last': {
    join: ({ host, port }) => `{"host":"${host}","port":${port},"inc":0,"msg":"member added"}`,
    crash: ({ host, port }) => `{"host":"${host}","port":${port},"inc":2,"msg":"member dead"}`,
    peer: ({ host }) => ({ address: host }),
  },
  'probes instead of joins': {
    join: ({ address }) => `sending ping to ${address}`,
    crash: ({ address }) => [`ping to ${address} timed out`, `${address} is dead`],
    peer: ({ address }) => ({ address }),
  },
  "Python's tuples": {
    isLoopback: true,
    join: ({ host, port }) => `discovered ('${host}', ${port})`,
    crash: ({ host, port }) => `('${host}', ${port}) is dead`,
    peer: ({ address }) => ({ address }),
  },
  localhost: {
    isLoopback: true,
    join: ({ port }) => `localhost:${port} is alive`,
    crash: ({ port }) => `localhost:${port} is faulty`,
    peer: ({ port }) => ({ address: `:${port}` }),
  },
}

for (const [name, program] of Object.entries(PROGRAMS)) {
  test(`patterns fit a member that was not in the trial, in a log with ${name}`, () => {
    const { examples, unseen, detectedBy } = trial(program, program.isLoopback)
    assert.deepEqual([unseen, detectedBy.length], [[], 3])
    const { alive, dead } = patternsOf(examples)
    const read = (line) => peerIn(line, { alive, dead })
    const newcomer = member(4, program.isLoopback)
    for (const self of [0, 1].map((index) => member(index, program.isLoopback))) {
      const afterCrash = [program.crash(newcomer, self)].flat().map(read)
      const [joined, died] = [read(program.join(newcomer, self)), afterCrash.pop()]
      assert.partialDeepStrictEqual(joined, { state: 'alive', ...program.peer(newcomer) })
      assert.partialDeepStrictEqual(died, { state: 'dead', ...program.peer(newcomer) })
      assert.deepEqual(afterCrash.filter(Boolean), [])
    }
  })
}

const join = ({ address }) => `${address} joined`
const NO_DEATHS = {
  'a failed probe': { join, crash: ({ address }) => `failed to send ping to ${address}` },
  'a suspicion': { join, crash: ({ address }) => `suspect ${address}: may be dead` },
  'an id that no line links to a member': { join, crash: ({ id }) => `member ${id} is dead` },
  'a line about every peer': { join, steady: ({ address }) => `${address} dead: false` },
  nothing: { join },
}

for (const [name, program] of Object.entries(NO_DEATHS)) {
  test(`no pattern for a death is made from ${name}`, () => {
    const { examples, detectedBy } = trial(program)
    assert.deepEqual(
      [examples.alive !== undefined, examples.dead, detectedBy],
      [true, undefined, []],
    )
  })
}

test('no pattern for a live peer is made from attempts, or from lines that go on after its death', () => {
  const crash = ({ address }) => `${address} is dead`
  for (const steady of [
    ({ address }) => `sending join request to ${address}`,
    ({ address }) => `checking that ${address} is alive`,
    ({ address }) => `pinging ${address}`,
    ({ address }) => `receive queue of ${address} is empty`,
  ])
    assert.equal(trial({ steady, crash }).examples.alive, undefined, steady(member(0)))
})

test('a ready pattern has to match every member', () => {
  const start = ({ index, address }) => [
    ...(index === 0 ? [`starting a new cluster at ${address}`] : []),
    `running on ${address}`,
  ]
  const { ready } = patternsOf(trial({ start, join }).examples)
  assert.deepEqual(
    start(member(0)).map((line) => ready.test(line)),
    [false, true],
  )
  assert.equal(trial({ join }).examples.ready, undefined)
})

test('the pairs of a star are missed', () => {
  const star = { join: (peer, self) => (peer.index * self.index === 0 ? join(peer) : []) }
  assert.equal(trial(star).unseen.length, 6)
})

test('no pattern has the name of this machine', () => {
  const lines = (machine) => ({
    start: ({ address }) => `${machine} listening on ${address}`,
    join: ({ address }) => `joined ${machine}/${address}`,
    crash: ({ address }) => `${address} on ${machine} is dead`,
  })
  const { ready, alive, dead } = patternsOf(trial(lines(HOSTNAME)).examples)
  const { start, join, crash } = lines('laptop')
  const peer = member(4)
  assert.deepEqual(
    [ready.test(start(peer)), alive.test(join(peer)), dead.test(crash(peer))],
    [true, true, true],
  )
})

test('a pattern for a join captures the newcomer, and not the member that reported it', () => {
  const seed = member(0)
  const join = (peer, self) =>
    peer.index * self.index === 0
      ? `${peer.address} joined`
      : `gossip from ${seed.address}: new member ${peer.address}`
  const { examples, unseen } = trial({ join })
  assert.deepEqual(unseen, [])
  assert.equal(peerIn(join(member(4), member(1)), patternsOf(examples)).address, member(4).address)
})

test('the restart adds the wording for a return, which is not taken for a death', () => {
  const crash = ({ address }) => `${address}: SUSPECT -> DEAD`
  const rejoin = ({ address }) => `${address}: DEAD -> ALIVE`
  const { examples, rejoinSeenBy } = trial({ join, crash, rejoin })
  const states = [join, crash, rejoin].map(
    (line) => peerIn(line(member(4)), patternsOf(examples))?.state,
  )
  assert.deepEqual([states, rejoinSeenBy.length], [['alive', 'dead', 'alive'], 3])
})

test('a join in unknown words is proved by the restart', () => {
  const greet = ({ address }) => `Knoten ${address} ist beigetreten`
  assert.deepEqual(trial({ join: greet, rejoin: greet }).unseen, [])
  assert.equal(trial({ join: greet }).examples.alive, undefined)
})

test('a message from a restarted peer is not its return, if the program logs joins', () => {
  assert.deepEqual(
    trial({ join, rejoin: ({ address }) => `received ping from ${address}` }).rejoinSeenBy,
    [],
  )
})

test('the pattern for an RTT captures the peer, if the line names its writer first', () => {
  const steady = (peer, self) => `[${self.address}] ack from ${peer.address} (latency=349µs)`
  const { rtt } = patternsOf(trial({ steady }).examples)
  assert.equal(rtt.exec(steady(member(4), member(0))).groups.address, member(4).address)
})

test('an RTT that is logged with one digit is left to the packets', () => {
  const isDrafted = (time) =>
    trial({ steady: ({ address }) => `round-trip to ${address}: ${time}` }).examples.rtt !==
    undefined
  assert.deepEqual(['0 ms', '1 ms', '0.001s', '0.00s'].filter(isDrafted), [])
  assert.ok(['0.25 ms', '200µs', '12 ms'].every(isDrafted))
})
