/** Every envelope, in the order in which they are tried: specific forms before general ones. */
import type { Envelope } from '../log-record.ts'
import { compose } from './compose.ts'
import { cri } from './cri.ts'
import { grep } from './grep.ts'
import { json } from './json.ts'
import { klog } from './klog.ts'
import { kubectl } from './kubectl.ts'
import { levelPrefix } from './level-prefix.ts'
import { logcli } from './logcli.ts'
import { logfmt } from './logfmt.ts'
import { loggerPrefix } from './logger-prefix.ts'
import { namePrefix } from './name-prefix.ts'
import { quotation } from './quotation.ts'
import { rfc3164 } from './rfc3164.ts'
import { rfc5424 } from './rfc5424.ts'
import { timePrefix } from './time-prefix.ts'

export const ENVELOPES: readonly Envelope[] = [
  json,
  logcli,
  logfmt,
  cri,
  rfc5424,
  rfc3164,
  timePrefix,
  klog,
  levelPrefix,
  kubectl,
  compose,
  loggerPrefix,
  grep,
  quotation,
  namePrefix,
]
