/** Builds the Serf member. */
import { goModule } from '../../building/libraries/go.ts'
import type { Library } from '../../building/libraries/library.ts'

export const library: Library = {
  ...goModule('github.com/hashicorp/serf'),
  name: 'serf',
  pinned: 'v0.11.0',
  supported: 'v0.10.0 to v0.11.0',
  toolchainMin: '1.27',
  files: ['member.go', 'features.go', 'exercise.go', 'go.mod', 'go.sum'],
}
