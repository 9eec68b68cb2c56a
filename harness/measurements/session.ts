/** The interface between a command that repeats runs and its caller, which is the terminal or another program. */

import type { RunSession } from '../run/run-session.ts'
import type { Context } from './experiment/engine.ts'

export interface Session extends RunSession {
  experimentContext(): Promise<Context>
}
