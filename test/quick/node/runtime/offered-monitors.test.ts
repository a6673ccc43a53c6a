/** Tests the monitors (time sources that only check the clock) that a node's initial configuration offers as comments. The file is only parsed. */

import test from 'ava';
import { parseConfig } from '#node/runtime/config/index.js';
import { firstNodeConfiguration } from '#operations/operator/enrolment/node-configuration.js';

test('the offered monitors are off at first, and are of three operators once their lines are enabled', (t) => {
  const node = {
    role: 'node',
    name: 'n1',
    site: 'tokyo',
    kind: 'full',
    address: '192.0.2.1:7401',
    administration: '192.0.2.1:7403',
  };
  const text = firstNodeConfiguration(node as Parameters<typeof firstNodeConfiguration>[0], {
    join: false,
    peers: [],
    passphraseFile: 'keys.pass',
  });
  const operators = (yaml: string) =>
    parseConfig('/etc/taad/taad.yaml', yaml).clock.sources.flatMap((source) =>
      'nts' in source ? [source.operator] : [],
    );
  t.deepEqual(operators(text), []);
  t.is(new Set(operators(text.replaceAll('#- ', '- '))).size, 3);
});
