import assert from 'node:assert/strict'
import { test } from 'node:test'
import { wholeWork } from '../../../../analysis/profiles/round-trips/typical-work.ts'

const frame = (name, file, layer) => ({ name, file, line: 0, layer, isWaiting: false, tiers: {} })
const own = (name) => frame(name, 'member', 'own')
const libc = (name) => frame(name, 'libc.so.6', 'stdlib')
const time = (samples, ...stack) => ({
  role: 'peer',
  activity: 'works',
  stack: [own('main'), ...stack],
  samples,
  timeS: samples / 1e4,
})

test('sleeping and sending count for no function of the whole work', () => {
  const work = wholeWork([
    time(50, own('pause_a_while'), libc('clock_nanosleep')),
    time(30, own('send_heartbeat'), libc('sendto')),
    time(20, own('merge_lists'), libc('memcpy')),
  ])
  const percent = (share) => Math.round(100 * share)
  assert.deepEqual(
    work.costs.map((cost) => [cost.function.name, percent(cost.share)]),
    [['merge_lists', 20]],
  )
  assert.deepEqual([work.schedulingShare, work.packetsShare].map(percent), [50, 30])
  assert.equal(wholeWork([]), undefined)
})

test('a receive loop is named for its calls into the standard library, but not for inlined code', () => {
  const compile = frame('std::regex::compile', 'member', 'stdlib')
  const work = wholeWork([
    time(10, own('serve'), libc('recvfrom')),
    time(30, own('serve')),
    time(100, own('serve'), libc('usleep'), libc('clock_nanosleep')),
    time(60, own('serve'), compile, libc('malloc')),
  ])
  assert.deepEqual(
    work.costs.map((cost) => [cost.function.name, cost.call, cost.share.toFixed(2)]),
    [['serve', compile.name, '0.30']],
  )
  assert.deepEqual([work.loopShare.toFixed(2), work.schedulingShare.toFixed(2)], ['0.15', '0.50'])
})

test("a library's work is the author's only if one of their functions calls it", () => {
  const library = (name) => frame(`github.com/hashicorp/${name}`, 'member', 'library')
  const { ownShare, mainLibrary } = wholeWork([
    time(4, own('main.report'), library('go-msgpack/codec.Encode')),
    time(50, library('memberlist.decode'), library('go-msgpack/codec.Decode')),
    time(20, library('memberlist.probe')),
    time(26, library('memberlist.send'), libc('sendto')),
  ])
  assert.deepEqual(
    [ownShare.toFixed(2), mainLibrary.name, mainLibrary.share.toFixed(2)],
    ['0.04', 'github.com/hashicorp/memberlist', '0.70'],
  )
})

test("the goroutines of Go's HTTP server are that package's, apart from their socket", () => {
  const go = (samples, ...names) => ({
    ...time(samples),
    stack: ['runtime.goexit', ...names].map((name) => frame(name, 'member', 'stdlib')),
  })
  const { mainLibrary, packetsShare } = wholeWork([
    go(70, 'net/http.(*conn).serve', 'net/textproto.readMIMEHeader'),
    go(30, 'net/http.(*conn).serve', 'net.(*conn).Write', 'syscall.Syscall'),
  ])
  assert.deepEqual(
    [mainLibrary.name, mainLibrary.share.toFixed(2), packetsShare.toFixed(2)],
    ['net/http', '0.70', '0.30'],
  )
})
