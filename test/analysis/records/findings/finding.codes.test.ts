/** A warning is a statement too. A new one fails here until a test names its code, whatever input it needs to appear. */
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { test } from 'node:test'
import { declarationOf, FINDING_KINDS } from '../../../../analysis/records/findings/finding.ts'

const TESTS = resolve(import.meta.dirname, '../../..')
/** They list codes without producing them. */
const LISTS = /\/records\/findings\//

/** Older codes that tests know only by their wording or their effect, or not at all. Do not add to these. */
const UNNAMED =
  `crash-not-detected crash-not-rejoined updates-saturated updates-unreceived updates-untaken updates-unmatched
  updates-queueing updates-too-short strangers-injected not-probed rtt-implausible updates-retimed
  network-behind host-out-of-reach updates-late relayed-among-rtts simulation-differs simulated-* not-saved
  strange-telemetry not-done secondary-regression never-starts doubtful-runs may-share-program less-work
  cost-opposite cost-unachieved cost-runs-spoiled cost-not-profiled runs-left-out numbers-as-runs
  different-conditions different-* no-floor floor-differs trial-failed trial-exited case-failed case-undecided
  unclear-failure trial-lost configuration-failed goal-missed goal-unclear side-unavailable no-valid-run
  got-worse newest-departs newest-failed incident undiagnosed thread-unread samples-lost figures-unknown
  no-duration no-p99 no-reported-rtts left-out symbols-missing stripped *-unnamed partly-observed thread-ended
  kernel-unseen own-allocator sampled-late allocations-after-scenario not-steady peers-exited member-polled
  updates-not-carried fault-skipped tracer-fallback`.split(/\s+/)

test('every code of a finding is named by a test', () => {
  const named = new Set(
    globSync(`${TESTS}/**/*.ts`)
      .filter((file) => !LISTS.test(file))
      .flatMap((file) => readFileSync(file, 'utf8').match(/(?<='(?:! )?)[a-z\d-]+(?=')/g) ?? []),
  )
  const codes = FINDING_KINDS.flatMap((kind) => [kind, ...(declarationOf(kind).storedAs ?? [])])
  assert.deepEqual(
    codes.filter((code) => !named.has(code) && !UNNAMED.includes(code)),
    [],
  )
})
