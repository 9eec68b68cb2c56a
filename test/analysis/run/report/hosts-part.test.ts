import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { type Block, plainText, type Table } from '../../../../analysis/documents/document.ts'
import { hostsPart } from '../../../../analysis/run/report/hosts-part.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record, probes } = sampleRun({ agents: 4, durationS: 30 })
/** Every agent of the sample on a host of its own. */
const addressOf = (agent: string) => `10.0.0.${Number(agent.split(':')[1]) - 8999}:9000`
const hosts = record.perAgent.map(({ agent }, index) => ({
  name: `host-${index + 1}`,
  address: addressOf(agent).split(':')[0] ?? '',
  members: [addressOf(agent)],
  environment: record.environment,
  clockBoundS: 0.0002,
  lostAtS: null,
}))
const perAgent = record.perAgent.map((one) => ({ ...one, agent: addressOf(one.agent) }))
const onHosts = { ...record, hosts, perAgent, accusations: [] }
const moved = { ...probes, addresses: probes.addresses.map(addressOf) }

function tablesIn(block: Block | undefined): Table[] {
  if (block?.kind === 'table') return [block]
  return block?.kind === 'part' ? block.blocks.flatMap(tablesIn) : []
}

describe('the hosts section', () => {
  test("shows each host's resources and the RTT between each pair", () => {
    const [table, square] = tablesIn(hostsPart(onHosts, moved))
    assert.deepEqual(
      table?.rows.map(([name = '']) => plainText(name)),
      hosts.map(({ name }) => name),
    )
    const between = square?.rows[0]?.slice(1).map(plainText) ?? []
    assert.equal(between[0], '–', 'nobody asks itself')
    assert.ok(
      between.slice(1).every((text) => /^[\d.]+ (?:µs|ms)$/.test(text)),
      between.join(),
    )
  })

  test('is omitted for one machine, and has only the host table without RTTs', () => {
    assert.equal(hostsPart(record, probes), undefined)
    assert.equal(tablesIn(hostsPart(onHosts, undefined)).length, 1)
  })

  test('counts false positives by the hosts of reporter and suspect', () => {
    const [by = '', member = ''] = perAgent.map(({ agent }) => agent)
    const accusation = { member, by, startedAtS: 1, endedAtS: 2, outcome: 'refuted' as const }
    const accused = { ...onHosts, accusations: [accusation, accusation] }
    const square = tablesIn(hostsPart(accused, undefined)).at(-1)
    assert.deepEqual(square?.rows[0]?.map(plainText).slice(0, 3), ['host-1', '', '2'])
  })
})
