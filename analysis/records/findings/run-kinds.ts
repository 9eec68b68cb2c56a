/**
 * The kinds of finding about one run or cluster. Causes come before their symptoms: a run is described by its first
 * finding that has the effect in question.
 */
import {
  DENIES,
  DETAILS_ONLY,
  type Effect,
  FAILS,
  JUDGED_ELSEWHERE,
  LIMIT,
  MACHINE_NOTE,
  METHOD_NOTE,
  ofMachine,
  ofSubject,
  ofSwimbench,
  ofUser,
  type Policy,
  SCOPE,
} from './declaration.ts'

function voids(effect: Effect): Policy {
  return { effect, inTrials: { others: 'void' }, because: 'The run says nothing about the subject' }
}

function isInvalid(effect: Effect, inTrials: Policy['inTrials']): Policy {
  const because = 'The run had the wrong conditions, and can be repeated'
  return { effect, inTrials: { others: 'discard', ...inTrials }, because }
}

function counts(effect: Effect, inTrials: Policy['inTrials'] = {}): Policy {
  const because = 'The timings of the run still hold, but a side that has it more often is worse'
  return { effect, inTrials: { compare: 'count', bisect: 'count', ...inTrials }, because }
}

function isOrdinary(effect: Effect, inTrials: Policy['inTrials']): Policy {
  const because = 'It happens under faults or load, so only a side that has it more often is worse'
  return { effect, inTrials: { ...inTrials }, because }
}

function isMeasured(effect: Effect, inTrials: Policy['inTrials'] = {}): Policy {
  const because = 'The other commands measure this themselves, or do not use the affected metrics'
  return { effect, inTrials, because }
}

const FAILS_OUTSIDE_CASES: Policy = {
  effect: 'fail',
  inTrials: { others: 'fail', check: 'none' },
  because: 'A conformance case judges this by the deadlines of the subject',
}
const FAILS_ON_STOP = counts('fail', { check: 'fail', sweep: 'count' })
const FAILS_IF_REPORTED = counts('fail', { check: 'fail', others: 'count' })
const DENIES_RUN = isMeasured('deny')
const DENIES_COMPARISON = isMeasured('deny', { compare: 'deny' })

const CRASH = { label: 'exited', isCrash: true } as const

// biome-ignore format: one kind per line
export const RUN_KINDS = {
  'instrument-failed': ofSwimbench('The network, a capture, the adapter or the scripted peers failed', voids('deny'), {
    storedAs: ['network-lost', 'captures-cut-off', 'adapter-failed', 'simulator-failed', 'peers-failed'],
  }),
  'short-of-memory': ofMachine('Members were killed for memory that they had not used up', voids('fail')),
  exit: ofSubject('A member exited by itself', FAILS, { ...CRASH, storedAs: ['agent-died', 'agent-last-words'], hidesOthers: true }),
  'thread-crash': ofSubject('A thread crashed, and its member lived on', FAILS, { ...CRASH, predicate: 'had a thread crash', hidesOthers: true, isReported: true }),
  flood: ofSubject('In a case, a member sent too many packets or bytes', FAILS, { hidesOthers: true }),
  growth: ofSubject('In a case, files, threads, queues or memory stayed far above their first level', FAILS, { hidesOthers: true }),
  'cpu-overload': ofSubject('The members’ own load made the machine short of CPU', isOrdinary('none', { check: 'weigh' })),
  'logged-error': ofSubject('A member logged an error', isOrdinary('none', { compare: 'weigh', bisect: 'weigh', check: 'weigh' }), { label: 'error' }),
  'short-of-cpu': ofMachine('Members or swimbench waited too long for a CPU', isInvalid('deny', { check: 'void', sweep: 'void' })),
  'peers-behind': ofSwimbench('Scripted peers answered late, or dropped a datagram', voids('deny')),
  'not-formed': ofSubject('The cluster did not form', FAILS_OUTSIDE_CASES, {
    hidesOthers: true,
    storedAs: ['cluster-not-formed'],
    summary: 'the cluster did not form, so nothing was measured',
    predicate: 'did not start',
  }),
  'not-converged': ofSubject('Not every member saw every other', isInvalid('deny', { compare: 'fail', bisect: 'fail', check: 'none', sweep: 'void' }), {
    hidesOthers: true,
    storedAs: ['partial-views'],
    summary: 'not every member saw every other one alive',
    predicate: 'failed to converge',
  }),
  'peers-unknown': ofSubject('The member missed a scripted peer or its death', FAILS_OUTSIDE_CASES, { predicate: 'lost track of its peers', hidesOthers: true }),
  unfinished: ofSwimbench('The run or its scenario failed', isInvalid('fail', { check: 'none' }), {
    storedAs: ['run-failed', 'scenario-failed'],
    summary: 'the run failed',
  }),
  interrupted: ofUser('The run was interrupted or killed', isInvalid('fail', { check: 'void' }), {
    storedAs: ['run-interrupted', 'run-recovered', 'journal-full', 'end-left-out'],
  }),
  incomplete: ofSubject('A case did not form its cluster or did not finish', isOrdinary('none', { check: 'weigh' }), { label: 'error' }),
  'missed-expectation': ofSubject('An expectation of a case was not met', FAILS),
  hung: ofSubject('A member fell silent for 1.5 s and ten times its longest gap, without faults', FAILS_OUTSIDE_CASES, {
    hidesOthers: true,
    storedAs: ['members-stalled'],
    predicate: 'hung',
  }),
  'probes-unanswered': ofSubject('The member left a scripted peer’s ping unanswered for 2 s, or ignored over 5 % of them', FAILS, { predicate: 'left probes unanswered' }),
  'wrong-member-list': ofSubject('The member kept listing a scripted peer that had gone, or stopped listing a running one', FAILS, { predicate: 'kept a wrong member list' }),
  'fell-apart': ofSubject('Without faults, members were declared dead and stayed missing', counts('none'), { predicate: 'fell apart' }),
  'work-undone': ofSubject('The member of a cost run did not do the work of a phase', FAILS),
  'exit-on-stop': ofSubject('A member crashed while it left or stopped', FAILS_ON_STOP, { ...CRASH, hidesOthers: true }),
  'thread-crash-on-stop': ofSubject('A thread crashed while its member left or stopped', FAILS_ON_STOP, { ...CRASH, predicate: 'had a thread crash when told to stop', isReported: true }),
  'hung-on-stop': ofSubject('A member that was told to leave or stop had to be killed', FAILS_ON_STOP, { storedAs: ['hung-on-leave'], predicate: 'hung when told to stop' }),
  race: ofSubject('A race detector reported a data race', FAILS_IF_REPORTED, { predicate: 'had a data race', isReported: true, label: 'race' }),
  violation: ofSubject('A member reported that a call broke its contract', FAILS_IF_REPORTED, { predicate: 'had a violation', isReported: true, label: 'violation' }),
  'excused-exit': ofUser('A misconfigured member exited, or its host was lost', isMeasured('fail'), { storedAs: ['host-lost'] }),
  'probes-skipped': ofMachine('Most probes could not be sent in time', isMeasured('fail')),
  'crashes-missed': ofSubject('A survivor did not detect a crash', counts('fail'), { storedAs: ['crash-not-detected'], predicate: 'missed a crash' }),
  'false-deaths': ofSubject('Healthy members were declared dead', isOrdinary('fail', { compare: 'weigh' }), { storedAs: ['false-positives'] }),
  'not-recovered': ofSubject('Views did not converge after a fault', counts('fail'), { storedAs: ['not-agreed', 'crash-not-rejoined'], predicate: 'did not recover' }),
  saturated: ofSubject('Update latency kept growing', counts('fail'), { storedAs: ['updates-saturated'], predicate: 'saturated', countedAs: 'updates' }),
  'updates-damaged': ofSubject('Payloads were cut, altered or extended', counts('fail'), { predicate: 'damaged its updates', countedAs: 'updates' }),
  'updates-lost': ofSubject('Over 1 % of deliveries were missed', isMeasured('fail'), { storedAs: ['updates-unreceived', 'updates-untaken'] }),
  'thresholds-missed': ofSubject('A threshold was missed', isMeasured('fail')),
  'updates-missed': ofSubject('At most 1 % of deliveries were missed', DENIES_RUN),
  'updates-unknown': ofSubject('Payloads arrived that were never published', counts('deny'), { storedAs: ['updates-unmatched'], predicate: 'reported unknown updates', countedAs: 'updates' }),
  'updates-repeated': ofSubject('An update was delivered twice', counts('deny'), { predicate: 'repeated its updates', countedAs: 'updates' }),
  backlog: ofSubject('Broadcast queues kept growing', counts('deny'), { storedAs: ['updates-queueing'], predicate: 'fell behind its updates', countedAs: 'updates' }),
  'updates-unjudged': ofUser('The load was too short to show saturation', DENIES_COMPARISON, { storedAs: ['updates-too-short'] }),
  'gossip-saturated': ofUser('Scripted peers changed faster than gossip carries, until it caught up', DENIES_RUN),
  overwhelmed: ofSubject('Among scripted peers, its socket overflowed or it suspected healthy ones', counts('deny', { sweep: 'count' }), {
    storedAs: ['datagrams-dropped', 'peers-suspected'],
    predicate: 'was overwhelmed',
  }),
  'gossip-backlog': ofUser('Gossip among scripted peers had not caught up by the end', DENIES_COMPARISON, { storedAs: ['peers-unsettled'] }),
  'cost-unfinished': ofUser('The run ended before the work of replacing peers did, or gossip could not come to rest within five minutes of another change', isMeasured('deny', { compare: 'deny', bisect: 'deny' })),
  'late-acks': ofSubject('A scripted peer’s ping had no ack within the probe timeout', DENIES_COMPARISON),
  'updates-unchecked': ofSubject('Only a prefix of each payload was printed', DENIES_RUN),
  'memory-growth': ofSubject('A member gained 100 MiB, at 1 MiB/s or more', DENIES_RUN),
  'many-errors': ofSubject('Members logged 1,000 error lines or more', LIMIT),
  'recovery-unseen': ofSubject('Recovery from a fault was not seen', DENIES_RUN, { storedAs: ['stopped-waiting'] }),
  'members-isolated': ofSubject('Of members that report no joins, one sent no packet to another'),
  'no-packets': ofSubject('No member sent a packet', DENIES_COMPARISON),
  misconfigured: ofUser('A misconfiguration was injected', DENIES_RUN),
  'members-unreached': ofSwimbench('The gossiping process was outside the member’s process tree', DENIES_COMPARISON, {
    summary: 'pauses, crashes, CPU and memory metrics may have missed the gossiping process',
    spoils: ['cpu.', 'memory.', 'growth.', 'updates.cpuPerUpdate'],
  }),
  'states-missing': ofSubject('Members that should report states reported none, or no failure despite faults', DENIES_RUN),
  'states-unreported': ofUser('No deaths are read from the members, so failure detection was not measured', SCOPE),
  'joins-unreported': ofUser('The adapter reads deaths but no joins, so convergence was not measured', SCOPE),
  'seed-changed': ofUser('The first member did not start with the seed that its command gave it, and ran with another', { ...METHOD_NOTE, display: 'scope' }),
  'short-run': ofUser('The run ended before a false positive could show', SCOPE),
  'rights-missing': ofMachine('The machine did not allow an instrument; the advice has the line that allows it', SCOPE),
  'not-probing': ofSubject('A member sent a tenth of its peers’ probes (a fifth, if inferred)', DENIES, { storedAs: ['members-not-probing'] }),
  'unreadable-events': ofSubject('Some events could not be parsed', DENIES_RUN, { summary: 'some member output could not be parsed' }),
  'packets-unobserved': ofSwimbench('The packet observer missed packets', DENIES_COMPARISON, { summary: 'the packet observer missed packets' }),
  'false-suspicions': ofSubject('Healthy members were suspected', isOrdinary('deny', { compare: 'weigh' })),
  'deaths-unjudged': ofSubject('A restarted member without incarnations was seen alive, and then reported dead', DENIES_RUN, {
    summary: 'a running member was reported dead soon after its restart',
  }),
  'disturbed-suspicions': ofSubject('Running members with an injected fault were suspected', METHOD_NOTE),
  'probes-timed-out': ofSubject('Probes timed out without faults', DENIES_RUN),
  'error-replies': ofSubject('Without faults, requests got an error status', DENIES_RUN),
  'requests-untimed': ofSwimbench('Members sent requests, and no reply was found for over a fifth of them', DENIES_RUN),
  'rtt-unmeasured': ofSwimbench('No source yielded an RTT', isMeasured('none', { compare: 'deny' }), { spoils: ['rtt.', 'lag.', 'probes.'] }),
  'suspicions-unreported': ofSwimbench('Suspicions are unknown, because none was ever reported', isMeasured('none', { compare: 'deny' }), {
    spoils: ['falsePositives.suspicions', 'falsePositives.healthySuspicions'],
  }),
  strangers: ofSubject('Members listed peers that the run did not start'),
  'strangers-injected': ofUser('Members listed peers that a wrong address or a damaged packet can explain', JUDGED_ELSEWHERE),
  'not-probed': ofSubject('A member received a tenth of the probes that its peers did'),
  'rtt-implausible': ofSubject('The RTT that members reported is shorter than their packets or the machine allow', DENIES, { spoils: ['rtt.'] }),
  'probe-unproven': ofSwimbench('The timed replies may be the transport’s, or mere receipts', DENIES_COMPARISON, { spoils: ['rtt.', 'lag.', 'probes.'], storedAs: ['rtt-limit-unproven'] }),
  'probe-unknown': ofUser('No exchange that `--probe` names had a reply', DENIES_COMPARISON, { spoils: ['rtt.', 'lag.', 'probes.'] }),
  'timed-request': ofSwimbench('The RTT is that of one of several kinds of request, none of which calls itself a probe', SCOPE),
  'few-requests': ofUser('Too few requests were timed to tell probes from other messages', DENIES_RUN),
  'acks-discarded': ofSwimbench('Most acks to the scripted peers were not timed, because swimbench or the machine stalled', DENIES_COMPARISON, { spoils: ['peers.acks.'] }),
  'log-cut': ofSubject('Members logged more than a run reads, so errors may be missing', SCOPE),
  'updates-retimed': ofSubject('A member’s clock was wrong, so its deliveries were timed when swimbench read them', METHOD_NOTE),
  'members-dropped': ofSubject('Without faults, a running member was declared dead or long suspected', DENIES_RUN),
  'counts-do-not-balance': ofSwimbench('Some probe cycles have no known outcome', DENIES, { storedAs: ['cycles-unaccounted'] }),
  'agents-silent': ofMachine('Members did not report their counters in time'),
  'sends-refused': ofMachine('Without faults, the kernel refused to send datagrams'),
  'malformed-datagrams': ofSubject('Without faults, members received messages that they could not decode'),
  'network-behind': ofSwimbench('The virtual switch delayed or dropped packets by itself', DENIES_COMPARISON),
  'host-out-of-reach': ofMachine('A remote host was unreachable for a time'),
  'part-missing': ofSwimbench('A part of the record or its report could not be produced'),
  'pattern-unmatched': ofUser('A pattern of the adapter never matched', DENIES_RUN),
  'decoder-unmatched': ofUser('The adapter’s decoder understood no packet', DENIES_RUN),
  'many-cycles-skipped': ofSubject('Without faults, over 10 % of the probe cycles were skipped', DENIES_RUN),
  'cycles-partial': ofSwimbench('Probe cycles are known for only part of the run', METHOD_NOTE),
  'cycles-skipped': ofMachine('Over 1 % of the probe cycles could not start in time', MACHINE_NOTE),
  'forwarding-changed': ofSwimbench('The virtual switch forwarded packets in place of the kernel', METHOD_NOTE, { storedAs: ['forwarding-refused'] }),
  'transport-fallback': ofMachine('Our agents had to use the slower transport', MACHINE_NOTE),
  'protocol-gc-pause': ofSubject('Garbage collection stopped a protocol thread for over 5 ms', METHOD_NOTE),
  'updates-late': ofSwimbench('Updates were published later than planned', METHOD_NOTE),
  'relayed-among-rtts': ofSwimbench('A record of format 1 has indirect acks among its RTTs', METHOD_NOTE),
  'simulation-differs': ofSwimbench('A simulation is known to differ from real processes under this fault', METHOD_NOTE, { storedAs: ['simulated-*'] }),
  'member-queue': ofSubject('The member logged warnings about its queues', JUDGED_ELSEWHERE),
  'cpu-saturated': ofMachine('The members kept all cores busy while the cluster formed', JUDGED_ELSEWHERE),
  'not-saved': ofMachine('A result could not be written to its folder', JUDGED_ELSEWHERE),
  'details-left-out': ofSwimbench('The tables or captures of a long run were sampled', LIMIT),
  'spans-lost': ofSwimbench('Spans, events, counters or packets were not stored or exported', DETAILS_ONLY, { storedAs: ['telemetry-dropped', 'counters-dropped', 'packets-left-out'] }),
  'strange-telemetry': ofMachine('Another process sent telemetry, which was refused', DETAILS_ONLY),
  'no-fonts': ofMachine('No fonts are installed, so there are no PNG charts', DETAILS_ONLY),
  'busy-machine': ofMachine('Other work kept the cores busy', MACHINE_NOTE),
  'realtime-lost': ofMachine('The members lost real-time priority during the run', MACHINE_NOTE),
  'cpu-stolen': ofMachine('The hypervisor withheld over 1 % of the CPU time', MACHINE_NOTE),
  'cores-exhausted': ofMachine('The members kept most cores busy', MACHINE_NOTE),
  'single-cpu-hosts': ofMachine('A remote host has only one CPU', MACHINE_NOTE),
  'telemetry-delayed': ofMachine('A telemetry thread was over 100 ms late', MACHINE_NOTE),
  'bare-rtt-moved': ofMachine('The baseline RTT changed during the measurement, or could not be measured', MACHINE_NOTE, { storedAs: ['floor-moved', 'bare-rtt-missing'] }),
  'dirty-tree': ofUser('The working tree had uncommitted changes', LIMIT),
}
