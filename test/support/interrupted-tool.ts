/** Starts a tool and stops it, with nothing else keeping the event loop alive: `node interrupted-tool.ts FOLDER`. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { attachCommand } from '../../harness/machine/tools/attached-command.ts'

const started = join(process.argv[2] ?? '', 'started')
const tool = await attachCommand(
  {
    file: 'sh',
    // The background child inherits the tool's pipes, and does not receive the signal that stops the tool.
    args: ['-c', 'sleep 60 & touch "$0"; exec sleep 60', started],
    install: '',
    suggestion: '',
    isWatching: () => existsSync(started),
  },
  { pids: [process.pid], capturePath: '', signal: new AbortController().signal },
)
await tool.stop()
console.log('stopped')
