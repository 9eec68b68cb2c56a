/**
 * `probes.csv`: one probe cycle per line, with times in seconds to nine decimals. `rtt_s` is empty after a
 * timeout, and is the time to the relayed ack for `acked-indirect`. Sampled tables have an extra column with
 * each row's weight. Parsing never throws; errors are returned with line numbers.
 */

import { csvField, readTable, secondsIn, type TableProblems } from './csv.ts'
import { PROBE_OUTCOMES, type ProbeTable } from './probe-table.ts'
import { ProbeTableBuilder } from './probe-table-builder.ts'

export const PROBE_CSV_HEADER = 'agent,target,intended_s,sent_s,rtt_s,outcome'

const WITH_CYCLES = `${PROBE_CSV_HEADER},cycles`

/** Rows formatted per chunk. */
const CHUNK_ROWS = 10_000
const WHOLE = /^\d+$/
/** The largest value that the column can hold. */
const CYCLES_MAX = 2 ** 32 - 1

/** Yields the CSV text in chunks. */
export function* formatProbeTable(table: ProbeTable): Generator<string> {
  const names = table.addresses.map(csvField)
  const hasCycles = table.cycles.some((cycles) => cycles > 1)
  let text = `${hasCycles ? WITH_CYCLES : PROBE_CSV_HEADER}\n`
  for (let row = 0; row < table.length; row += 1) {
    const answerS = table.answerS[row] as number
    text +=
      `${names[table.agent[row] as number]},${names[table.target[row] as number]},` +
      `${(table.intendedAtS[row] as number).toFixed(9)},${(table.sentAtS[row] as number).toFixed(9)},` +
      `${Number.isNaN(answerS) ? '' : answerS.toFixed(9)},${PROBE_OUTCOMES[table.outcome[row] as number]}` +
      `${hasCycles ? `,${table.cycles[row]}` : ''}\n`
    if (row % CHUNK_ROWS !== CHUNK_ROWS - 1) continue
    yield text
    text = ''
  }
  yield text
}

export type ParsedProbes = TableProblems & { readonly probes: ProbeTable }

export function parseProbeTable(text: string): ParsedProbes {
  const builder = new ProbeTableBuilder()
  const problems = readTable(text, [PROBE_CSV_HEADER, WITH_CYCLES], (row) => append(builder, row))
  return { probes: builder.build(), ...problems }
}

/** Appends one row, or says why not. */
function append(builder: ProbeTableBuilder, fields: readonly string[]): string | undefined {
  const [agent = '', target = '', intended = '', sent = '', rtt = '', outcomeName, cycles = '1'] =
    fields
  const outcome = PROBE_OUTCOMES.find((one) => one === outcomeName)
  if (outcome === undefined) return 'unknown outcome'
  const intendedAtS = secondsIn(intended)
  const sentAtS = secondsIn(sent)
  if (Number.isNaN(intendedAtS) || Number.isNaN(sentAtS)) return 'a time is not a number'
  const rttS = rtt === '' ? Number.NaN : secondsIn(rtt)
  if (rtt !== '' && !(rttS >= 0)) return 'the RTT is not a duration'
  if ((outcome === 'timed-out') !== (rtt === '')) return 'the outcome contradicts the RTT'
  if (!WHOLE.test(cycles) || Number(cycles) === 0 || Number(cycles) > CYCLES_MAX)
    return 'the cycle count is not a valid positive integer'
  const cycle = { agent, target, intendedAtS, sentAtS, answerS: rttS, outcome }
  builder.append(cycle, Number(cycles))
  return undefined
}
