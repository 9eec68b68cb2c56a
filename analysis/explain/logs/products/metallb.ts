/** Messages of MetalLB's speaker. */
import { joinFailures } from './go-errors.ts'
import {
  FOUND_NO_PEERS,
  harmless,
  joined,
  type MessageTable,
  membership,
  startedWithVersion,
} from './message-table.ts'

export const metallb: MessageTable = {
  product: 'metallb',
  hint: /MetalLB speaker|node event|partial join|speakerlist/,
  logger: /speakerlist\.go|Member[lL]ist/,
  gossipLogger: /speakerlist\.go/,
  rows: [
    [/MetalLB speaker starting/, startedWithVersion],
    [
      /^[Nn]ode event/,
      (_, { field }) => {
        const event = field('node event')
        if (event !== 'NodeJoin' && event !== 'NodeLeave') return undefined
        return membership(
          event === 'NodeJoin' ? 'alive' : 'gone',
          field('node name'),
          field('node addr'),
        )
      },
    ],
    [/^failed to get pod IPs/, FOUND_NO_PEERS],
    [/unable to parse ml-bindport/, { kind: 'bind-failure', reason: 'other', port: undefined }],
    [/^partial join/, joinFailures],
    [/memberlist join succes/, joined],
    [/no ml-secret-key set/, harmless],
  ],
}
