/** Recognizes the lines of a strace capture that are not calls: strace's own messages, signals and exits. */
import { asciiText, byteSet } from '../../../readers/ascii.ts'

/** A message from strace itself, possibly prefixed with its path. Some of the forms are from older versions. */
export const NOTICE =
  /^(?:(?:[^\s:]*\/)?strace: |\[ Process PID=\d+ runs in .* mode\. \]$|Process \d+ (?:attached|detached|resumed|suspended)\b|System call usage summary for .* mode:$|Try 'strace -h' for more information\.$)/

export const SIGNAL = /^--- (?:SIG\w+(?: [{(].*[)}])?|stopped by SIG\w+) ---$/

export const EXIT =
  /^\+\+\+ (?:exited with \d+|killed by \w+(?: \(core dumped\))?|superseded by execve in pid (?<thread>\d+)) \+\+\+$/

/** Extra lines that belong to the previous call: hex dumps, stack traces and their headings. A paste may change a frame's indent. */
export const ATTACHED =
  /^ (?:\| [0-9a-f]{5,} {2}.* \||> .+|\* \d+ bytes in buffer \d+|= \d+ buffers in vector \d+)$|^ *> (?:\/|.* \[0x[0-9a-f]+\]$)/

/** A line that was cut off at an arbitrary point. */
export const CUT =
  /^(?:\[?(?:p(?:i(?:d[ \d]*)?)?)?$|[\d.:]+$|\(\+[ \d.]*$|[a-z_]\w*$|<[^<>"]*>?.*$|---? ?.*$|\+\+?\+? ?.*$| [|>*=]?.*$|\[.*$|[^\s:]*strace:?.*$)/

/** The bytes allowed in a system call's name. strace prints ???? for a call that it could not identify. */
export const IS_NAME = byteSet('abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_?')

/** The maximum length of a message from strace. */
const MESSAGE_BYTES_MAX = 1024

/** The start of a strace message that interrupts a call's line, as happens on stderr. Returns −1 if there is none. */
export function splitPoint(bytes: Uint8Array, from: number, to: number): number {
  const lastFrom = Math.max(from, to - MESSAGE_BYTES_MAX)
  const text = asciiText(bytes, lastFrom, to)
  const messageAt = text.lastIndexOf('strace: ')
  if (messageAt < 0) return -1
  // The message may start with the path by which strace was invoked.
  const path = text.slice(0, messageAt).split(/[\s:]/).at(-1) ?? ''
  const pathChars = path.endsWith('/') ? path.length - path.indexOf('/') : 0
  return lastFrom + messageAt - pathChars
}
