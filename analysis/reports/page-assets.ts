/** Scripts embedded in self-contained pages. The caller loads them, since analysis does not read files. */
export type PageAssets = {
  /** The library that draws charts. */
  readonly echarts: string
  /** `analysis/browser/report-page.ts` with all that it imports. */
  readonly reportScript: string
  /** `analysis/browser/flame-graph-page.ts` likewise. */
  readonly flameGraphScript: string
}
