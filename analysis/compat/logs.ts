/** The log readers of `swimbench/analysis` as released in 0.2.0. */
export { LogsByHost } from './member-log/logs-by-host.ts'
export { mergeLogs, type NamedLog } from './member-log/merge-logs.ts'
export type { MemberLog } from './member-log/parse-member-log.ts'
