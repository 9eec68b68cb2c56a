import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  crashSignature,
  crashSiteOf,
  exitSignature,
} from '../../../../analysis/judgement/signatures/signature.ts'
import { isCrash } from '../../../../analysis/readers/crash-report.ts'
import { CrashLog } from '../../../../harness/cluster/members/crash-log.ts'
import { CrashWatch } from '../../../../harness/cluster/members/crash-watch.ts'
import { ErrorLog } from '../../../../harness/run/record/error-log.ts'
import { crashCases, RUNTIMES } from '../../../support/crash-fixtures.ts'

const CASES = RUNTIMES.flatMap(crashCases)
const caseNamed = (name) => CASES.find((one) => one.name === name) ?? assert.fail(name)

function watched({ output, status }, subject = 'member', expected = undefined) {
  const watch = new CrashWatch(subject, expected)
  for (const line of output.split('\n')) watch.take(line, 'stderr', 0)
  watch.end(status)
  return { watch, exit: { ...status, ...watch.lastWords(status, output) } }
}

/** The crashes that a record would have: those that the process survived, and then its exit. */
function crashesOf(one) {
  const { watch, exit } = watched(one)
  return [
    ...watch.survived.map((crash) => ({
      signature: crashSignature(crash.report),
      ...crashSiteOf(crash),
    })),
    ...(isCrash(exit) ? [{ signature: exitSignature(exit), ...crashSiteOf(exit) }] : []),
  ]
}
const signaturesOf = (one) => crashesOf(one).map(({ signature }) => signature)
const NOT_CRASHES = / (?:caught|caught-exit|logged|http|interrupt|ignored|hangup)$/

const NIL = 'panic: runtime error: invalid memory address or nil pointer dereference'
const NO_MEMORY =
  'Exception: java.lang.OutOfMemoryError thrown from the UncaughtExceptionHandler in thread #'
const RUNNING = { code: 0, signal: null }

describe('a real report', () => {
  for (const [name, signature, place] of [
    [
      'go binary a',
      'panic: runtime error: index out of range [#] with length # in main.decodePing',
      'g.go:14',
    ],
    [
      'go repanic',
      'panic: runtime error: index out of range [#] with length # in main.(*List).at',
      'x.go:5',
    ],
    [
      'go same',
      'panic: runtime error: index out of range [#] with length # in main.(*List).at',
      'x.go:5',
    ],
    ['go overflow', 'fatal error: stack overflow in main.deep', 'x.go:6'],
    ['unset thread a', 'called `Option::unwrap()` on a `None` value in rs.rs', 'rs.rs:11'],
    ['debug duration a', 'overflow when subtracting durations in rs::decode_ping', 'rs.rs:7'],
    [
      'full index a',
      'index out of bounds: the len is # but the index is # in rs::decode_ping',
      'rs.rs:11',
    ],
    [
      'v0 trait',
      'index out of bounds: the len is # but the index is # in <x::Codec as x::Handle>::handle',
      'x.rs:4',
    ],
    ['debug poison', 'short ping in x::decode_ping', 'x.rs:12'],
    ['debug survives', 'short ping in x::decode_ping', 'x.rs:12'],
    ['debug result', 'port of #: ParseIntError { kind: InvalidDigit } in x::decode_ping', 'x.rs:9'],
    ['plain null a', 'SIGSEGV', null],
    ['plain assert a', "Assertion `n < #' failed. in decode_ping", 'c.c:22'],
    ['c++checked vector', "Assertion `__n < this->size()' failed.", null],
    ['terminate throw a', 'uncaught std::runtime_error: short ping', null],
    ['c++ free', 'free(): invalid pointer', null],
    ['clang-asan memcpy a', 'AddressSanitizer: heap-buffer-overflow in decode_ping', 'c.c:22'],
    ['c++asan vector', 'AddressSanitizer: heap-buffer-overflow in swim::Table::at', 'x.cc:11'],
    ['asan leak a', 'LeakSanitizer: memory leak in decode_ping', 'c.c:22'],
    [
      'ubsan int a',
      'runtime error: signed integer overflow: # + # cannot be represented in type # in c.c',
      'c.c:22',
    ],
    ['tsan race a', 'data race in decode_ping and decode_ping', 'c.c:22'],
    ['msan unset a', 'MemorySanitizer: use-of-uninitialized-value in decode_ping', 'm.c:4'],
    ['java thread a', 'java.lang.IllegalStateException in J.decodePing', 'J.java:4'],
    [
      'java chained',
      'java.lang.NumberFormatException: For input string: # in X.decodePing',
      'X.java:12',
    ],
    [
      'java suppressed',
      'java.lang.NumberFormatException: For input string: # in X.decodePing',
      'X.java:10',
    ],
    ['java lambda', 'java.lang.ArithmeticException: / by zero in X.decodePing', 'X.java:8'],
    ['java native', 'fatal error in the JVM: SIGSEGV in Unsafe_PutLong', null],
    ['3.13 group a', 'KeyError: # in py.decode_ping', 'py.py:6'],
    ['3.13 chained-thread', 'KeyError: # in x.decode_ping', 'x.py:15'],
    ['3.13 context', 'IndexError: list index out of range in x.receive', 'x.py:20'],
    ['3.8 task', 'KeyError: # in x.decode_ping', 'x.py:15'],
    ['3.13 native', 'Fatal Python error: Segmentation fault in x.decode_ping', 'x.py:12'],
    ['3.11 capitals', 'EOF: short in m.f', 'm.py:9'],
    ['3.11 lowercase', 'protocol_error: short in m.f', 'm.py:12'],
    ['3.11 unraised-cause', 'RuntimeError: x in m.f', 'm.py:77'],
    ['3.11 named-process', 'KeyError: # in m.decode', 'm.py:4'],
    ['3.11 main-then-thread', 'KeyError: # in m.decode', 'm.py:4'],
    ['c++asan operator a', 'AddressSanitizer: heap-buffer-overflow in T::operator()', 'm.cc:13'],
    ['node module', 'Error: Cannot find module not-installed in decodePing', 'x.cjs:7'],
    [
      'node chained',
      'TypeError: Cannot read properties of null (reading seq) in decodePing',
      'x.cjs:15',
    ],
    [
      'node dependency',
      'TypeError: Cannot read properties of undefined (reading length) via unpack in decodePing',
      'x.cjs:13',
    ],
    ['node string', 'short ping in x.cjs', 'x.cjs:10'],
    ['node memory', 'JavaScript heap out of memory', null],
    ['1.27 labels a', `${NIL} in main.decodePing`, 'x.go:12'],
    ['1.27 ancestors', `${NIL} in main.decodePing`, 'x.go:12'],
    ['java memory-thread', NO_MEMORY, null],
    ['java memory-main', NO_MEMORY, null],
    ['java memory-exit', 'Terminating due to java.lang.OutOfMemoryError: Java heap space', null],
    ...'timer-debug datagram stream protocol executor gather shutdown server'
      .split(' ')
      .map((name) => [`3.15 ${name}`, 'KeyError: # in aio.decode_ping', 'aio.py:2']),
    ['3.15 native', 'Fatal Python error: Segmentation fault in aio.crash', 'aio.py:53'],
  ]) {
    test(`${name} gives its signature and place`, () => {
      const [crash] = crashesOf(caseNamed(name))
      assert.deepEqual(
        [crash?.signature, crash?.location?.replace(/.*\//, '') ?? null],
        [signature, place],
      )
    })
  }

  test('is a crash, unless the program caught the exception or was interrupted', () => {
    const missed = CASES.filter((one) => crashesOf(one).length === 0).map(({ name }) => name)
    assert.deepEqual(
      missed,
      CASES.map(({ name }) => name).filter((name) => NOT_CRASHES.test(name)),
    )
    assert.equal(missed.length, 14)
  })

  test('differs from that of another bug of its kind, or is marked as having no stack', () => {
    const merged = CASES.filter(({ name }) => name.endsWith(' a')).flatMap((one) => {
      const [[a], [b]] = [one, caseNamed(one.name.replace(/a$/, 'b'))].map(crashesOf)
      if (a.signature !== b.signature) return []
      assert.deepEqual([a.hasStack, b.hasStack], [false, false], one.name)
      return one.name.slice(0, -2)
    })
    assert.deepEqual(merged, [
      ...['unwrap', 'thread', 'index', 'eq', 'duration', 'stack'].map((kind) => `unset ${kind}`),
      'symbols stack',
      'plain null',
      'plain doublefree',
      'ubsan int',
    ])
  })

  const later = Array.from({ length: 5000 }, (_, index) => `probed member ${index}`).join('\n')
  const CHANGES = {
    'lines move': (text) =>
      text.replace(
        /(\.(?:go|rs|cc?|java|[cm]js):|", line )(\d+)/g,
        (_, before, line) => before + (Number(line) + 40),
      ),
    'addresses, threads and folders differ': (text) =>
      text
        .replace(/0x[\da-f]{6,}/g, '0x7abc12def0')
        .replace(/(?<=thread ['"])[^'"]+|(?<=in thread )Thread-1/g, 'gossip worker')
        .replaceAll('/src/member', '/builds/my work/checkout'),
    'each line has a prefix': (text) =>
      text.replace(/^/gm, (_, at) => `2026-01-02T03:04:05.${at}Z node | `),
    'a log line follows the name of its thread': (text) =>
      text.replace(/^Exception in thread "[^"]*" /m, '$&INFO probe acknowledged\n'),
    'lines end in CRLF': (text) => text.replaceAll('\n', '\r\n'),
    'an unfinished log line precedes it': (text) => `sending to 10.0.0.2 ${text}`,
    'another thread logs in its stack': (text) =>
      text.replace(/^(?=\s+(?:at |#\d|\d+: |File )|main\.)/gm, 'INFO probe acknowledged\n'),
  }
  for (const [change, apply] of Object.entries(CHANGES)) {
    test(`keeps its signature if ${change}`, () => {
      for (const one of CASES)
        assert.deepEqual(
          signaturesOf({ ...one, output: apply(one.output) }),
          signaturesOf(one),
          one.name,
        )
    })
  }

  test('is found although much other output follows it', () => {
    for (const one of CASES.filter(({ name }) =>
      /^\S+ (?:nil|thread|index|assert|memcpy|key|plain|race) a$/.test(name),
    ))
      assert.ok(
        signaturesOf({ ...one, output: one.output + later }).includes(signaturesOf(one)[0]),
        one.name,
      )
  })

  test('has the same signature when only its quote is read', () => {
    for (const one of CASES) {
      const { exit } = watched(one)
      if (isCrash(exit))
        assert.equal(
          exitSignature({ ...one.status, lastLines: exit.lastLines }),
          exitSignature(exit),
          one.name,
        )
    }
  })

  test('leaves no logged error behind, unless the exception was caught', () => {
    for (const one of CASES.filter(({ name }) => !name.endsWith('interrupt'))) {
      const errors = new ErrorLog()
      for (const line of one.output.split('\n')) errors.take(['m'], line, 'stderr')
      const { watch } = watched(one)
      for (const crash of watch.survived) new CrashLog(errors).take(['m'], crash)
      errors.forget(watch.endingLogLines)
      assert.equal(
        errors.recorded().some(({ level }) => level === 'error'),
        NOT_CRASHES.test(one.name),
        one.name,
      )
    }
  })

  test('keeps a message of several lines in its quote', () => {
    for (const name of ['go', 'debug', 'java', 'node'].map((runtime) => `${runtime} multiline`))
      assert.ok(watched(caseNamed(name)).exit.lastLines.includes('and dead'), name)
  })
})

test("a released library's frames are the subject's own, and those of its dependencies are not", () => {
  const output = (folder) => `panic: short\n\ngoroutine 7 [running]:
a.io/codec.Read()\n\t/go/pkg/mod/a.io/codec@v1.0.0/read.go:3 +0x1
a.io/gossip.probe()\n\t${folder}/state.go:9 +0x1
main.main()\n\t/build/member.go:4 +0x1`
  for (const folder of ['/go/pkg/mod/a.io/gossip@v0.5.0', '/builds/checkout']) {
    const { exit } = watched(
      { output: output(folder), status: { code: 2, signal: null } },
      'gossip',
    )
    assert.equal(exitSignature(exit), 'panic: short via codec.Read in gossip.probe')
    assert.equal(crashSiteOf(exit).location, `${folder}/state.go:9`)
  }
})

test('a report from before the request to stop is a crash that the process survived', () => {
  for (const [name, code] of [
    ['java thread a', 143],
    ['tsan race a', 66],
    ['3.13 key a', 1],
  ]) {
    const watch = new CrashWatch('member')
    for (const line of caseNamed(name).output.split('\n')) watch.take(line, 'stderr', 5)
    watch.noteStop(6)
    watch.end({ code, signal: null })
    assert.equal(watch.lastWords({ code, signal: null }, '').report, undefined, name)
    assert.deepEqual(
      watch.survived.map(({ atNs, isOnStop }) => [atNs, isOnStop]),
      [[5, false]],
      name,
    )
  }
})

test('an exit long after a survived report is a failure of its own', () => {
  const signaturesAt = (name, status, exitAtS, later = []) => {
    const { output } = caseNamed(name)
    const watch = new CrashWatch('member')
    for (const line of output.split('\n')) watch.take(line, 'stderr', 1e9)
    for (const line of later) watch.take(line, 'stderr', exitAtS * 1e9)
    watch.end(status, exitAtS * 1e9)
    const exit = { ...status, ...watch.lastWords(status, output + later.join('\n')) }
    return [exitSignature(exit), ...watch.survived.map(({ report }) => crashSignature(report))]
  }
  const [failed, segfault] = [
    { code: 1, signal: null },
    { code: null, signal: 'SIGSEGV' },
  ]
  for (const name of ['java thread a', 'debug survives', '3.8 task', 'ubsan int a']) {
    const [known] = signaturesOf(caseNamed(name))
    assert.deepEqual(signaturesAt(name, failed, 1.5), [known])
    assert.deepEqual(signaturesAt(name, segfault, 6), ['SIGSEGV', known])
    assert.deepEqual(signaturesAt(name, failed, 6, ['fatal: no peers']), ['fatal: no peers', known])
  }
  for (const name of [
    'go binary a',
    'node chained',
    'full index a',
    '3.13 key a',
    'plain assert a',
  ])
    assert.deepEqual(signaturesAt(name, caseNamed(name).status, 6), signaturesOf(caseNamed(name)))
})

test('the reports of all members are grouped, and keep the earliest time', () => {
  const log = new CrashLog(new ErrorLog())
  for (const [member, atNs, stopNs] of [
    ['a', 9, 8],
    ['b', 2, 8],
  ]) {
    const watch = new CrashWatch('member')
    watch.noteStop(stopNs)
    for (const line of caseNamed('unset survives').output.repeat(100).split('\n'))
      watch.take(line, 'stderr', atNs)
    watch.end({ code: 0, signal: null })
    for (const crash of watch.survived) log.take([member], crash)
  }
  const [crash, ...others] = log.recorded((atNs) => atNs).crashes
  assert.deepEqual(
    [crash.members, crash.atS, crash.count, crash.isOnStop, others],
    [['b'], 2, 200, undefined, []],
  )
})

test('a secret in a report reaches neither its fields nor its quote', () => {
  const output =
    'Exception in thread "a" a.AuthException: password=correctHorse9\n\tat a.B.c(B.java:1)\nCaused by: a.BadException: token=s3cr3tV4lue99'
  for (const code of [0, 1]) {
    const { watch, exit } = watched({ output, status: { code, signal: null } })
    const kept = JSON.stringify([exit, watch.survived, watch.endingLogLines])
    assert.match(kept, /BadException/)
    assert.doesNotMatch(kept, /correctHorse|s3cr3t/)
  }
})

test('a log line that resembles a report is no crash', () => {
  for (const output of [
    'http: panic serving 127.0.0.1:4321: runtime error: invalid memory address',
    'state.go:42: runtime error: index out of range [3] with length 0',
    '[ERR] recovered from panic: short ping',
    'panic: short ping\ngoroutine 7 [running]:\nmain.guard()\n\t/m.go:1 +0x1\npanic({0x1})\n\t/go/panic.go:2 +0x1\nmain.read()\n\t/m.go:3 +0x1',
    'Process table:\nTraceback (most recent call last):\n  File "m.py", line 2, in read\nKeyError: 7',
  ])
    assert.deepEqual(signaturesOf({ output, status: { code: 1, signal: null } }), [], output)
})

test('a Rust panic is read in the old format, in a JSON log, and in a folder with a space', () => {
  for (const output of [
    "thread 'main' panicked at 'short ping', src/lib.rs:4:5",
    String.raw`{"level":"ERROR","message":"panicked at src/lib.rs:4:5:\nshort ping","target":"panic"}`,
    "thread 'main' panicked at /my work/src/lib.rs:4:5:\nshort ping",
  ])
    assert.deepEqual(
      signaturesOf({ output, status: { code: 0, signal: null } }),
      ['short ping in lib.rs'],
      output,
    )
})

test('the end of an asyncio task is the same crash in a JSON log, and a logged traceback is none', () => {
  const plain = caseNamed('3.13 task')
  const [, message, traceback] = /^(.*?)\n(Traceback.*)$/s.exec(plain.output)
  const inJson = (entry) => signaturesOf({ ...plain, output: JSON.stringify(entry) })
  assert.equal(signaturesOf(plain).length, 1)
  assert.deepEqual(inJson({ exc_info: traceback, level: 'ERROR', message }), signaturesOf(plain))
  assert.deepEqual(inJson({ message, error: { stack_trace: traceback } }), signaturesOf(plain))
  assert.deepEqual(inJson({ message, traceback: traceback.split('\n') }), signaturesOf(plain))
  const line = JSON.stringify({ level: 'ERROR', message: `[asyncio] ${message}`, traceback })
  const [crash] = watched({ ...plain, output: line }).watch.survived
  assert.deepEqual(
    [...crash.logLines.values()].map((one) => JSON.parse(one).level),
    ['ERROR'],
  )
  assert.deepEqual(inJson({ msg: plain.output }), signaturesOf(plain))
  assert.deepEqual(inJson({ message: 'cannot decode', exc_info: traceback }), [])
})

test("a Go panic keeps its function, however long its goroutine's labels are", () => {
  const one = caseNamed('1.27 labels a')
  const output = one.output.replace('gossip', 'x'.repeat(5000))
  const words = watched({ ...one, output }).watch.lastWords(one.status, output.slice(-1000))
  assert.equal(crashSignature(words.report), `${NIL} in main.decodePing`)
})

test('a segmentation fault with a C stack is one failure', () => {
  assert.equal(signaturesOf(caseNamed('3.15 native')).length, 1)
})

test("asyncio's report is a crash under any handler, unless the program caught or cancelled it", () => {
  const { output } = caseNamed('3.15 datagram')
  const [heading, handle, ...rest] = output.split('\n')
  const traceback = rest.join('\n')
  const logged = traceback.replace(/ {2}File .*events\.py.*\n(?: {4}.*\n)+/, '')
  const count = (text) => signaturesOf({ output: text, status: RUNNING }).length
  assert.deepEqual(
    [
      `ERROR:member:the loop failed\n${traceback}`,
      `${heading}\n${handle}\n${logged}`,
      JSON.stringify({ message: `${heading}\n${handle}`, exc_info: traceback }),
      `ERROR:member:Exception in callback on_join\n${logged}`,
      `Future exception was never retrieved\nfuture: <Future finished>\nTimeoutError: no ack\nERROR:member:bad ping\n${logged}`,
      output.replace("KeyError: 'seq'", 'asyncio.exceptions.CancelledError'),
    ].map(count),
    [1, 1, 1, 0, 0, 0],
  )
})

test('a JVM thread that ends is one crash, whichever handler reports it', () => {
  const exception = 'java.lang.IllegalStateException: short\n\tat a.B.decode(B.java:1)'
  const signature = 'java.lang.IllegalStateException: short in a.B.decode'
  const failed = caseNamed('java memory-thread').output
  for (const [output, signatures] of [
    [`Exception in thread "gossip" ${failed}`, [NO_MEMORY]],
    [`Exception in thread "gossip" ${exception}${failed}`, [signature]],
    [`Exception in thread "probe" ${exception}${failed}`, [signature, NO_MEMORY]],
    [`12:00:01 ERROR a.Main - Uncaught exception in thread 'gossip':\n${exception}`, [signature]],
    [`SEVERE: Uncaught exception in thread gossip: ${exception}`, [signature]],
    ['INFO installed the handler for an uncaught exception in thread pools', []],
  ])
    assert.deepEqual(signaturesOf({ output, status: RUNNING }), signatures, output)
})

describe('a report that the adapter expects', () => {
  const panic = (file, message) => `thread 'main' panicked at src/${file}:7:5:\n${message}\n`
  const caught = panic('plugin.rs', 'bad settings')
  const found = (output, status = RUNNING, pattern = /^bad settings in plugin\.rs$/) => {
    const { watch, exit } = watched({ output, status }, 'member', pattern)
    const named = (all) => all.map(({ report, count }) => `${count} ${crashSignature(report)}`)
    return { expected: named(watch.expected), survived: named(watch.survived), exit: isCrash(exit) }
  }

  test('is counted, and hides no other crash', () => {
    const poisoned = 'called `Result::unwrap()` on an `Err` value: PoisonError { .. }'
    const others = panic('ping.rs', 'bad settings') + caught + panic('state.rs', poisoned)
    assert.deepEqual(found(caught + others), {
      expected: ['2 bad settings in plugin.rs'],
      survived: ['1 bad settings in ping.rs', `1 ${poisoned} in state.rs`],
      exit: false,
    })
  })

  test('takes no room from other crashes', () => {
    const many = Array.from({ length: 60 }, (_, at) => panic(`${'p'.repeat(at + 1)}.rs`, 'bad'))
    const { survived } = found(many.join('') + panic('ping.rs', 'short'), RUNNING, /^bad /)
    assert.deepEqual(survived, ['1 short in ping.rs'])
  })

  test('is still a crash if it ends the process, or is a data race', () => {
    const ended = found(caught, { code: 101, signal: null })
    assert.deepEqual(ended, { expected: [], survived: [], exit: true })
    const race = found(caseNamed('tsan race a').output, RUNNING, /./)
    assert.deepEqual([race.expected, race.survived.length], [[], 1])
  })
})
