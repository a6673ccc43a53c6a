/** Tests which tokens and audits are in doubt after the key of a time-stamping unit was stolen, and that the report of the theft survives a recovery. */

import test from 'ava';
import { newestCertificatesInDoubt } from '#operations/auditor/evidence/certificates-in-doubt.js';
import { activeStaff } from '#state-machine/orders/release-held.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { noEvidence, readLostRecords } from '#operations/procedures/recovery/kept-files.js';
import { lostReports } from '#operations/procedures/recovery/lost-reports.js';
import { DAY, HOUR, taiNs } from '#base/time/types.js';
import { doubtLines, missingLines } from '#evidence/messages/details/findings.js';
import type { Asked } from '#evidence/moment/index.js';
import {
  audited,
  bracketOf,
  made,
  reportClockFault,
  SINCE,
  thefts,
  token,
  unitKey,
} from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { makeToken } from '../../../support/evidence/token-maker.js';
import { WrongClockStory } from '../../../support/evidence/stories/wrong-clock-story.js';
import { askAudits } from '../../../support/evidence/asking.js';

async function judge(tsa: AuditedDevice, asked: Asked = { token }) {
  const judged = askAudits([await bracketOf(tsa), await tsa.doubtsFile()], asked, tsa.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

const reportUnit = (tsa: AuditedDevice, spki: Uint8Array, device = tsa.device): void =>
  tsa.order({
    command: 'compromiseKey',
    spki,
    since: null,
    uses: { units: [device], node: null, retired: null },
    reason: 'stolen',
  });

function certificatesInDoubt(tsa: AuditedDevice, device: string, budget = Infinity) {
  return newestCertificatesInDoubt(tsa.log(), tsa.cluster.stateMachine.doubts().doubts, [device], budget);
}

for (const version of [7, 8])
  test(`version ${version}: a token of a stolen key is in doubt although it is dated before the theft`, async (t) => {
    const tsa = audited(new AuditedDevice(version));
    thefts.unitKey(tsa, taiNs(made.latest + DAY));
    const judged = await judge(tsa);
    t.deepEqual([judged.answer, judged.doubts.inForce.length], ['inDoubt', 1]);
    t.regex(doubtLines(judged).at(-1)?.text.en ?? '', /another TSA.*can still prove its age/);
    t.is((await judge(tsa, { at: made })).answer, 'yes');
  });

test('the theft of another unit spares tokens and certificates, but not a moment without a token', async (t) => {
  const tsa = audited(new AuditedDevice());
  const other = generateKey('ecdsa-p256');
  reportUnit(tsa, spkiOf(other));
  t.is((await judge(tsa)).answer, 'yes');
  t.is((await judge(tsa, { at: made })).answer, 'inDoubt');
  t.deepEqual((await certificatesInDoubt(tsa, tsa.device)).devices, []);
  t.is(
    (await judge(tsa, { token: makeToken(other) })).answer,
    'inDoubt',
    'it was not registered at that date',
  );
});

test('only the audits by token that used the stolen key are in doubt', async (t) => {
  const story = new WrongClockStory();
  const { source, tsa } = story;
  const other = createUnit('Other', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });
  tsa.units([tsa.unit.certificate, other.certificate]);
  story.audits(3).audits(2, 0, other).settle();
  reportUnit(source, spkiOf(other.key), tsa.device);
  t.like((await certificatesInDoubt(source, tsa.device)).devices, [{ audits: [4, 5] }]);
  t.is(await story.answer(3), 'yesWithoutInterlock');
});

test('the list of certificates in doubt stops at its budget, and says where', async (t) => {
  const tsa = new AuditedDevice();
  const times = Array.from({ length: 12 }, () => {
    tsa.wait(DAY);
    return tsa.audit();
  });
  thefts.deviceKey(tsa, taiNs(1n));
  const { devices, listedSince } = await certificatesInDoubt(tsa, tsa.device, 2);
  t.deepEqual(devices[0]?.audits, [10, 11, 12]);
  t.is(times.filter((time) => time >= (listedSince ?? 0n)).length, 3);
  t.like(await certificatesInDoubt(tsa, tsa.device), {
    listedSince: null,
    devices: [{ audits: times.map((_, i) => i + 1) }],
  });
});

test('after a recovery no answer is final until the review is confirmed, which needs no device', async (t) => {
  const tsa = audited(new AuditedDevice());
  const recoveredAt = tsa.recoverAndHold(HOUR);
  const judged = await judge(tsa);
  t.like(judged, { answer: 'provisional', missing: ['doubts'] });
  t.regex(missingLines(judged)[0]?.text.en ?? '', /has lost records/);
  tsa.order({ command: 'enterDoubts', doubts: [], logSize: tsa.cluster.leaves.length });
  t.is((await judge(tsa)).answer, 'provisional');
  const staff = activeStaff(tsa.cluster.stateMachine.people());
  const confirmation = {
    command: 'releaseHeld',
    recoveredAt,
    devices: [],
    staff,
    reason: 'checked',
  } as const;
  tsa.order(confirmation);
  t.is((await judge(tsa)).answer, 'yes');
  t.is(tsa.cluster.propose('n1', tsa.keyed.signed(confirmation)).reason, 'NOT_HELD');
});

test('a newer copy of the log yields each lost report once, and only under the right genesis', async (t) => {
  const tsa = audited(new AuditedDevice());
  thefts.deviceKey(tsa, taiNs(tsa.cluster.now));
  const restore = tsa.backup();
  const doubt = tsa.cluster.stateMachine.doubts().doubts[0]?.id ?? 0;
  tsa.order({
    command: 'correctDoubt',
    doubt,
    since: SINCE,
    until: taiNs(tsa.cluster.now),
    reason: 'earlier',
  });
  thefts.unitKey(tsa);
  reportClockFault(tsa, 'n2');
  tsa.order({ command: 'stopClient', device: tsa.device, reason: 'theft' });
  const copy = { ...tsa.log(), published: tsa.cluster.leaves.length };
  restore();
  tsa.recoverAndHold(HOUR);
  const evidence = noEvidence();
  await t.throwsAsync(
    readLostRecords('copy', copy, tsa.log(), { genesis: { ...tsa.genesis, clusterId: 'other' } }, evidence),
    { code: 'PROOF_INVALID' },
  );
  for (const name of ['archive', 'backup']) await readLostRecords(name, copy, tsa.log(), tsa, evidence);
  t.like(evidence.restrictions, [{ file: 'archive', type: 'stopOrder' }]);
  const lost = () => lostReports(evidence, { doubts: tsa.cluster.stateMachine.doubts().doubts, keys: [] });
  t.is(lost().length, 3);
  t.like(lost(), [
    { key: sha256(spkiOf(unitKey)), since: SINCE },
    { order: { command: 'correctDoubt', doubt, since: SINCE } },
    { order: { command: 'addDoubt', node: 'n2' } },
  ]);
  for (const report of lost())
    if (report.kind === 'key') thefts.unitKey(tsa);
    else tsa.order(report.order);
  t.deepEqual(lost(), []);
});
