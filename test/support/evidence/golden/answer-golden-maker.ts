/**
 * Makes the golden files that hold doubts, and a golden supplement: `node dist/test/support/evidence/golden/answer-golden-maker.js DIR`.
 * Published files are never made again.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { audited, bracketOf, reportClockFault, thefts, token } from '../stories/answer-stories.js';
import { AuditedDevice, DAY } from '../audited-device.js';
import { sceneOf } from '../stories/token-stories.js';
import { withDoubt } from '../with-doubt.js';

const [, , directory] = process.argv;
if (directory === undefined) throw new Error('give the directory to write to');
const write = (name: string, bytes: Uint8Array): void =>
  writeFileSync(join(directory, name), bytes, { flag: 'wx' });

const tsa = audited(new AuditedDevice(7));
thefts.unitKey(tsa);
const doubt = tsa.cluster.stateMachine.doubts().doubts[0]?.id ?? 0;
write('doubts-genesis.cbor', tsa.genesisFile);
write('bracket-doubted.cbor', withDoubt(await bracketOf(tsa), await tsa.doubtsFile(), { token }, tsa.trust));
tsa.wait(DAY);
reportClockFault(tsa, 'n2');
tsa.order({ command: 'withdrawDoubt', doubt, reason: 'the key was found in the safe' });
write('doubts.cbor', await tsa.doubtsFile());

const scene = sceneOf('several leases cover the accuracy', new AuditedDevice(8));
write('supplement-genesis.cbor', scene.tsa.genesisFile);
write('supplement.cbor', (await scene.fetch()).supplement ?? new Uint8Array(0));
