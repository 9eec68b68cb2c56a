/** Lets profile readers report source positions without reading source maps themselves. */

/** Lines and columns count from 1. */
type SourcePosition = {
  readonly url: string
  readonly line: number
  readonly column: number
  /** The class in whose body a private method starts on this line. */
  readonly className?: string | undefined
}

/** Returns the original position of compiled code, or its argument if that is unknown. */
export type SourceLocator = (position: SourcePosition) => SourcePosition

/**
 * The function and line at an address of an object, where Callgrind's cannot be trusted. After a switch of goroutines it
 * charges instructions to the wrong function, and takes returns for calls. Addresses stay right.
 */
export type Symbols = (
  object: string,
  address: number,
) =>
  | {
      readonly name: string
      readonly file: string
      readonly line: number
      readonly isEntry: boolean
    }
  | undefined

/** V8 names a private method without its class: `#turn` for `NativeLoop.#turn`. */
export function withClass(name: string, className: string | undefined): string {
  return className === undefined
    ? name
    : name.replace(/#[\p{ID_Continue}$]+$/u, (method) => `${className}.${method}`)
}

/** Rewrites the position in a V8 symbol such as `JS:*probe file:///app/dist/probe.js:12:8`. */
export function locateSymbol(symbol: string, locate: SourceLocator | undefined): string {
  if (locate === undefined) return symbol
  const end = /:(\d+):(\d+)$/.exec(symbol)
  if (end === null) return symbol
  const start = symbol.search(/(?<= )(?:file:)?\//)
  if (start < 0) return symbol
  const { url, line, column, className } = locate({
    url: symbol.slice(start, end.index),
    line: Number(end[1]),
    column: Number(end[2]),
  })
  return `${withClass(symbol.slice(0, start - 1), className)} ${url}:${line}:${column}`
}
