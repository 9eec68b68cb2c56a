/** The log readers of `swimbench/analysis` as released in adf5e96. */
export { LogsByHost } from '../readers/member-log/logs-by-host.ts'
export { mergeLogs, type NamedLog } from '../readers/member-log/merge-logs.ts'
export type { MemberLog } from '../readers/member-log/parse-member-log.ts'
