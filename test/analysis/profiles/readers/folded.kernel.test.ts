import assert from 'node:assert/strict'
import { test } from 'node:test'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { foldedStacks, parseFolded } from '../../../../analysis/profiles/readers/folded.ts'

function kernelShare(frames: string): number {
  const text = `m;main;sendto;${frames} 700\nm;main;schedule 300`
  const profile = parseFolded(text, {
    title: '',
    kind: 'on-cpu',
    counts: 'samples',
    hasThreads: false,
  })
  return viewOf(profile).layers.find(({ layer }) => layer === 'kernel')?.self ?? 0
}

test("the kernel's frames are recognized however a tool writes them", () => {
  for (const frames of [
    '[[kernel.kallsyms]];[[kernel.kallsyms]]',
    '[kernel.kallsyms]',
    '[vmlinux]',
    '[nf_tables.ko.xz]',
    'udp_sendmsg ([kernel.kallsyms])',
    'kernel`udp_send',
    'entry_SYSCALL_64_after_hwframe;do_syscall_64;schedule',
    'el0t_64_sync;[[nf_tables]]',
  ])
    assert.equal(kernelShare(frames), 0.7, frames)
})

test('frames of user space stay there', () => {
  for (const frames of [
    '[[vdso]]',
    '[libc.so.6]',
    'kernel',
    'kernel32.dll`Sleep',
    'asm_copy;f',
    'do_syscall_64;--;f',
  ])
    assert.equal(kernelShare(frames), 0, frames)
})

test('our own stacks are read back unchanged, whatever their files are called', () => {
  const text = 'm-1;f ([kernel]) 1\nm-1;f ([kernel.kallsyms]) 2\nm-1;f (vmlinux-tool) 3\n'
  const options = { title: '', kind: 'on-cpu', counts: 'samples', hasThreads: true } as const
  assert.equal(foldedStacks(parseFolded(text, options)), text)
})

test('the name of a process at the root of each stack is a thread, and no function', () => {
  const options = { title: '', kind: 'on-cpu', counts: 'samples', hasThreads: false } as const
  const read = (text) => foldedStacks(parseFolded(text, options))
  const named = 'gossipd;[libsodium.so.23] 55\ngossipd;__libc_start_main;main;merge 45\n'
  assert.equal(read(named), named)
  assert.equal(read('_start;__libc_start_main;main 5'), ';_start;__libc_start_main;main 5\n')
  assert.equal(read('serve;[libsodium.so.23] 5'), ';serve;[libsodium.so.23] 5\n')
})
