/** Lets profile readers report source positions without reading source maps themselves. */

/** Lines and columns count from 1. */
type SourcePosition = { readonly url: string; readonly line: number; readonly column: number }

/** Returns the original position of compiled code, or its argument if that is unknown. */
export type SourceLocator = (position: SourcePosition) => SourcePosition

/** Rewrites the position in a V8 symbol such as `JS:*probe file:///app/dist/probe.js:12:8`. */
export function locateSymbol(symbol: string, locate: SourceLocator | undefined): string {
  if (locate === undefined) return symbol
  const end = /:(\d+):(\d+)$/.exec(symbol)
  if (end === null) return symbol
  const start = symbol.search(/(?<= )(?:file:)?\//)
  if (start < 0) return symbol
  const { url, line, column } = locate({
    url: symbol.slice(start, end.index),
    line: Number(end[1]),
    column: Number(end[2]),
  })
  return `${symbol.slice(0, start)}${url}:${line}:${column}`
}
