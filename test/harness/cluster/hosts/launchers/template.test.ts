import assert from 'node:assert/strict'
import { test } from 'node:test'
import { template } from '../../../../../harness/cluster/hosts/launchers/template.ts'

test('a custom launcher fills in the host, and appends the program unchanged', () => {
  const pods = template('kubectl exec -i swimbench-{index} --', 3)
  assert.deepEqual(pods.hosts, ['0', '1', '2'])
  assert.deepEqual(pods.start('2', ['sh', '-c', 'echo {index}']), {
    file: 'kubectl',
    args: ['exec', '-i', 'swimbench-2', '--', 'sh', '-c', 'echo {index}'],
  })
  const containers = template("docker exec -i -e 'A=b c' {host}", ['one', 'two'])
  assert.deepEqual(containers.start('two', ['sh']).args, ['exec', '-i', '-e', 'A=b c', 'two', 'sh'])
})

test('a custom launcher without a host placeholder or without hosts is refused', () => {
  assert.throws(() => template('docker exec -i one', 3), /neither \{host\} nor \{index\}/)
  assert.throws(() => template('docker exec -i {host}', undefined), /needs --hosts/)
})
