/** Tests that a doubt about a wrong clock is marked as automatic if audits or the device raised it, because automatic doubts spare confirmed tokens. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { DAY, taiNs } from '#base/time/types.js';
import { doubtsAbout, liftedDoubtsAbout, type Doubt } from '#evidence/doubts/doubt.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import { S } from '../../../support/state-machine/cluster.js';
import { AuditedDevice, instant } from '../../../support/evidence/audited-device.js';
import { measure } from '../../../support/evidence/leased-device.js';
import {
  faultsOfLog,
  reportWrongProbe,
  restart,
} from '../../../support/evidence/stories/wrong-clock-story.js';

async function listed(tsa: AuditedDevice): Promise<readonly Doubt[]> {
  const file = verifyDoubts(await tsa.doubtsFile(), tsa.trust, nodeVerifier);
  if (!file.ok) throw new Error(file.message);
  return file.doubts;
}

const kindsOf = (doubts: readonly Doubt[]): readonly string[] =>
  doubts.map(
    ({ automatic, proposed }) => `${automatic ? 'automatic' : 'unmarked'}${proposed ? ' proposal' : ''}`,
  );

/** A report, one site's failed audit and an order each put its first pass in doubt. */
function doubtedThrice(version: number) {
  const tsa = new AuditedDevice(version);
  const start = tsa.audit();
  const since = taiNs(start - 10n * S);
  const until = taiNs(start + 5n * S);
  reportWrongProbe(tsa, since, until, 10n * S);
  measure(tsa, 'n1', -60);
  tsa.order({ command: 'addDoubt', device: tsa.device, since, until, reason: 'its operator said so' });
  return { tsa, query: { device: tsa.device, certificates: [], moment: instant(start).at } };
}

test('a confirmed token is affected only by doubts that people added, and any other token by every doubt', async (t) => {
  const { tsa, query } = doubtedThrice(11);
  const doubts = await listed(tsa);
  t.deepEqual(kindsOf(doubtsAbout(doubts, query)), ['automatic', 'automatic proposal', 'unmarked']);
  t.deepEqual(kindsOf(doubtsAbout(doubts, { ...query, isConfirmed: true })), ['unmarked']);
  t.is(doubts.length, 3);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('an upgrade to version 11 marks the earlier doubts from audits and reports as automatic', async (t) => {
  const { tsa } = doubtedThrice(10);
  t.deepEqual(kindsOf(await listed(tsa)), ['unmarked', 'unmarked proposal', 'unmarked']);
  restart(tsa);
  tsa.raiseVersion(11);
  t.deepEqual(kindsOf(await listed(tsa)), ['automatic', 'automatic proposal', 'unmarked']);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('correcting or withdrawing a doubt does not change whether the doubt counts as automatic', async (t) => {
  const { tsa, query } = doubtedThrice(11);
  const [reported, proposed, added] = (await listed(tsa)) as [Doubt, Doubt, Doubt];
  tsa.order({ command: 'withdrawDoubt', doubt: reported.id, reason: 'no token left' });
  for (const { id: doubt, since } of [proposed, added])
    tsa.order({ command: 'correctDoubt', doubt, since, until: taiNs(tsa.cluster.now), reason: 'off' });
  const doubts = await listed(tsa);
  t.deepEqual(kindsOf(doubts), ['automatic', 'automatic', 'unmarked']);
  t.deepEqual(liftedDoubtsAbout(doubts, { ...query, isConfirmed: true }), []);
  t.deepEqual(faultsOfLog(tsa), []);
});

test('both parts of a doubt that is too long, the one in force and the proposed one, are marked as automatic', async (t) => {
  const tsa = new AuditedDevice();
  const start = tsa.audit();
  reportWrongProbe(tsa, start - DAY, start, 0n);
  t.deepEqual(kindsOf(await listed(tsa)), ['automatic', 'automatic proposal']);
});

test('a doubt is listed normally even if its period looks like the marker for automatic doubts', async (t) => {
  const tsa = new AuditedDevice();
  const year2000 = 946_684_832n * S;
  tsa.audit();
  for (let i = 0; i < 2; i++) reportWrongProbe(tsa, year2000, year2000, S);
  t.deepEqual(kindsOf(await listed(tsa)), ['automatic', 'automatic']);
  t.deepEqual(faultsOfLog(tsa), []);
});
