/** The public API of `swimbench/analysis`. See docs/reference/formats.md. */

export type { RunRecord } from './records/run-record.ts'
