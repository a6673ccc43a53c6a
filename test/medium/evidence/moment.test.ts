/** Tests the two questions that a court asks about a moment, from files alone: did audits vouch for the clock, and was the TSA allowed to issue? */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { readMeasurementRecord } from '#evidence/log/audit-records.js';
import { decodeBracket, encodeBracket, type Bracket } from '#evidence/moment/bracket.js';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { isOfOneLog } from '#evidence/moment/evidence.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { decodeReceipt, encodeReceipt } from '#evidence/log/receipt.js';
import { S } from '../../support/state-machine/cluster.js';
import { AuditedDevice, DAY, LEASE, instant } from '../../support/evidence/audited-device.js';

const MINUTE = 60n * S;
const FAILS = 700_000_000n;
import { judgeFetched } from '../../support/evidence/judge-fetched.js';
import { askAudits } from '../../support/evidence/asking.js';
import { bracketFromLog } from '../../support/operations/auditor/bracket-from-log.js';

type Story = (tsa: AuditedDevice) => void;

/** An audit, what happens then, and another audit; the question is about a time after the first one. */
async function ask(
  between: Story,
  after: bigint,
  then: Story = () => undefined,
  version = SUPPORTED_VERSION,
) {
  const tsa = new AuditedDevice(version);
  tsa.audit();
  tsa.wait(MINUTE);
  const first = tsa.audit();
  between(tsa);
  tsa.audit();
  then(tsa);
  const asked = instant(first + after);
  const bracket = await bracketFromLog(tsa.log(), tsa.device, asked.at);
  const judged = askAudits([bracket], asked, tsa.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return { tsa, first, bracket, judged };
}

const stop = (tsa: AuditedDevice, reason: string): void =>
  tsa.order({ command: 'stopClient', device: tsa.device, reason });
const release = (tsa: AuditedDevice): void =>
  tsa.order({ command: 'releaseClient', device: tsa.device, reason: 'repaired' });
const later = (time: bigint) => (tsa: AuditedDevice) => tsa.wait(time);

test('two passed audits vouch for the clock between them, and the lease permits issuing, provisionally for two days', async (t) => {
  const soon = await ask(later(MINUTE), 30n * S);
  t.true(soon.judged.covered);
  t.deepEqual(soon.judged.clock, { vouched: true, by: 'bracket', sameSession: true });
  t.deepEqual(soon.judged.issuing, { permitted: true, settled: false });
  const almost = await ask(later(MINUTE), 30n * S, (tsa) => {
    tsa.wait(2n * DAY - 5n * MINUTE);
    tsa.audit();
  });
  t.deepEqual(almost.judged.issuing, { permitted: true, settled: false });
  const newest = await receiptFromLog(almost.tsa.log(), almost.tsa.device, 4);
  t.like(
    askAudits([almost.bracket, newest], instant(almost.first + 30n * S), almost.tsa.trust, nodeVerifier),
    {
      issuing: { permitted: true, settled: false },
    },
  );
  const settled = await ask(later(MINUTE), 30n * S, (tsa) => {
    tsa.wait(2n * DAY);
    tsa.audit();
  });
  t.deepEqual(settled.judged.issuing, { permitted: true, settled: true });
  const ended = await ask(later(10n * MINUTE), 5n * MINUTE);
  t.false(ended.judged.covered);
  t.true(ended.judged.clock.vouched);
  t.deepEqual(ended.judged.issuing, { permitted: false, because: 'LEASE_ENDED', restriction: null });
});

test('a single receipt covers only the time of its lease', async (t) => {
  const { tsa, first } = await ask(later(MINUTE), 0n);
  const receipt = await receiptFromLog(tsa.log(), tsa.device, 2);
  const at = (after: bigint): JudgedMoment => {
    const judged = askAudits([receipt], instant(first + after), tsa.trust, nodeVerifier);
    if (!judged.ok) throw new Error(judged.message);
    return judged;
  };
  t.like(at(LEASE - S), { covered: true, clock: { vouched: true, by: 'lease' } });
  for (const after of [LEASE + S, 23n * 3600n * S])
    t.like(at(after), {
      covered: false,
      clock: { vouched: false, because: 'NO_AUDIT_AFTER' },
      issuing: { permitted: false, because: 'LEASE_ENDED' },
    });
  t.like(at(-MINUTE), { covered: false, clock: { because: 'NO_AUDIT_BEFORE' } });
});

test('a voided audit between two passed audits does no harm, but a failed audit does and is named in the answer', async (t) => {
  const undecided = await ask((tsa) => {
    tsa.wait(MINUTE);
    tsa.voidedAudit();
    tsa.wait(MINUTE);
  }, 90n * S);
  t.true(undecided.judged.covered);
  const failed = await ask((tsa) => {
    tsa.wait(MINUTE);
    tsa.audit(FAILS);
    tsa.wait(MINUTE);
  }, 30n * S);
  t.deepEqual(failed.judged.clock, { vouched: false, because: 'AUDIT_FAILED' });
  t.is(failed.judged.failure?.sequence, 3);
  t.is(failed.judged.failure?.time, failed.first + MINUTE);
  t.true(failed.judged.issuing.permitted, 'until the audit failed');
  // The receipts alone tell that one failed, but not when.
  const { receipts } = decodeBracket(failed.bracket);
  const alone = askAudits(receipts, instant(failed.first + 30n * S), failed.tsa.trust, nodeVerifier);
  t.like(alone, { covered: false, failure: { sequence: 3, time: null }, issuing: { permitted: false } });
});

test('a stop between two passed audits is named with its reason, and the time before the stop stays permitted', async (t) => {
  const story: Story = (tsa) => {
    tsa.wait(MINUTE);
    stop(tsa, 'its room was open');
    tsa.wait(MINUTE);
    release(tsa);
  };
  const during = await ask(story, 90n * S);
  t.false(during.judged.covered);
  t.like(during.judged.issuing, {
    because: 'RESTRICTED',
    restriction: { kind: 'stopped', number: 1, reason: 'its room was open' },
  });
  const lifted = await ask((tsa) => {
    story(tsa);
    tsa.wait(MINUTE);
  }, 130n * S);
  t.like(lifted.judged.issuing, { because: 'RESTRICTED', restriction: { kind: 'released', number: 2 } });
  const before = await ask(story, 30n * S);
  t.deepEqual(before.judged.issuing, { permitted: true, settled: false });
  t.like(before.judged.clock, { vouched: true, by: 'lease' });
  const { receipts } = decodeBracket(during.bracket);
  const alone = askAudits(receipts, instant(during.first + 30n * S), during.tsa.trust, nodeVerifier);
  t.like(alone, { covered: false, issuing: { because: 'RESTRICTED_BETWEEN' } });
});

test('suspending a device’s key ends the permission to issue only if the device is using that key', async (t) => {
  const suspend =
    (own: boolean): Story =>
    (tsa) => {
      const next = new AuditedDevice().key.spki;
      tsa.order({ command: 'addCredential', device: tsa.device, spki: next });
      tsa.wait(30n * S);
      const spki = own ? tsa.key.spki : next;
      tsa.order({ command: 'suspendCredential', device: tsa.device, spki, reason: 'test' });
      tsa.wait(30n * S);
      if (own) tsa.order({ command: 'restoreCredential', device: tsa.device, spki, reason: 'test' });
    };
  t.true((await ask(suspend(false), 50n * S)).judged.issuing.permitted);
  t.like((await ask(suspend(true), 50n * S)).judged.issuing, { restriction: { kind: 'keySuspended' } });
});

test('the answer says when the TSA’s program restarted between two audits, and audits before version 6 cover only their lease', async (t) => {
  const restarted = await ask((tsa) => {
    tsa.wait(MINUTE);
    tsa.restartProgram();
  }, 30n * S);
  t.like(restarted.judged, { covered: true, clock: { by: 'bracket', sameSession: false } });
  const old = await ask(later(10n * MINUTE), 5n * MINUTE, undefined, 5);
  t.like(old.judged.clock, { vouched: false, because: 'AUDITS_TOO_OLD' });
  const within = await ask(later(10n * MINUTE), MINUTE, undefined, 5);
  t.like(within.judged, { covered: true, clock: { by: 'lease' }, issuing: { settled: false } });
});

test('evidence that is missing, altered, from another log or padded with unrelated records is refused', async (t) => {
  const { tsa, first, bracket } = await ask(later(MINUTE), 30n * S);
  const judge = (...files: readonly Uint8Array[]) =>
    askAudits(files, instant(first), tsa.trust, nodeVerifier);
  t.like(judge(), { ok: false, codes: ['EVIDENCE_MISSING'] });
  t.like(judge(Uint8Array.of(1, 2)), { ok: false, codes: ['RECEIPT_UNREADABLE'] });
  const held = decodeBracket(bracket);
  t.deepEqual(encodeBracket(held), bracket);
  const [receipt = new Uint8Array(0)] = held.receipts;
  const { measurement, ...rest } = decodeReceipt(receipt);
  const altered = encodeReceipt({
    ...rest,
    measurement: { ...measurement, leaf: measurement.leaf.with(90, 1) },
  });
  t.like(judge(encodeBracket({ ...held, receipts: [altered] })), { ok: false, codes: ['NOT_IN_LOG'] });
  const wait = ask(later(MINUTE), 30n * S);
  const elsewhere = encodeBracket({ ...held, checkpoint: decodeBracket((await wait).bracket).checkpoint });
  t.like(judge(elsewhere), { ok: false, codes: ['NOT_ONE_CHECKPOINT'] });
  const foreign = encodeBracket({ ...held, records: [{ ...measurement, leaf: new Uint8Array(9) }] });
  t.like(judge(foreign), { ok: false, codes: ['NOT_IN_LOG'] });
  const genesis = await tsa.log().inclusionProof(0, tsa.cluster.leaves.length);
  t.like(judge(encodeBracket({ ...held, records: [{ ...genesis, index: 0 }] })), {
    ok: false,
    codes: ['OTHER_RECORDS'],
  });
  for (let at = 0; at < bracket.length; at += 37)
    t.notThrows(() => judge(bracket.with(at, (bracket[at] ?? 0) ^ 1)));
});

test('the audits around a moment are found without reading most of a long log', async (t) => {
  const tsa = new AuditedDevice();
  let asked = 0n;
  for (let i = 0; i < 400; i++) {
    const time = tsa.audit();
    if (i === 60) asked = time + 10n * S;
    tsa.wait(30n * S);
  }
  const log = tsa.log();
  const bracket = await bracketFromLog(log, tsa.device, instant(asked).at);
  t.like(askAudits([bracket], instant(asked), tsa.trust, nodeVerifier), {
    covered: true,
    clock: { by: 'bracket' },
  });
  t.true(tsa.read < tsa.cluster.leaves.length / 3, `${tsa.read} leaves were read`);
});

/** Judges a moment by the bracket that the log gives for it, or by an altered one. */
async function judged(
  tsa: AuditedDevice,
  time: bigint,
  alter: (bracket: Bracket) => Bracket = (bracket) => bracket,
): Promise<JudgedMoment> {
  const bracket = await bracketFromLog(tsa.log(), tsa.device, instant(time).at);
  const answer = askAudits(
    [encodeBracket(alter(decodeBracket(bracket)))],
    instant(time),
    tsa.trust,
    nodeVerifier,
  );
  if (!answer.ok) throw new Error(answer.message);
  return answer;
}

test('a stop counts from the time when it happened, even if it is recorded after the next audit', async (t) => {
  for (const version of [5, 6]) {
    const tsa = new AuditedDevice(version);
    const first = tsa.audit();
    tsa.wait(10n * S);
    const record = tsa.stopUnrecorded('its room was open');
    tsa.wait(50n * S);
    tsa.audit();
    tsa.wait(MINUTE);
    record();
    const stopped = { issuing: { because: 'RESTRICTED', restriction: { from: first + 10n * S } } };
    t.like(await judged(tsa, first + 30n * S), stopped, 'at once');
    tsa.wait(MINUTE);
    release(tsa);
    for (let day = 0; day < 4; day++) {
      tsa.wait(DAY);
      tsa.audit();
    }
    t.like(await judged(tsa, first + 30n * S), stopped, 'days later');
    const before = await judged(tsa, first + 5n * S);
    t.deepEqual(before.issuing, { permitted: true, settled: version === 6 });
  }
});

test('a later stop does not make up for a stop that is left out of the evidence', async (t) => {
  const tsa = new AuditedDevice();
  const first = tsa.audit();
  const stopAndPass = (): void => {
    tsa.wait(MINUTE);
    stop(tsa, 'its room was open');
    release(tsa);
    tsa.audit();
  };
  stopAndPass();
  const beforeSecondStop = tsa.cluster.leaves.length;
  stopAndPass();
  const log = tsa.log();
  const secondStop = await Promise.all(
    tsa.cluster.steps
      .filter(
        ({ leaf, records }) => leaf !== null && leaf >= beforeSecondStop && records[0]?.has('restriction'),
      )
      .map(async ({ leaf }) => ({
        index: leaf ?? 0,
        ...(await log.inclusionProof(leaf ?? 0, await log.size())),
      })),
  );
  t.is(secondStop.length, 2, 'the stop and its release');
  t.true((await judged(tsa, first + 30n * S)).issuing.permitted);
  const exchanged = await judged(tsa, first + 30n * S, (bracket) => ({ ...bracket, records: secondStop }));
  t.like(exchanged.issuing, { permitted: false, because: 'RESTRICTED_BETWEEN' });
});

test('a stop by a node that never knew the time counts from two days before its record', async (t) => {
  const tsa = new AuditedDevice();
  const first = tsa.audit();
  tsa.wait(10n * S);
  const record = tsa.stopUnrecorded('its room was open', false);
  tsa.wait(50n * S);
  const recorded = tsa.cluster.now;
  record();
  t.like((await judged(tsa, first + 5n * S)).issuing, {
    because: 'RESTRICTED',
    restriction: { from: recorded - 2n * DAY },
  });
});

test('a planned stop on the next day does not keep the answer provisional', async (t) => {
  const tsa = new AuditedDevice();
  const first = tsa.audit();
  for (let hour = 0; hour < 72; hour++) {
    tsa.wait(3600n * S);
    if (hour === 24) stop(tsa, 'maintenance');
    if (hour === 25) release(tsa);
    tsa.audit();
  }
  t.deepEqual((await judged(tsa, first + 30n * S)).issuing, { permitted: true, settled: true });
});

test('a stop also counts in a cluster before version 6, which does not number its stops', async (t) => {
  const tsa = new AuditedDevice(5);
  const first = tsa.audit();
  tsa.wait(10n * S);
  stop(tsa, 'its room was open');
  tsa.wait(20n * S);
  release(tsa);
  tsa.wait(30n * S);
  tsa.audit();
  t.like((await judged(tsa, first + 50n * S)).issuing, { because: 'RESTRICTED' });
  t.true((await judged(tsa, first + 5n * S)).issuing.permitted);
});

test('leaving a failed audit out of the evidence does not hide the failure, because later audits name it', async (t) => {
  const tsa = new AuditedDevice(SUPPORTED_VERSION, 4n * 3600n * S);
  const first = tsa.audit();
  tsa.wait(MINUTE);
  tsa.audit(FAILS);
  tsa.wait(2n * DAY + 3600n * S);
  tsa.audit();
  const withoutFailure = (bracket: Bracket): Bracket => ({
    ...bracket,
    receipts: bracket.receipts.slice(0, 1),
    records: bracket.records.filter(({ leaf }) => readMeasurementRecord(leaf)?.judgement.verdict !== 'fail'),
  });
  t.like(await judged(tsa, first + 10n * MINUTE, withoutFailure), {
    covered: false,
    clock: { because: 'AUDIT_FAILED' },
    issuing: { because: 'AUDIT_FAILED' },
    failure: { sequence: 2, time: null },
  });
});

test('at version 6, permission begins with the certificate, not with the measurement', async (t) => {
  const tsa = new AuditedDevice(6);
  tsa.audit();
  tsa.wait(2n * MINUTE);
  tsa.audit(FAILS);
  tsa.wait(MINUTE);
  const third = tsa.audit(0n, 4n * MINUTE);
  const last = tsa.audit(0n, MINUTE / 2n);
  tsa.wait(MINUTE);
  tsa.audit();
  t.like(await judged(tsa, third + MINUTE), {
    clock: { vouched: true },
    issuing: { permitted: false, because: 'AUDIT_FAILED' },
    failure: { sequence: 2 },
  });
  const next = await judged(tsa, last + 10n * S);
  t.false(next.issuing.permitted, 'the lease of audit 3 had ended, and audit 4 was not certified yet');
  t.is(next.inForce?.statement.sequence, 3);
  const later = await judged(tsa, last + MINUTE);
  t.true(later.covered);
  const alone = askAudits(
    [await receiptFromLog(tsa.log(), tsa.device, 3)],
    instant(third + MINUTE),
    tsa.trust,
    nodeVerifier,
  );
  t.like(alone, { issuing: { because: 'NOT_YET_CERTIFIED' } });
});

test('the previous certificate permits issuing until the next certificate is signed', async (t) => {
  const tsa = new AuditedDevice();
  tsa.audit();
  tsa.wait(MINUTE);
  const second = tsa.audit(0n, 20n * S);
  tsa.wait(40n * S);
  tsa.audit();
  const answer = await judged(tsa, second + 10n * S);
  t.like(answer, { covered: true, clock: { by: 'bracket' } });
  t.deepEqual(
    [answer.inForce, answer.before, answer.after].map((audit) => audit?.statement.sequence),
    [1, 2, 3],
  );
});

test('failed audits and a stop after the end of a lease do not affect a moment within the lease', async (t) => {
  const tsa = new AuditedDevice();
  const first = tsa.audit();
  tsa.wait(3600n * S);
  for (let i = 0; i < 70; i++) {
    tsa.audit(FAILS);
    tsa.wait(S);
  }
  stop(tsa, 'it fails');
  release(tsa);
  tsa.audit();
  t.like(await judged(tsa, first + 30n * S), {
    covered: true,
    clock: { vouched: true, by: 'lease' },
    issuing: { permitted: true },
  });
});

test('the moment of a failed measurement gets No, although the audit is recorded slightly later', async (t) => {
  for (const hasPassed of [false, true]) {
    const tsa = new AuditedDevice();
    if (hasPassed) tsa.audit();
    tsa.wait(MINUTE);
    const recorded = tsa.audit(FAILS);
    const asked = instant(recorded - 19_000_000n);
    const bracket = await bracketFromLog(tsa.log(), tsa.device, asked.at);
    t.like(judgeFetched([bracket], asked, tsa.trust), { answer: 'no', clock: { because: 'AUDIT_FAILED' } });
    t.like(await judged(tsa, recorded - S), { answer: 'notShown' });
  }
});

test('a device that never passed an audit gets an answer that names its failed audit', async (t) => {
  const tsa = new AuditedDevice();
  const failed = tsa.audit(FAILS);
  t.like(await judged(tsa, failed + MINUTE), {
    covered: false,
    clock: { because: 'AUDIT_FAILED' },
    failure: { sequence: 1, time: failed },
  });
  await t.throwsAsync(bracketFromLog(tsa.log(), 'd-0000000000000000', instant(failed).at));
  const never = new AuditedDevice();
  stop(never, 'not ready yet');
  t.like(await judged(never, never.cluster.now), { covered: false, clock: { because: 'NO_AUDIT_BEFORE' } });
});

test('evidence counts as coming from one log only if it names the same recoveries', (t) => {
  const recovered = (node: string, lastIndex: number) => ({
    checkpoint: bytesOf(`of ${node} at ${lastIndex}`),
    recoveries: [{ version: 2, node, lastIndex, reason: 'fire', orderedBy: 'ada', allowedBy: ['n1', 'n3'] }],
  });
  const first = recovered('n1', 9);
  t.true(isOfOneLog(first, { ...first, checkpoint: bytesOf('a later one') }));
  t.false(isOfOneLog(first, recovered('n3', 700)));
  t.false(isOfOneLog(first, recovered('n1', 700)));
  t.false(isOfOneLog(first, { checkpoint: bytesOf('before'), recoveries: [] }));
});
