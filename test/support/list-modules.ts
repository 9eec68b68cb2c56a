/** A preload that appends the URL of each module to the file `$MODULE_LIST` as it is loaded. */
import { appendFileSync } from 'node:fs'
import { registerHooks } from 'node:module'

registerHooks({
  load(url, context, nextLoad) {
    appendFileSync(process.env['MODULE_LIST'], `${url}\n`)
    return nextLoad(url, context)
  },
})
