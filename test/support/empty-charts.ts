/** Replaces every chart that this process draws with an empty one, until it is disposed of. */
import { ChartRenderer } from '../../harness/records/chart-renderers.ts'
import { replaceProperty } from './replace-property.ts'

/** Each report would start two processes, which load echarts and rasterize every chart. */
export function emptyCharts(): Disposable {
  const replaced = new DisposableStack()
  replaced.use(replaceProperty(ChartRenderer.prototype, 'prepare', () => {}))
  replaced.use(
    replaceProperty(ChartRenderer.prototype, 'draw', async function* () {
      yield '<svg xmlns="http://www.w3.org/2000/svg"/>'
    }),
  )
  return replaced
}
