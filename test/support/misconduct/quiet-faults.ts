/** The last columns of the table of misconduct: faults that end no process and break no deadline, and are only noticed. */
import { COLUMNS, type Mode } from './mode.ts'

/** Why a row has `.` in a column. */
const REASONS = {
  'hangs on stop':
    'Its members are not told to stop, or its result is complete and makes no claim about them.',
  phantom: 'It follows one failure, which a lesser finding can neither hide nor cause.',
  'broken clock': 'It uses no RTT that members report.',
  'not probed': 'It does not count the probes between real members, or sees too few of them.',
} as const

// biome-ignore format: the cells are aligned
const CELLS: Readonly<Record<string, string>> = {
  //                           hangs on phantom  broken   not
  //                           stop              clock    probed
  run:                        '✗0       !0       !0       !0',
  'run --scenario':           '✗0       !0       !0       !0',
  'run --updates':            '✗0       !0       !0       !0',
  'run --peers':              '✗0       !0       .        .',
  'run --peers --scenario':   '✗0       !0       .        .',
  'run --sweep':              '✗0       !0       .        .',
  simulate:                   '.        !0       .        .',
  'simulate --sweep':         '.        !0       .        .',
  compare:                    '✗99      ✗99      ✗99      ✗99',
  'compare --peers':          '✗99      ✗99      .        .',
  'compare --explain':        '!1       !1       .        .',
  'compare --all':            '✗99      ✗99      ✗99      ✗99',
  'compare --cost':           '✗99      !1       .        .',
  'compare --cost --peers':   '✗99      !1       .        .',
  bisect:                     '!3       !0       !0       !3',
  'bisect --cost':            '!0       !0       .        .',
  'bisect --case':            '!0       .        .        .',
  check:                      '✗99      !3       .        .',
  'check --against':          '✗99      !3       .        .',
  'check --case':             '✗99      !3       .        .',
  'check --case --against':   '!3       !3       .        .',
  'check --schedule':         '✗99      !3       .        .',
  'check --simulate':         '.        !3       .        .',
  field:                      '.        !0       !0       .',
  overhead:                   '!0       !0       !0       .',
  doctor:                     '✗1       !0       .        .',
  'trace-syscalls':           '.        !0       .        .',
  flamegraph:                 '.        !0       .        .',
  'perf-stat':                '.        !0       .        .',
  'perf-stat --peers':        '.        !0       .        .',
  history:                    '!0       !0       !0       !0',
  report:                     '✗0       !0       !0       !0',
  'compare OUT/base OUT/tip': '✗99      ✗99      ✗99      ✗99',
}

export function withQuietFaults(modes: Readonly<Record<string, Mode>>): Record<string, Mode> {
  const entries = Object.entries(modes).map(([name, mode]) => {
    const cells = `${mode.cells} ${CELLS[name]}`
    const outcomes = cells.split(/ +/)
    const omitted = Object.entries(REASONS).filter(
      ([column]) => outcomes[COLUMNS.indexOf(column)] === '.',
    )
    return [name, { ...mode, cells, omitted: { ...mode.omitted, ...Object.fromEntries(omitted) } }]
  })
  return Object.fromEntries(entries)
}
