/** A Node option (for NODE_OPTIONS or execArgv) that makes koffi fail to load, as on a platform without its binary. */
const HOOK = `
import { registerHooks } from 'node:module'
registerHooks({
  resolve(name, context, next) {
    if (name === 'koffi') throw new Error('Cannot find the native Koffi module')
    return next(name, context)
  },
})`

export const NO_KOFFI = `--import=data:text/javascript,${encodeURIComponent(HOOK)}`
