/** The options that name a file to write. Each has the same name as a flag and in the library, in every command that has it. */

export const OUTPUT_FORMATS = {
  html: { example: 'report.html', extension: /\.html?$/i, beginning: /^\s*<(?:!doctype|html)/i },
  markdown: { example: 'report.md', extension: /\.(?:md|markdown)$/i, beginning: /^#+ / },
  csv: { example: 'comparison.csv', extension: /\.csv$/i, beginning: /^metric,/ },
  junit: { example: 'junit.xml', extension: /\.xml$/i, beginning: /^<\?xml/ },
} as const

export type OutputOption = keyof typeof OUTPUT_FORMATS

export function isOutputOption(name: string): name is OutputOption {
  return Object.hasOwn(OUTPUT_FORMATS, name)
}
