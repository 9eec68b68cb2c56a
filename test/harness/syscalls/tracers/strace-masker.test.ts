import assert from 'node:assert/strict'
import { test } from 'node:test'
import { straceMasker } from '../../../../harness/syscalls/tracers/strace-masker.ts'

const PEER = '{sa_family=AF_INET, sin_port=htons(9), sin_addr=inet_addr("10.0.0.1")}'

function capture(data: string): string[] {
  return [
    `7 1.0 read(3</srv/node.key>, ${data}, 99) = 5 <0.1>`,
    String.raw`7 1.0 read(3</srv/a\"b>, ${data}, 99) = 5 <0.1>`,
    `7 1.0 pwrite64(3</dev/pts/0>, ${data}, 5, 0) = 5 <0.1>`,
    `7 1.0 writev(4<pipe:[8]>, [{iov_base=${data}, iov_len=5}, {iov_base=${data}, iov_len=5}], 2) = 10`,
    `7 1.0 sendto(5<TCP:[1]>, ${data}, 5, MSG_FASTOPEN, ${PEER}, 16) = 5`,
    `7 1.0 sendto(5<socket:[1]>, ${data}, 5, 0, ${PEER}, 16) = 5`,
    `7 1.0 recvfrom(5<UNIX:[1->2,"/run/log"]>, ${data}, 9, 0, {sa_family=AF_UNIX, sun_path=@"log"}, [6]) = 5`,
    `7 1.0 read(5, ${data}, 5) = 5`,
    `7 1.0 setsockopt(6<UDP:[2]>, SOL_IP, IP_IPSEC_POLICY, ${data}, 5) = 0`,
    `7 1.0 getrandom(${data}, 5, 0) = 5`,
    `7 1.0 execve("/bin/sh", [${data}, ${data}], 0x7ffc /* 3 vars */) = 0`,
    `7 1.0 execve(0x1, [${data}], NULL) = -1 EFAULT (Bad address)`,
    `7 1.0 readlink("/srv/link", ${data}, 99) = 5`,
    '7 1.0 openat(AT_FDCWD</srv>, "node.key", O_RDONLY) = 3</srv/node.key>',
    '7 1.0 connect(5<TCPv6:[1]>, {sa_family=AF_INET6, inet_pton(AF_INET6, "::1", &sin6_addr)}, 28) = 0',
    `8 1.0 sendto(6<UDP:[2]>, "\\x53\\x57", 2, 0, ${PEER}, 16) = 2`,
    '7 1.0 recvfrom(5<TCP:[1]>,  <unfinished ...>',
    '8 1.0 recvfrom(6<UDPv6:[2]>,  <unfinished ...>',
    `7 1.0 <... recvfrom resumed>${data}, 99, 0, NULL, NULL) = 5 <0.3>`,
    '8 1.0 <... recvfrom resumed>"ping", 99, 0, NULL, NULL) = 4 <0.1>',
    `8 1.0 <... read resumed>${data}, 99) = 5 <0.1>`,
  ]
}

test('a strace capture keeps no strings but UDP datagrams, addresses and file names', () => {
  for (const data of ['"secret"', '"\\x01\\x02"...', String.raw`"read(6<UDP:[2]>, \"a\\"`])
    assert.deepEqual(capture(data).map(straceMasker()), capture('""...'))
})

test('a string that a killed strace has not finished is removed', () => {
  for (const end of ['"secr', '"secr\\'])
    assert.equal(straceMasker()(`7 1.0 read(3</a>, ${end}`), '7 1.0 read(3</a>, ""...')
})
