import assert from 'node:assert/strict'
import { test } from 'node:test'
import { typicalSites } from '../../../../analysis/profiles/round-trips/typical-sites.ts'

const frames = new Map()

/** Outermost first. A name with `!` is the program's own, and one with `@` has a file. */
function stackOf(text) {
  return text.split(' ').map((word) => {
    const [name, file = ''] = word.replace('!', '').split('@')
    const frame = { name, file, line: 0, layer: word.includes('!') ? 'own' : 'stdlib' }
    return frames.get(word) ?? frames.set(word, frame).get(word)
  })
}

/** Ten round trips, each with these `[activity, stack, milliseconds]`. */
function sitesOf(times, question = {}) {
  const trip = {
    ...{ fromNs: 0, toNs: 3e6, steps: [{ role: 'peer', state: 'running', fromNs: 0, toNs: 2e6 }] },
    times: times.map(([activity, stack, ms]) => {
      return { role: 'peer', activity, stack: stackOf(stack), timeS: ms / 1000, samples: 1 }
    }),
  }
  const asked = { states: ['asleep'], waitsAlone: false, hasGoroutines: false, ...question }
  return typicalSites(Array(10).fill(trip), asked)
}

const waitIn = (stack, question?) => sitesOf([['waits', stack, 2]], question)[0]?.cause

test('a wait gets the purpose that it has for its caller', () => {
  for (const [stack, waitsFor] of [
    ['!save __se_sys_fsync', 'disk'],
    ['!save __se_sys_write jbd2_log_wait_commit', 'disk'],
    ['!print __se_sys_write pipe_write', undefined],
    ['!poll __se_sys_clock_nanosleep', 'timer'],
    ['!poll java.lang.Thread.sleep pthread_cond_timedwait __se_sys_futex', 'timer'],
    ['!read ObjectMonitor::enter pthread_cond_wait __se_sys_futex', 'lock'],
    ['!read sync.(*Mutex).Lock runtime.gopark', 'lock'],
    ['_bootstrap@threading.py !read __se_sys_futex', 'lock'],
    ['!ask wait@threading.py __se_sys_futex', 'thread'],
    ['!ask runtime.chanrecv1 runtime.gopark', 'thread'],
    ['__se_sys_epoll_pwait', undefined],
  ])
    assert.equal(waitIn(stack).waitsFor, waitsFor, stack)
})

test('a futex or an event loop that no other thread can have ended waits for a timer', () => {
  for (const stack of ['!pause __se_sys_futex', '__se_sys_epoll_pwait'])
    assert.equal(waitIn(stack, { waitsAlone: true }).waitsFor, 'timer')
  assert.equal(waitIn('!save __se_sys_fsync', { waitsAlone: true }).waitsFor, 'disk')
})

test("the waits of Go's scheduler say nothing about a goroutine", () => {
  assert.equal(waitIn('__se_sys_futex', { hasGoroutines: true }), undefined)
  assert.equal(waitIn('__se_sys_fsync', { hasGoroutines: true }).waitsFor, 'disk')
})

test('the longest wait is named, and not the most frequent', () => {
  const short = ['waits', '!log __se_sys_write', 0.1]
  const [site] = sitesOf([short, short, short, ['waits', '!save __se_sys_fsync', 2.7]])
  assert.deepEqual([site.cause.function, site.share.toFixed(2)], ['save', '0.90'])
})

test('a wait whose function was missed counts for the function that was seen in that call', () => {
  const [site] = sitesOf([
    ['waits', '!save __se_sys_fsync', 0.5],
    ['waits', '__se_sys_fsync', 1.5],
  ])
  assert.deepEqual([site.cause.function, site.share.toFixed(2)], ['save', '1.00'])
})

test('work is named by its innermost function, which is never an entry point', () => {
  const workIn = (stack) => sitesOf([['works', stack, 2]], { states: ['running'] })[0]?.cause
  assert.equal(workIn('!main !handle !copy memcpy').function, 'copy')
  assert.equal(workIn('!<module> !main memcpy'), undefined)
  assert.equal(waitIn('!main __se_sys_fsync').function, undefined)
})

test('work that is spread over many functions is not named', () => {
  const spread = (...ms) => ms.map((one, at) => ['works', `!step${at}`, one])
  assert.deepEqual(sitesOf(spread(0.6, 0.5, 0.5, 0.4), { states: ['running'] }), [])
})
