/** `key=value` pairs in any order, as go-kit, logrus and slog write them. */
import { layerOf, parseLogfmt } from '../fields.ts'
import type { Layer } from '../log-record.ts'

export function logfmt(text: string): Layer | undefined {
  return /^[\w@.-]{1,64}=/.test(text) ? layerOf(parseLogfmt(text)) : undefined
}
