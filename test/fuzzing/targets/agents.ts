/** Fuzz targets for the messages that agents send to each other and to the harness. */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import type { Message } from '../../../agent/protocol/message.ts'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import {
  decodeMessage,
  encodeMessage,
  HEADER_BYTES,
  MARK,
  VERSION,
} from '../../../agent/wire/codec.ts'
import { describeDatagram } from '../../../agent/wire/describe-datagram.ts'
import { originOf, seal } from '../../../agent/wire/seal.ts'
import { decodeState, encodeState } from '../../../agent/wire/state-codec.ts'
import { readMemberlistDatagram } from '../../../analysis/readers/memberlist/datagram.ts'
import { parseAgentLine } from '../../../harness/cluster/members/parse-agent-line.ts'
import { plainAttributes, spansOf } from '../../../harness/cluster/telemetry/otlp.ts'
import { member, message } from '../../support/arbitrary-messages.ts'
import {
  compound,
  DATAGRAMS,
  datagram as memberlistDatagram,
} from '../../support/memberlist-datagrams.ts'
import { fileText, target } from '../target.ts'

const KEY = clusterKeys('fuzzed', 'secret').datagrams
const SELF = '10.0.0.1:9000'
/** The checksum header is stripped, because it would make the decoder reject every mutation. */
const MEMBERLIST = Object.keys(DATAGRAMS).map((name) => {
  const bytes = memberlistDatagram(name as keyof typeof DATAGRAMS)
  return name === 'alive' ? bytes.subarray(5) : bytes
})
const SOME = { seed: 1, numRuns: 30 }

export const datagram = target({
  samples: (await fc.sample(message, SOME)).map(encoded),
  read: (input) => decodeMessage(sealed(input), SELF, KEY),
  holds: (decoded, input) => {
    describeDatagram(input)
    describeDatagram(input, input.length + 1)
    if (decoded.ok) assert.deepEqual(decodeMessage(encoded(decoded.value), SELF, KEY), decoded)
    else assert.ok(decoded.problem.offsetBytes <= input.length)
  },
})

/** The state sync payload, which is decoded after both sides have authenticated. */
export const state = target({
  samples: (await fc.sample(fc.array(member), SOME)).map((members) => encodeState(members, SELF)),
  read: (input) => decodeState(input),
  holds: (decoded, input) => {
    if (decoded.ok) {
      const { members, from } = decoded.value
      assert.deepEqual(decodeState(encodeState(members, from)), decoded)
    } else assert.ok(decoded.problem.offsetBytes <= input.length)
  },
})

export const memberlist = target({
  samples: [...MEMBERLIST, compound(MEMBERLIST), compound([compound(MEMBERLIST), ...MEMBERLIST])],
  read: (input) => readMemberlistDatagram(input),
  holds: ({ messages, problem }) => {
    assert.ok(messages.length > 0 || problem !== undefined)
    for (const one of messages) if ('sequence' in one) assert.ok(Number.isSafeInteger(one.sequence))
  },
})

export const agentLine = target({
  samples: fileText('traces/reference-crash/events.jsonl')
    .split('\n', 60)
    .map((line) => JSON.stringify((JSON.parse(line) as { readonly line: object }).line)),
  isJson: true,
  read: (input) => parseAgentLine(input.toString()),
  holds: (parsed) => {
    if (!parsed.ok) return
    const again = parseAgentLine(JSON.stringify(parsed.event))
    assert.equal(JSON.stringify(again), JSON.stringify(parsed))
  },
})

export const otlp = target({
  samples: fileText('traces/reference-crash/spans.jsonl').split('\n', 1),
  isJson: true,
  read: (input) => {
    let request: unknown
    try {
      request = JSON.parse(input.toString())
    } catch {
      return []
    }
    return (Object(request) === request ? spansOf(request as object) : undefined) ?? []
  },
  holds: (spans) => {
    for (const span of spans) {
      plainAttributes(span.attributes)
      BigInt(span.endTimeUnixNano)
    }
  },
})

function encoded(one: Message): Uint8Array {
  const buffer = new Uint8Array(65_536)
  return buffer.slice(0, encodeMessage(one, KEY, buffer, SELF))
}

/** Adds a valid header and authentication tag. Without them, the decoder would never reach the payload. */
function sealed(input: Buffer): Buffer {
  const bytes = Buffer.from(input)
  if (bytes.length < HEADER_BYTES) return bytes
  bytes.set([MARK, VERSION])
  seal(bytes, bytes.length, originOf(SELF, KEY), KEY)
  return bytes
}
