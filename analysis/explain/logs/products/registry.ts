/** Every message table. Programs come before the libraries whose errors they quote. */
import { alertmanager } from './alertmanager.ts'
import { alloy } from './alloy.ts'
import { docker } from './docker.ts'
import { dskit, ring } from './dskit.ts'
import { consul, nomad, serf } from './hashicorp.ts'
import { memberlist } from './memberlist.ts'
import type { MessageTable } from './message-table.ts'
import { metallb } from './metallb.ts'
import { swimRs } from './swim-rs.ts'

export const MESSAGE_TABLES: readonly MessageTable[] = [
  consul,
  nomad,
  alertmanager,
  dskit,
  ring,
  alloy,
  docker,
  metallb,
  serf,
  memberlist,
  swimRs,
]
