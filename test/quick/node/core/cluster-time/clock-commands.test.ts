/** Tests that the anomalies of its clock which a node may record depend on the state machine version in force. */

import test from 'ava';
import type { NodeCommand as Statement } from '#state-machine/commands/node-commands.js';
import { OwnMeasurements } from '#node/core/sessions/own-measurements.js';
import type { Proposals } from '#node/core/proposing/proposals.js';
import type { Spool } from '#node/core/proposing/spool.js';
import { NodeCommands } from '#node/core/proposing/node-commands.js';
import { monoNs } from '#base/time/types.js';

test('anomalies that are new in version 6 are recorded only from that version on, and older ones always', (t) => {
  let version = 5;
  const records: Statement[] = [];
  const spool = { record: (statement: Statement) => records.push(statement) } as unknown as Spool;
  const random = (length: number): Uint8Array => new Uint8Array(length);
  const submit: Proposals['submit'] = () => undefined;
  const ways = { proposals: { submit }, signedProposals: { submit, submitBatched: () => undefined } };
  const measured = new OwnMeasurements(() => monoNs(0n));
  const nodeCommands = new NodeCommands('n1', random(16), random, ways, spool, () => version, measured);
  const recorded = (): readonly string[] => {
    records.length = 0;
    for (const code of [
      'sourceRefused',
      'sourceUsable',
      'hostClockWrong',
      'hostLeapSmeared',
      'sourceUnresolved',
    ])
      nodeCommands.clockAnomaly(code, 'nict', 'why');
    return records.map((record) => (record.kind === 'clockAnomaly' ? record.code : record.kind));
  };
  t.deepEqual(recorded(), ['sourceUnresolved']);
  version = 6;
  t.deepEqual(recorded(), [
    'sourceRefused',
    'sourceUsable',
    'hostClockWrong',
    'hostLeapSmeared',
    'sourceUnresolved',
  ]);
});
