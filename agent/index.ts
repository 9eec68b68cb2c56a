/** The public API of `swimbench/agent`. See docs/reference/agent.md. */

export type { AgentEvent } from './contract.ts'
export type { ProtocolConfig } from './protocol/config.ts'
export { configFrom, type PresetName } from './protocol/presets.ts'
export { type Agent, type AgentOptions, createAgent } from './runtime/create-agent.ts'
