/** Every envelope, in the order in which they are tried: specific forms before general ones. */
import type { Envelope } from '../log-record.ts'
import { compose, cri, grep, kubectl, logcli, quotation } from './collectors.ts'
import { klog, levelPrefix, loggerPrefix, namePrefix, timePrefix } from './prefixes.ts'
import { json, logfmt } from './structured.ts'
import { rfc3164, rfc5424 } from './syslog.ts'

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
