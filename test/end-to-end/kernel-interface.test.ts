/**
 * The numbers and structure layouts with which swimbench calls the Linux kernel, against the headers of each
 * architecture. A C compiler for that architecture evaluates them, so nothing has to run there.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { runInNewContext } from 'node:vm'
import { callTable } from '../../analysis/syscalls/readers/syscall-names.ts'
import { findProgram } from '../../harness/machine/command.ts'

const COMPILERS = { x64: 'x86_64-linux-gnu-gcc', arm64: 'aarch64-linux-gnu-gcc' }
const HEADERS = `
  stddef.h errno.h poll.h sched.h time.h sys/epoll.h sys/mman.h sys/prctl.h sys/socket.h sys/syscall.h sys/timerfd.h
  netinet/in.h net/if.h linux/ethtool.h linux/if_packet.h linux/ip.h linux/net_tstamp.h linux/rtnetlink.h linux/sched.h
  linux/sockios.h linux/veth.h`
/** The kernel's header defines a structure that libc defines too. */
const PREAMBLE = [
  '#define _GNU_SOURCE',
  ...HEADERS.match(/\S+/g).map((header) => `#include <${header}>`),
  '#define sched_param kernel_sched_param\n#include <linux/sched/types.h>',
].join('\n')

const SOURCES = globSync([
  'agent/transport/linux/*.ts',
  'harness/network/switch/*.ts',
  'harness/peers/process/shared-socket.ts',
])
/** A constant with such a name has the value of the kernel's constant of that name, unless `LAYOUTS` lists it. */
const KERNEL_NAME =
  /^(?:AF|SOCK|SOL|SO|IP|IPV6|IPPROTO|MSG|EPOLL|TFD|CLOCK|PR|SCHED|SYS|CLONE|MAP|NETLINK|ETHTOOL|RTM|IFF|IFLA|IFA|VETH|IPV4_DEVCONF|RTA|RTAX|RT|RTN|RTPROT|TPACKET)_|^(?:EPOLLIN|EPOLLET|POLLIN|EINTR|SIOC\w+|PACKET_(?:RX_RING|STATISTICS|VERSION|IGNORE_OUTGOING))$/

const at = (structure, field) => `offsetof(struct ${structure}, ${field})`
const size = (structure) => `sizeof(struct ${structure})`
const MESSAGE_HEADER = {
  HEADER_BYTES: size('mmsghdr'),
  VECTOR_BYTES: size('iovec'),
  MSG_NAME: at('msghdr', 'msg_name'),
  MSG_NAMELEN: at('msghdr', 'msg_namelen'),
  MSG_IOV: at('msghdr', 'msg_iov'),
  MSG_IOVLEN: at('msghdr', 'msg_iovlen'),
}
const AFTER_RING_HEADER = `TPACKET_ALIGN(${size('tpacket2_hdr')})`

/** By file and constant: the same value in C. */
const LAYOUTS = {
  'agent/transport/linux/constants.ts': {
    SYS_SCHED_SETATTR: 'SYS_sched_setattr',
    SYS_EPOLL_PWAIT2: 'SYS_epoll_pwait2',
  },
  'agent/transport/linux/epoll.ts': {
    EVENT_BYTES: size('epoll_event'),
    DATA_AT: at('epoll_event', 'data'),
    TIMESPEC_BYTES: size('timespec'),
    ITIMERSPEC_BYTES: size('itimerspec'),
    FIRST_EXPIRY_AT: at('itimerspec', 'it_value'),
  },
  'agent/transport/linux/send-batch.ts': MESSAGE_HEADER,
  'agent/transport/linux/receive-batch.ts': {
    ...MESSAGE_HEADER,
    MSG_CONTROL: at('msghdr', 'msg_control'),
    MSG_CONTROLLEN: at('msghdr', 'msg_controllen'),
    MSG_LEN: at('mmsghdr', 'msg_len'),
    CMSG_LEVEL: at('cmsghdr', 'cmsg_level'),
    CMSG_TYPE: at('cmsghdr', 'cmsg_type'),
    CMSG_DATA: 'CMSG_LEN(0)',
  },
  'agent/transport/linux/schedule.ts': {
    ATTR_BYTES: 'SCHED_ATTR_SIZE_VER0',
    ATTR_POLICY: at('sched_attr', 'sched_policy'),
    ATTR_FLAGS: at('sched_attr', 'sched_flags'),
    ATTR_NICE: at('sched_attr', 'sched_nice'),
    ATTR_PRIORITY: at('sched_attr', 'sched_priority'),
    ATTR_SLICE: at('sched_attr', 'sched_runtime'),
  },
  'agent/transport/linux/socket-address.ts': {
    SOCKET_ADDRESS_BYTES: size('sockaddr_in6'),
    IPV4_ADDRESS_BYTES: size('sockaddr_in'),
    PORT_AT: at('sockaddr_in', 'sin_port'),
    HOST_AT: at('sockaddr_in', 'sin_addr'),
  },
  'harness/network/switch/netlink.ts': { HEADER_BYTES: size('nlmsghdr') },
  'harness/network/switch/packet-ring.ts': {
    STATUS: at('tpacket2_hdr', 'tp_status'),
    CAPTURED: at('tpacket2_hdr', 'tp_snaplen'),
    PACKET_AT: at('tpacket2_hdr', 'tp_net'),
    SECONDS: at('tpacket2_hdr', 'tp_sec'),
    NANOSECONDS: at('tpacket2_hdr', 'tp_nsec'),
    PROTOCOL: `${AFTER_RING_HEADER} + ${at('sockaddr_ll', 'sll_protocol')}`,
    INTERFACE: `${AFTER_RING_HEADER} + ${at('sockaddr_ll', 'sll_ifindex')}`,
  },
  'harness/network/switch/send-batch.ts': {
    ADDRESS_BYTES: size('sockaddr_ll'),
    MESSAGE: `${size('mmsghdr')} / 4`,
    NAME_BYTES: `${at('msghdr', 'msg_namelen')} / 4`,
    VECTORS: `${at('msghdr', 'msg_iov')} / 4`,
    VECTOR_COUNT: `${at('msghdr', 'msg_iovlen')} / 4`,
    VECTOR: `${size('iovec')} / 4`,
    VECTOR_BYTES: `${at('iovec', 'iov_len')} / 4`,
  },
  'harness/peers/process/shared-socket.ts': {
    VECTOR: size('msghdr'),
    CONTROL_LENGTH: at('msghdr', 'msg_controllen'),
    CMSG_BYTES: size('cmsghdr'),
    PKTINFO_SPACE: `CMSG_SPACE(${size('in_pktinfo')})`,
    STAMP_SPACE: 'CMSG_SPACE(4)',
    SOURCE: at('in_pktinfo', 'ipi_spec_dst'),
    DESTINATION: at('in_pktinfo', 'ipi_addr'),
    PKTINFO_BYTES: size('in_pktinfo'),
  },
}

/** The numbers that a file defines at its top level. Most are private, and some depend on the architecture. */
function constantsOf(path: string, architecture: string): Map<string, number> {
  const context = { arch: () => architecture }
  const definitions = /^(?:export )?const (\[?[A-Z][A-Z\d_, ]*\]?) = (.+)$/gm
  for (const [, names, value] of readFileSync(path, 'utf8').matchAll(definitions)) {
    try {
      runInNewContext(`var ${names} = ${value}`, context)
    } catch {
      // It is no plain number. A listed constant that is missing fails its assertion.
    }
  }
  return new Map(Object.entries(context).filter(([, value]) => typeof value === 'number'))
}

function compile(compiler: string, flags: readonly string[], source: string) {
  const input = `${PREAMBLE}\n${source}\n`
  return spawnSync(compiler, [...flags, '-x', 'c', '-'], { input, encoding: 'utf8' })
}

/** The compiler's errors for claims of the form `expression == value`. */
function refutations(compiler: string, claims: readonly string[]): string[] {
  const source = claims.map((claim) => `_Static_assert(${claim}, "${claim}");`).join('\n')
  const { status, stderr } = compile(compiler, ['-fsyntax-only'], source)
  return status === 0 ? [] : (stderr?.match(/error: .*/g) ?? [`${compiler} did not run`])
}

function claimsFor(architecture: string): string[] {
  assert.deepEqual(
    Object.keys(LAYOUTS).filter((path) => !SOURCES.includes(path)),
    [],
  )
  return SOURCES.flatMap((path) => {
    const constants = constantsOf(path, architecture)
    const named = [...constants.keys()].filter((name) => KERNEL_NAME.test(name))
    const inC = { ...Object.fromEntries(named.map((name) => [name, name])), ...LAYOUTS[path] }
    return Object.entries(inC).map(([name, value]) => `(${value}) == ${constants.get(name)}`)
  })
}

for (const [architecture, compiler] of Object.entries(COMPILERS)) {
  const isMissing = findProgram(compiler) === undefined && process.env['CI'] === undefined
  describe(`on ${architecture}`, { skip: isMissing && `needs ${compiler}` }, () => {
    test('constants and structure layouts are those of the headers', () => {
      const claims = claimsFor(architecture)
      assert.ok(claims.length > 140, `only ${claims.length} constants were found`)
      assert.deepEqual(refutations(compiler, claims), [])
    })

    test("the other architecture's are not", () => {
      const other = Object.keys(COMPILERS).find((one) => one !== architecture)
      assert.equal(refutations(compiler, claimsFor(other)).length, 3)
    })

    test('every system call of the headers has its name in our table', () => {
      const macros = compile(compiler, ['-E', '-dM'], '').stdout
      const calls = [...macros.matchAll(/^#define SYS_(\w+) /gm)].map(([, name]) => name)
      const numbers = new Map([...callTable(architecture)].map(([number, name]) => [name, number]))
      assert.ok(calls.length > 300)
      const claims = calls.map((name) => `SYS_${name} == ${numbers.get(name) ?? -1}`)
      assert.deepEqual(refutations(compiler, claims), [])
    })
  })
}
