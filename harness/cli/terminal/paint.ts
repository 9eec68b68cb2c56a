/** Colours for terminals. NO_COLOR, FORCE_COLOR and the type of the stream decide whether they are used. */
import { styleText } from 'node:util'

export type PaintFormat = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan'
export type Paint = (format: PaintFormat, text: string) => string
/** The width and colours of the output. */
export type Layout = {
  readonly columns: number
  readonly paint: Paint
  /** Tables show all their columns, however narrow the terminal is. */
  readonly isWhole?: boolean
}

export const plain: Paint = (_format, text) => text

export function paintFor(stream: NodeJS.WritableStream): Paint {
  return (format, text) => styleText(format, text, { stream, validateStream: true })
}

const COLUMNS_DEFAULT = 80
const COLUMNS_MIN = 30

/** Returns the width of the terminal behind `stream`. COLUMNS overrides it, and other streams are 80 columns wide. */
export function columnsOf(
  stream: { readonly columns?: number },
  environment: NodeJS.ProcessEnv = process.env,
): number {
  const overrideColumns = Number(environment['COLUMNS'])
  const columns =
    Number.isInteger(overrideColumns) && overrideColumns > 0
      ? overrideColumns
      : (stream.columns ?? 0)
  return columns > 0 ? Math.max(COLUMNS_MIN, columns) : COLUMNS_DEFAULT
}
