/** The wire formats that scripted peers speak. `peerFormatOf` says which one a subject needs. */
import { DskitFormat } from './dskit.ts'
import { FocaFormat } from './foca.ts'
import { MemberlistFormat } from './memberlist.ts'
import { swimbenchFormat } from './swimbench.ts'
import type { FormatOptions, WireFormat } from './wire-format.ts'

export const FORMATS = {
  dskit: (options: FormatOptions): WireFormat => new DskitFormat(options),
  foca: (): WireFormat => new FocaFormat('length'),
  'foca-unframed': (): WireFormat => new FocaFormat('line'),
  memberlist: (options: FormatOptions): WireFormat => new MemberlistFormat(options),
  swimbench: swimbenchFormat,
}

export type FormatName = keyof typeof FORMATS
