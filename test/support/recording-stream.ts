/** A writable stream that records its output, and can pose as a terminal. */
import { Writable } from 'node:stream'

export function recordingStream(isTTY: boolean) {
  let written = ''
  const stream = new Writable({
    write(chunk, _encoding, done) {
      written += chunk
      done()
    },
  })
  return { stream: Object.assign(stream, { isTTY, columns: 60 }), written: () => written }
}
