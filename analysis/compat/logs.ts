/** The log readers of `swimbench/analysis` as released in adf5e96. */
export { LogsByHost } from './member-log/logs-by-host.ts'
export { mergeLogs, type NamedLog } from './member-log/merge-logs.ts'
export type { MemberLog } from './member-log/parse-member-log.ts'
