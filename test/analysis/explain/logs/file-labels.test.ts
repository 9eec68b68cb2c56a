import assert from 'node:assert/strict'
import { test } from 'node:test'
import { labelFiles } from '../../../../analysis/explain/logs/file-labels.ts'

const CASES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'rotated files': {
    'consul.log': 'consul',
    'consul.log.2.gz': 'consul',
    'consul.log-20260309': 'consul',
    'consul-1773050400000000000.log': 'consul',
    'consul.1.log': 'consul',
  },
  'numbered hosts': {
    'consul-1.log': 'consul-1',
    '10.0.0.1.log': '10.0.0.1',
    'node.2.log': 'node.2',
  },
  'a folder or archive per host': {
    'x/ash/var/syslog.1': 'ash',
    'x/elm.tar.gz/var/syslog': 'elm',
    'x\\fir\\var\\syslog': 'fir',
  },
  'a folder per day': {
    'mon/web-1.log': 'web-1',
    'tue/web-1.log': 'web-1',
    'tue/web-2.log': 'web-2',
  },
  'consul debug bundles': {
    'consul-debug-1773050400/1773050410/consul.log': 'consul-debug-1773050400',
    'consul-debug-1773050400/2026-03-09T10-00-40Z/consul.log': 'consul-debug-1773050400',
    'consul-debug-1773050401/consul.log': 'consul-debug-1773050401',
    'consul-debug-1773050401/agent.json': 'consul-debug-1773050401',
  },
  pods: {
    'infra_ash_0c1d/consul/1.log.20260309-100000.gz': 'ash',
    [`elm_infra_consul-${'a'.repeat(64)}.log`]: 'elm',
  },
}

for (const [name, labels] of Object.entries(CASES)) {
  test(`log file labels: ${name}`, () => {
    assert.deepEqual(Object.fromEntries(labelFiles(Object.keys(labels))), labels)
  })
}
