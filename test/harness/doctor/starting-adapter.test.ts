import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rttExampleIn } from '../../../harness/doctor/draft-patterns.ts'
import { startingAdapter } from '../../../harness/doctor/starting-adapter.ts'
import { maskLog, rememberEnvironment } from '../../../harness/machine/credentials.ts'
import { rttIn } from '../../../harness/subjects/log-patterns.ts'
import { openSubject } from '../../../harness/subjects/subject.ts'

const load = async (text) =>
  (await import(`data:text/javascript,${encodeURIComponent(text)}`)).default
const MEMBER = {
  addresses: ['10.0.0.3:9'],
  join: ['10.0.0.1:9'],
  peers: ['10.0.0.1:9', '10.0.0.2:9'],
  protocol: { probeIntervalMs: 250 },
}

const COMMANDS = {
  "sh -c 'exec ./mine $A {address} --join {peers}'":
    '-c exec ./mine $A 10.0.0.3:9 --join 10.0.0.1:9 --join 10.0.0.2:9',
  './mine "a\nb" {address} {seeds}': 'a\nb 10.0.0.3:9 10.0.0.1:9',
  './mine {port} {index} -p {peerPorts} {seedPorts}': '9 0 -p 9 -p 9 9',
  './mine {address} {seed} {seedHost} {seedPort}': '10.0.0.3:9 10.0.0.1:9 10.0.0.1 9',
  './mine {address} {seeds}': '10.0.0.3:9 10.0.0.1:9',
  './mine --bind={host}:{port} --join {peers} -i {probeIntervalMs}ms':
    '--bind=10.0.0.3:9 --join 10.0.0.1:9 --join 10.0.0.2:9 -i 250ms',
  './mine "it\'s `a` \\ b" `{address}` --seed=udp://{seeds}':
    "it's `a` \\ b `10.0.0.3:9` --seed=udp://10.0.0.1:9",
}

for (const [command, args] of Object.entries(COMMANDS)) {
  test(`the draft starts a member as the command does: ${command}`, async () => {
    const draft = await load(startingAdapter(command, undefined))
    for (const spec of [command, draft]) {
      const { program } = await openSubject(spec)
      assert.equal(program.start(MEMBER).args.join(' '), args)
      assert.equal(program.takesPeers, command.includes('{peer'))
    }
  })
}

test("the first member runs a shell's script without the option for seeds", async () => {
  const command = "sh -c 'exec ./mine {address} --join {seeds}'"
  for (const spec of [command, await load(startingAdapter(command, undefined))]) {
    const { program } = await openSubject(spec)
    assert.deepEqual(program.start({ ...MEMBER, join: [] }).args, ['-c', 'exec ./mine 10.0.0.3:9'])
  }
})

test('a line without the address of its member can still mean ready', async () => {
  const line = '12:00:01 INFO TCP server listening for connections on 0.0.0.0:9'
  const { ready } = await load(
    startingAdapter('./mine {address} {seeds}', { ready: { line, address: '10.0.0.1:9' } }),
  )
  assert.deepEqual([ready.test(line), ready.test('12:00:00 INFO starting')], [true, false])
})

test('the draft keeps a secret flag, but not its value', async () => {
  const draft = startingAdapter('./mine --token hunter22 {address} {seeds}', undefined)
  assert.ok(!draft.includes('hunter22'))
  const { program } = await openSubject(await load(draft))
  assert.deepEqual(program.start(MEMBER).args, ['--token', '***', '10.0.0.3:9', '10.0.0.1:9'])
})

/** The example, a later line of the same kind about 10.77.0.12, and a line of another kind. */
const LINES = [
  [
    'Dec 25 10:00:01 INFO Member 10.77.0.3:9000 is now DEAD (silent for 2s)',
    'Jan 02 11:30:59 INFO Member 10.77.0.12:9000 is now DEAD (silent for 14s)',
    'Jan 02 11:30:59 INFO Member 10.77.0.12:9000 is now SUSPECT',
  ],
  [
    '2026/12/25 10:00:01 [INFO] serf: EventMemberFailed: node-3 10.77.0.3',
    '2027/01/02 11:30:59 [INFO] serf: EventMemberFailed: node-12 10.77.0.12',
    '2027/01/02 11:30:59 [INFO] serf: EventMemberJoin: node-12 10.77.0.12',
  ],
  [
    '{"time":"2026-12-25T10:00:01Z","msg":"peer down","peer":"10.77.0.3:9000"}',
    '{"time":"2027-01-02T11:30:59Z","msg":"peer down","peer":"10.77.0.12:9000"}',
    '{"time":"2027-01-02T11:30:59Z","msg":"peer up","peer":"10.77.0.12:9000"}',
  ],
  [
    'level=warn msg="member dead" inc=3 gen=4 zone=a rack=b addr=10.77.0.3:9000',
    'level=warn msg="member dead" inc=5 gen=9 zone=a rack=b addr=10.77.0.12:9000',
    'level=warn msg="member joined" inc=5 gen=9 zone=a rack=b addr=10.77.0.12:9000',
  ],
  [
    'member 7f3a9c (10.77.0.3:9000) at incarnation 2 was declared dead',
    'member abcdef (10.77.0.12:9000) at incarnation 31 was declared dead',
    'member abcdef (10.77.0.12:9000) at incarnation 31 was declared alive',
  ],
]

for (const [line, later, other] of LINES) {
  test(`a pattern made from a line matches its kind only: ${line}`, async () => {
    const dead = { line, address: '10.77.0.3:9000' }
    const { patterns } = await load(startingAdapter('./mine {address} {seeds}', { dead }))
    const { address, host } = patterns.dead.exec(later).groups
    assert.equal(address ?? `${host}:9000`, '10.77.0.12:9000')
    assert.equal(patterns.dead.test(other), false)
  })
}

test('an RTT pattern takes the duration in any unit', async () => {
  const line =
    '2026-12-25T10:00:01.5Z  INFO node: Received ACK seq=5 from 10.77.0.3:9000 (RTT: 234.56µs)'
  const rtt = { line, address: '10.77.0.3:9000' }
  const { patterns } = await load(startingAdapter('./mine {address} {seeds}', { rtt }))
  assert.deepEqual(
    {
      ...patterns.rtt.exec('… INFO node: Received ACK seq=61 from 10.77.0.2:9000 (RTT: 1.2ms)')
        .groups,
    },
    { address: '10.77.0.2:9000', rtt: '1.2ms' },
  )
})

/** A line of the trial, and a later one that has 1.5 ms for the second member. */
const RTT_LINES = [
  ['12:00:01 rtt=234us peer=10.77.0.3:9000', '12:00:09 rtt=1.5ms peer=10.77.0.2:9000'],
  [
    '{"peer":"10.77.0.3:9000","seq":1,"rtt_ms":0.2}',
    '{"peer":"10.77.0.2:9000","seq":27,"rtt_ms":1.5}',
  ],
  ['probe 7 rttUs=234 to 10.77.0.3:9000', 'probe 8 rttUs=1500 to 10.77.0.2:9000'],
  ['ack from 10.77.0.3:9000 in 0.2 ms', 'ack from 10.77.0.2:9000 in 1500 \u03bcs'],
  ['Round-trip time to 10.77.0.3:9000: 2ms', 'Round-trip time to 10.77.0.2:9000: 1.5ms'],
]
const PEERS = ['10.77.0.2:9000', '10.77.0.3:9000']
const NO_RTTS = [
  'RTT: min=102µs max=300µs mean=200µs',
  'avg rtt: 3ms for 10.77.0.3:9000',
  'no ack from 10.77.0.3:9000 after 500ms',
  'probe interval: 1s',
  'ack from 10.77.0.3:9000, next probe in 1000ms',
  'waiting for ack from 10.77.0.3:9000, retry in 500ms',
  'sent ack to 10.77.0.3:9000 in 12us',
  'disk write latency=3ms',
]

for (const [line, later] of RTT_LINES) {
  test(`the RTT is read from lines like ${line}`, async () => {
    const rtt = rttExampleIn([...NO_RTTS, line], PEERS)
    const { patterns } = await load(startingAdapter('./mine {address} {seeds}', { rtt }))
    const { rttNs, peer } = rttIn(later, patterns.rtt)
    assert.deepEqual([rttNs, peer.address], [1.5e6, '10.77.0.2:9000'])
    for (const other of NO_RTTS) assert.equal(rttIn(other, patterns.rtt), undefined, other)
  })
}

test('an RTT needs no peer, and statistics or timeouts are not RTTs', async () => {
  assert.equal(rttExampleIn(NO_RTTS, PEERS), undefined)
  assert.equal(rttExampleIn(['latency: 2ms', 'mean latency: 3ms'], PEERS), undefined)
  const rtt = rttExampleIn(['12:00:01 probe done, latency: 2ms'], PEERS)
  const { patterns } = await load(startingAdapter('./mine {address} {seeds}', { rtt }))
  assert.equal(rttIn('12:00:02 probe done, latency: 31us', patterns.rtt).rttNs, 31_000)
})

test('the draft keeps the settings and the key of its command, and no path of this checkout', async () => {
  const command = `'${process.cwd()}/target/release/mine' {address} {seeds} {key} {probeIntervalMs}`
  const draft = await load(startingAdapter(command, undefined))
  assert.deepEqual(
    [draft.name, draft.build, draft.settings, draft.overridable, draft.patterns],
    ['mine', 'cargo build --release', ['probeIntervalMs'], ['key'], undefined],
  )
  const { program } = await openSubject({ ...draft, build: undefined })
  const { file, args } = program.start(MEMBER)
  assert.deepEqual([file, Buffer.from(args[2], 'base64').length], ['./target/release/mine', 32])
})

test('patterns that are drafted from masked lines match the printed lines, and have no secret', async () => {
  const address = '10.0.0.2:9000'
  rememberEnvironment({ DRAFT_PASSWORD: 'zebra quilt mango' })
  const printed = {
    ready: `listening with zebra quilt mango on ${address}`,
    alive: `joined with password=otter-velvet-plinth as zebra quilt mango peer ${address}`,
    dead: `peer ${address} token="tok9Zq81made4up" is dead`,
    rtt: `ack from ${address} (zebra quilt mango) in 0.25 ms`,
  }
  const examples = Object.entries(printed).map(([name, line]) => [
    name,
    { line: maskLog(line), address },
  ])
  const draft = startingAdapter('./mine {address}', Object.fromEntries(examples))
  assert.doesNotMatch(draft, /zebra|otter|tok9|redacted/)
  const { ready, patterns } = await load(draft)
  for (const [name, pattern] of Object.entries({ ready, ...patterns }))
    assert.equal(pattern.exec(printed[name])?.groups.address, address, name)
  assert.equal(patterns.alive.test(printed.dead), false)
})
