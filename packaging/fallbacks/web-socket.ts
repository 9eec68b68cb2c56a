/** `WebSocket` for Node 20. */
import { createRequire } from 'node:module'

const require = createRequire(import.meta.url)

export const WebSocket: typeof globalThis.WebSocket = globalThis.WebSocket ?? require('ws')
