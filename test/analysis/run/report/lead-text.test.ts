/** Times are in microseconds. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { leadBlocks, nextStep } from '../../../../analysis/run/report/lead-text.ts'

const HANDLE = { name: 'org.swim.Peer.handle', file: '[jvm]', line: 0 }
const LOGGING = { activity: 'logging', function: HANDLE, share: 0.41 }

function typicalOf(timesUs, work = {}, traced = {}) {
  const { waking = 40, running = 400, asleep = 0, preempted = 0, handOver } = timesUs
  return {
    rttS: (waking + running + asleep + preempted) / 1e6,
    peerS: {
      waking: waking / 1e6,
      running: running / 1e6,
      asleep: asleep / 1e6,
      preempted: preempted / 1e6,
    },
    proberS: 0,
    ...(handOver && { handOverS: handOver / 1e6 }),
    traced: {
      ...{
        roundTrips: 900,
        isReplayed: true,
        sites: [],
        sources: { [HANDLE.name]: 'Peer.java:88' },
      },
      work: {
        samples: 500,
        costs: [],
        packetsShare: 0.3,
        loopShare: 0,
        schedulingShare: 0,
        ...work,
      },
      ...traced,
    },
  }
}

const saidOf = (...args) => leadBlocks(typicalOf(...args))[0].text

test('logging is named with its caller and file, also on a busy machine', () => {
  for (const preempted of [0, 9000])
    assert.match(
      saidOf({ preempted }, { costs: [LOGGING] }),
      /^41 %.*logging.* Peer\.handle \(Peer\.java:88\)/,
    )
})

test('a function is ranked by its own time and its activities together', () => {
  const costs = [
    { function: { name: 'receive' }, share: 0.12 },
    { ...LOGGING, share: 0.09 },
    { function: HANDLE, call: 'print', share: 0.08 },
  ]
  assert.match(saidOf({}, { costs }), /^17 % of the peer's work is in Peer\.handle \(\S+\)\. 12 %/)
})

test('a hand-over costs the timed gap, and its share of the timed work', () => {
  const times = { running: 80, asleep: 30, handOver: 30 }
  assert.match(saidOf(times, { schedulingShare: 0.25 }), /hand-over costs about 50 µs/)
  assert.doesNotMatch(saidOf({ running: 80, asleep: 30 }, { schedulingShare: 0.25 }), /hand-over/)
})

test("an event loop's wait for its worker counts for the hand-over", () => {
  const cause = { member: 'peer', activity: 'waits', call: 'epoll_wait' }
  const sites = [{ state: 'asleep', cause, share: 1 }]
  const typical = typicalOf({ asleep: 300, handOver: 250 }, { costs: [LOGGING] }, { sites })
  const [{ text }] = leadBlocks({ ...typical, handedOnS: 200e-6, isHandedBack: true })
  assert.match(text, /^41 %.* One thread .* waits for another .* about 250 µs\.$/)
})

test("a Rust closure has its function's name", () => {
  const costs = [{ function: { name: 'swim::Udp::listen::{{closure}}::{{closure}}' }, share: 0.4 }]
  assert.match(saidOf({}, { costs }), / in swim::Udp::listen\.$/)
})

test('an idle event loop points to what the handler awaits, unless more is known', () => {
  const saidFor = (known) => {
    const cause = { member: 'peer', activity: 'waits', call: 'epoll_wait', ...known }
    return saidOf({ asleep: 80_000 }, {}, { sites: [{ state: 'asleep', cause, share: 0.58 }] })
  }
  assert.match(saidFor({}), /epoll_wait.*handler awaits/)
  for (const known of [{ waitsFor: 'timer' }, { function: 'retry' }, { call: 'fsync' }])
    assert.doesNotMatch(saidFor(known), /awaits/)
})

test('there is little to gain only if the own work is under a tenth of the round trip', () => {
  const work = { costs: [LOGGING], packetsShare: 0.5 }
  assert.match(saidOf({ waking: 84, running: 16 }, work), /little to gain.* 8 %/)
  assert.doesNotMatch(saidOf({ waking: 76, running: 24 }, work), /little to gain/)
})

test('a few samples neither name a function nor say that none stands out', () => {
  assert.match(saidOf({}, { costs: [LOGGING], samples: 10 }), /too few samples/)
  assert.match(saidOf({}, { costs: [{ ...LOGGING, share: 0.04 }] }), /spread out/)
})

test('only a program that the user can edit gets compare as its next command', () => {
  const stepOf = (traced) =>
    nextStep({ cpu: {}, faults: [], typicalRoundTrip: typicalOf({}, {}, traced) })?.text
  assert.match(stepOf({}), /swimbench compare$/)
  assert.equal(stepOf({ sources: undefined }), undefined)
})

test('the next command has what a bare compare would lack', () => {
  const stepOf = (compareNeeds) =>
    nextStep({ cpu: {}, faults: [], typicalRoundTrip: typicalOf({}, {}, {}), compareNeeds })?.text
  assert.match(stepOf('build'), /swimbench compare --build /)
  assert.match(stepOf('start'), /swimbench compare --start /)
  assert.doesNotMatch(stepOf('commit'), /: swimbench compare/)
})

test('a run without an RTT leads to flamegraph, unless the machine was the cause', () => {
  const stepOf = (loopback) =>
    nextStep({
      rtt: null,
      rttWithheld: 'no pairs',
      faults: [],
      cpu: {},
      measuredUnder: { loopback },
    })?.text
  assert.match(stepOf(undefined), /flamegraph/)
  assert.equal(stepOf('uncaptured'), undefined)
})

test('a typed command without an RTT is led to compare, even if no profiler could attach', () => {
  const run = { rtt: null, rttWithheld: 'no pairs', faults: [], cpu: {}, measuredUnder: {} }
  assert.match(nextStep({ ...run, implementation: { command: './mine' } }).text, /compare$/)
})

const wholeOf = (work) => ({ ...typicalOf({}).traced.work, sources: {}, ...work })

test('the whole CPU use gives the lead if the round trips have none', () => {
  const whole = wholeOf({ costs: [{ function: { name: 'merge' }, share: 0.3 }] })
  const said = (typical) => leadBlocks(typical, whole)[0].text
  for (const typical of [undefined, typicalOf({}, { samples: 10 }), typicalOf({})])
    assert.match(said(typical), /^30 % of a member's CPU use is in merge/)
  assert.doesNotMatch(said(typicalOf({}, { costs: [LOGGING] })), /merge/)
  assert.match(leadBlocks(undefined, { ...whole, samples: 79 })[0].text, /^[^%]*79 samples[^%]*$/)
})

test('a function with most of the CPU time is named beside any lead of the round trip', () => {
  const whole = wholeOf({ costs: [{ function: { name: 'sweep' }, share: 0.93 }] })
  const little = typicalOf({ waking: 84, running: 16 }, { packetsShare: 0.5 })
  const busy = typicalOf({}, { costs: [LOGGING, { function: { name: 'ack' }, share: 0.3 }] })
  for (const typical of [little, busy])
    assert.match(leadBlocks(typical, whole)[0].text, /93 %.* sweep/)
})

test('garbage collection, the loop and a hand-over are context, and nothing to edit', () => {
  const collection = { activity: 'garbage collection', share: 0.5 }
  assert.match(
    saidOf({}, { costs: [collection, LOGGING] }),
    /^41 %.* Garbage collection takes 50 %/,
  )
  const contexts = [
    typicalOf({}, { costs: [collection] }),
    typicalOf({}, { loopShare: 0.4 }),
    typicalOf({ asleep: 300, handOver: 250 }),
  ]
  for (const typicalRoundTrip of contexts)
    assert.match(nextStep({ cpu: {}, faults: [], typicalRoundTrip }).text, /^To check an edit/)
})

test('a profiled program without an RTT is led to compare, and to an edit only of its own code', () => {
  const stepOf = (cost) =>
    nextStep({
      ...{ rtt: null, rttWithheld: 'no pairs', faults: [], cpu: {}, measuredUnder: {} },
      memberWork: wholeOf({ costs: [{ function: { name: 'decode' }, share: 0.3, ...cost }] }),
    }).text
  assert.match(stepOf({ isLibrary: true }), /^To check an edit.*compare$/)
  assert.match(stepOf({}), /^Next, edit.*compare$/)
})

test("if little is the author's, the lead says whose it is", () => {
  const costs = [{ function: { name: 'memberlist.decode' }, isLibrary: true, share: 0.3 }]
  const mainLibrary = { name: 'github.com/hashicorp/memberlist', share: 0.55 }
  const said = (ownShare) =>
    leadBlocks(undefined, wholeOf({ costs, mainLibrary, ownShare }))[0].text
  assert.match(said(0.02), /2 %.* 55 % is in github.com\/hashicorp\/memberlist\.$/)
  assert.match(said(0.2), /^30 % .* memberlist\.decode/)
})

test('a build with debug information is not asked for it', () => {
  const said = (more) => leadBlocks(undefined, wholeOf({ loopShare: 0.4, ...more }))[0].text
  assert.match(said({}), /debug information/)
  assert.doesNotMatch(said({ namesInlined: true }), /debug information/)
})

test('the work of a hand-over counts only with enough samples', () => {
  const times = { running: 80, asleep: 30, handOver: 30 }
  assert.match(saidOf(times, { schedulingShare: 0.25, samples: 4 }), /costs about 30 µs/)
})
