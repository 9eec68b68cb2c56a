import assert from 'node:assert/strict'
import { test } from 'node:test'
import { loopbackPlace } from '../../../../harness/cluster/members/loopback-place.ts'
import { MemberDirectory } from '../../../../harness/cluster/members/member-directory.ts'
import { takePorts } from '../../../../harness/machine/ports.ts'
import { hasProc } from '../../../../harness/machine/process-info.ts'

const programWith = (ports: readonly number[]) => ({
  program: { name: 'mine', ports: (index: number) => ports[index] },
})

test('fixed ports are taken in order, keep their index for a replacement, and can run out', async () => {
  await using resources = new AsyncDisposableStack()
  const ports = await takePorts('127.0.0.1', 0, 3)
  const place = await loopbackPlace(programWith(ports), undefined, resources)
  const addresses = [...(await place.take(2)), ...(await place.take(1))]
  assert.deepEqual(
    addresses,
    ports.map((port) => `127.0.0.1:${port}`),
  )
  await using directory = new MemberDirectory(undefined, place.indexOf)
  const { index } = await directory.enter({ addresses: addresses.slice(2), name: 'replacement' })
  assert.equal(index, 2)
  await assert.rejects(place.take(1), /has ports for 3 members/)
})

test('a fixed port is refused while another cluster has it, even if no member listens there', {
  skip: !hasProc(),
}, async () => {
  const request = programWith(await takePorts('127.0.0.1', 0, 1))
  const take = async (resources: AsyncDisposableStack) =>
    (await loopbackPlace(request, undefined, resources)).take(1)
  await using first = new AsyncDisposableStack()
  await using second = new AsyncDisposableStack()
  const taken = await take(first)
  await assert.rejects(take(second), /in use by another cluster/)
  await first.disposeAsync()
  assert.deepEqual(await take(second), taken)
})

test('a member on loopback is found by its port however the host is written, and never by its host', async () => {
  await using directory = new MemberDirectory()
  const member = '127.0.0.1:9001'
  await directory.enter({ addresses: [member] })
  const forms = ['localhost:9001', 'localhost/127.0.0.1:9001', '/127.0.0.1:9001', '[::1]:9001']
  for (const form of [...forms, '[0:0:0:0:0:0:0:1]:9001', '0.0.0.0:9001', ':9001', '9001'])
    assert.equal(directory.memberAt(form), member, form)
  for (const other of ['127.0.0.1', '127.0.0.1:9002', '10.0.0.1:9001', 'elsewhere:9001'])
    assert.equal(directory.memberAt(other), undefined, other)
})
