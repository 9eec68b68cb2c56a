import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judged } from '../../../support/judged-stages.ts'

for (const [name, candidate, found, mark, base] of [
  ['no change', {}, [], 'good'],
  ['changes within the margins', { rtt: 1.02, cpu: 1.1, detection: 1.1, latency: 1.1 }, [], 'good'],
  ['slower round trips', { rtt: 1.15 }, ['round-trips regression'], 'bad'],
  ['faster round trips', { rtt: 0.8 }, ['round-trips improvement'], 'good'],
  ['ignored pings', { unacked: 20 }, ['round-trips regression'], 'bad'],
  ['later detection', { detection: 1.5 }, ['detection regression'], 'bad'],
  ['false deaths', { flaw: 'false-deaths', often: 0.6 }, ['detection regression'], 'bad'],
  ['missed crashes', { flaw: 'crashes-missed', stage: 'crash' }, ['detection regression'], 'bad'],
  ['slower updates', { latency: 1.5 }, ['updates regression'], 'bad'],
  ['damaged updates', { flaw: 'updates-damaged', stage: 'updates' }, ['updates regression'], 'bad'],
  [
    'repeated updates',
    { flaw: 'updates-repeated', stage: 'updates' },
    ['updates regression'],
    'bad',
  ],
  ['lost support for updates', { cannotPublish: true }, ['updates regression'], 'bad'],
  [
    'a subject without updates',
    { cannotPublish: true },
    ['updates unmeasured'],
    'good',
    { cannotPublish: true },
  ],
  ['more CPU time', { cpu: 1.3 }, ['resources regression'], 'bad'],
  ['leaking sockets', { descriptors: 5 }, ['resources regression'], 'bad'],
  ['leaking memory', { memory: 17e3 }, ['resources regression'], 'bad'],
  ['a heap that fills a little faster', { memory: 9e5 }, [], 'good', { memory: 6e5 }],
  [
    'a few false deaths',
    { flaw: 'false-deaths', stage: 'crash', often: 0.1 },
    ['detection inconclusive'],
    'attention',
  ],
  [
    'frequent false deaths',
    { flaw: 'false-deaths', stage: 'crash', often: 0.5 },
    ['detection regression'],
    'bad',
  ],
  [
    'crashes that are missed in half of the runs',
    { flaw: 'crashes-missed', stage: 'crash', often: 0.5 },
    ['detection regression'],
    'bad',
  ],
  [
    'RTT that cannot be inferred',
    { flaw: 'rtt-unmeasured' },
    ['round-trips unmeasured'],
    'attention',
  ],
  [
    'saturation on both sides',
    { flaw: 'saturated', stage: 'updates' },
    ['updates inconclusive'],
    'attention',
    { flaw: 'saturated', stage: 'updates' },
  ],
] as const) {
  test(`the sections for ${name} are [${found}]`, () => {
    const result = judged(candidate as never, base as never)
    assert.deepEqual([result.found, result.mark], [found, mark])
    const ofAttention = name === 'a few false deaths' ? 0 : 1
    assert.equal(result.exitCodes.regression, { good: 0, attention: ofAttention, bad: 99 }[mark])
  })
}
