/** Tests how `taactl` finds a device from the id, name or prefix that is given on the command line. */

import test from 'ava';
import { matchDevices, selectDevice } from '#operations/cluster-client/device-lookup.js';
import { isOneSentence } from '../../support/taactl/run.js';
import { twoNodes } from '../../support/taactl/two-nodes.js';

const named = (device: string, name: string) => ({ device, identity: `taa://taa.example.jp/client/${name}` });
const devices = [
  named('d-0a11', 'tsa-1'),
  named('d-0a22', 'tsa-10'),
  named('d-0b33', 'minato.tsa-2'),
  // Their owners chose names that look like the ids of others.
  named('d-0c44', 'd-0a'),
  named('d-0d55', 'd-0b33'),
];

const meant: readonly (readonly [typed: string, devices: readonly string[]])[] = [
  ['tsa-1', ['d-0a11']],
  ['tsa-10', ['d-0a22']],
  ['tsa', ['d-0a11', 'd-0a22']],
  ['mina', ['d-0b33']],
  ['taa://taa.example.jp/client/tsa-1', ['d-0a11']],
  ['d-0a22', ['d-0a22']],
  ['d-0a2', ['d-0a22']],
  // A whole name comes before the ids that begin so, and a whole id before everything.
  ['d-0a', ['d-0c44']],
  ['d-0b33', ['d-0b33']],
  ['d-0b', ['d-0b33', 'd-0d55']],
  [' TSA-1 ', ['d-0a11']],
  ['ｔｓａ－１', ['d-0a11']],
  ['東京', []],
  ['tsa 1', []],
  [' ', []],
];

test('a device is found by its id, its name, or a prefix of either', (t) => {
  for (const [typed, expected] of meant)
    t.deepEqual(
      matchDevices(devices, typed).map(({ device }) => device),
      expected,
      JSON.stringify(typed),
    );
});

test('an ambiguous device name lists its matches, up to a limit', (t) => {
  t.throws(() => selectDevice(devices, 'tsa'), {
    message: /^tsa matches tsa-1 \(d-0a11\), tsa-10 \(d-0a22\); give more of the name, or the id$/,
  });
  const crowd = Array.from({ length: 500 }, (_, i) => named(`d-${i}`, `clock-${i}`));
  t.throws(() => selectDevice(crowd, 'clock'), { message: /clock-7 \(d-7\) and 492 more;/ });
});

test('commands about one device accept its name', async (t) => {
  const { first, ask } = await twoNodes(t);
  const orders: Uint8Array[] = [];
  first.submit = ({ statement }) => {
    orders.push(statement);
    return Promise.resolve({ leaf: 7, raftIndex: 9, waiting: null });
  };
  t.like((await ask('client', 'show', 'TSA-2', '-o', 'json')).json(), { device: 'd-2' });
  for (const command of [
    ['stop', 'tsa-2', '--reason', 'repair'],
    ['release', 'tsa-2', '--reason', 'repaired'],
    ['set-policy', 'tsa-2', '--none'],
  ]) {
    const ran = await ask('client', ...command, '-o', 'json');
    t.is(ran.code, 0, ran.err);
    t.like(ran.json(), { device: 'd-2' }, command.join(' '));
  }
  t.is(orders.length, 3);
  t.true(
    orders.every((order) => Buffer.from(order).includes('d-2')),
    'the order names the id',
  );
  const unclear = await ask('client', 'stop', 'tsa', '--reason', 'repair');
  t.is(unclear.code, 2);
  t.regex(unclear.err, /tsa-1 \(d-1\), tsa-2 \(d-2\)/);
  const unknown = await ask('client', 'show', 'osaka');
  t.is(unknown.code, 1);
  t.regex(unknown.err, /there is no device osaka; taactl client list/);
  t.true([unclear, unknown].every(({ err }) => isOneSentence(err)));
  t.is(orders.length, 3, 'nothing was ordered');
});
