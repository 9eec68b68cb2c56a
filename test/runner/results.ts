/** The results of tests, and the summary that ends a run. */
export type Result = {
  readonly file: string
  /** Includes the enclosing suites. Empty for a failure of the file itself. */
  readonly name: string
  readonly outcome: 'passed' | 'failed' | 'skipped'
  /** The error, or the reason for skipping. */
  readonly detail: string
  readonly durationMs: number
}

export type FileCost = {
  readonly cpuMs: number
  /** The part that loading took. The first file that imports a module pays for all later files of its worker. */
  readonly loadCpuMs: number
}

/** A test has ended, or the whole file. */
export type WorkerMessage = { readonly result: Result } | { readonly fileCost: FileCost }

const SLOWEST = 10

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`.padStart(7)
export const titleOf = ({ file, name }: Result): string => (name ? `${file} > ${name}` : file)

export function summary(results: readonly Result[], outgrown: readonly string[] = []): string {
  const having = (wanted: Result['outcome']) => results.filter(({ outcome }) => outcome === wanted)
  const [passed, failed, skipped] = [having('passed'), having('failed'), having('skipped')]
  const slowest = [...passed, ...failed].sort((a, b) => b.durationMs - a.durationMs)
  const section = (title: string, lines: string[]) =>
    lines.length > 0 ? ['', title, ...lines] : []
  return [
    ...section(
      'Slowest tests:',
      slowest.slice(0, SLOWEST).map((one) => `${seconds(one.durationMs)}  ${titleOf(one)}`),
    ),
    ...section(
      'Too costly for the quick suite. Make them cheaper, or add them to test/runner/costly-files.ts:',
      outgrown.map((file) => `  ${file}`),
    ),
    ...section(
      'Skipped:',
      skipped.map((one) => `  ${titleOf(one)}${one.detail && ` (${one.detail})`}`),
    ),
    ...section(
      'Failures:',
      failed.map((one) => `\n✖ ${titleOf(one)}\n${one.detail.replace(/^/gm, '    ')}`),
    ),
    '',
    `${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`,
  ].join('\n')
}
