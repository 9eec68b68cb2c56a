/**
 * Decides which strings of strace's output may be stored: UDP datagrams, addresses and the names of files. Every other string
 * becomes `""...`, as with `strace -s 0`. That includes the data of any call or descriptor that is not known here.
 */
import { maskRemembered } from '../../machine/credentials.ts'

/** The thread, and the name of the call that begins or resumes in this line. */
const CALL = /^(\d+) +[\d.]+ (<\.\.\. )?(\w+)/
/** Follows the name of a call. */
const ON_UDP = /^\(\d+<UDP(?:v6|LITE|LITEv6)?:\[/
const CARRIES_DATA = /^(?:readv?|writev?|send(?:to|m?msg)?|recv(?:from|m?msg)?)$/
/** Calls whose first string is the name of a file. */
const NAMES_FILE =
  /^(?:(?:open|execve|mkdir|unlink|rename|readlink)(?:at2?)?|creat|l?stat|statx|statfs|newfstatat|access|faccessat2?|chdir|rmdir|truncate)$/
/** Precedes a string that is an address. Only in the description of a Unix socket does a comma have no space after it. */
const BEFORE_ADDRESS = /(?:inet_addr\(|inet_pton\(AF_INET6, |if_nametoindex\(|sun_path=@?|\d,@?)$/
const BEFORE_ADDRESS_CHARS_MAX = 20
/** The description of a file can have an escaped quote, which starts no string. The last line may end within a string. */
const ESCAPE_OR_STRING = /\\.|"(?:[^"\\]|\\.?)*(?:"(?:\.\.\.)?|$)/g
const REMOVED = '""...'

/** Returns the function that masks the lines of one capture, in their order. */
export function straceMasker(): (line: string) => string {
  // A call that another thread interrupts has its socket in one line, and what it read in its thread's next one.
  const threadsInUdpCall = new Set<string>()
  return (line: string): string => {
    const [head = '', thread = '', resumed, name = ''] = CALL.exec(line) ?? []
    const wasInUdpCall = threadsInUdpCall.delete(thread)
    const isOnUdp = resumed ? wasInUdpCall : ON_UDP.test(line.slice(head.length))
    if (!isOnUdp || !CARRIES_DATA.test(name))
      return maskRemembered(withoutContents(line, !resumed && NAMES_FILE.test(name)))
    if (line.endsWith('<unfinished ...>')) threadsInUdpCall.add(thread)
    return maskRemembered(line)
  }
}

function withoutContents(line: string, keepsFirst: boolean): string {
  let strings = 0
  return line.replace(ESCAPE_OR_STRING, (text: string, at: number): string => {
    if (!text.startsWith('"')) return text
    strings += 1
    const before = line.slice(Math.max(0, at - BEFORE_ADDRESS_CHARS_MAX), at)
    const isFileName = keepsFirst && strings === 1 && /(?:\(|, )$/.test(before)
    return isFileName || text === '""' || BEFORE_ADDRESS.test(before) ? text : REMOVED
  })
}
