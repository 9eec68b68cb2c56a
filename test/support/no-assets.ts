/** Empty page scripts, for tests that only read a page's text. */
import type { PageAssets } from '../../analysis/documents/page-assets.ts'

export const NO_ASSETS: PageAssets = { echarts: '', reportScript: '', flameGraphScript: '' }
