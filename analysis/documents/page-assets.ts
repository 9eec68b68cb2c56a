/** Scripts embedded in self-contained pages. The caller loads them, since analysis does not read files. */
export type PageAssets = {
  /** The library that draws charts. */
  readonly echarts: string
  /** The bundle of `analysis/browser/report-page.ts`. */
  readonly reportScript: string
  /** The bundle of `analysis/browser/flame-graph-page.ts`. */
  readonly flameGraphScript: string
}
