/** Loads the modules that nearly every worker needs, so that they are in the compile cache. */
import '../../agent/index.ts'
import '../../harness/index.ts'
import { loadCommands } from '../support/command-surface.ts'

await loadCommands()
