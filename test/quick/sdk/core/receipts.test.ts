import test from 'ava';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { durNs } from '#base/time/types.js';
import { readReceipt, verifyClaim } from '#sdk/core/receipts.js';
import { nodeVerifier } from '#verifier/index.js';
import { S } from '../../../support/state-machine/cluster.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { text } from '../../../support/evidence/random.js';
import {
  judgement,
  make,
  subject,
  trust,
  type Story,
} from '../../../support/evidence/stories/certificate-stories.js';

test('a verified certificate is dated by its own record, which may come seconds after the measurement', async (t) => {
  const tsa = new AuditedDevice();
  const measured = tsa.audit(0n, 2n * S);
  const certificate = readReceipt(await receiptFromLog(tsa.log(), tsa.device, 1), tsa.trust, nodeVerifier);
  t.true(certificate.measuredAt <= measured);
  t.is(certificate.recordedAt - measured, 2n * S);
});

test('a verified certificate says whether the device had a recording unit, so that no node can hide one', async (t) => {
  const tsa = new LongLog();
  tsa.audits(1);
  tsa.registerUnit(true);
  tsa.audits(1);
  const hasUnitAt = async (sequence: number) =>
    readReceipt(await receiptFromLog(tsa.log(), tsa.device, sequence), tsa.trust, nodeVerifier)
      .hasRecordingUnit;
  t.deepEqual([await hasUnitAt(1), await hasUnitAt(2)], [undefined, true]);
});

test('a receipt that too few nodes have cosigned is refused', (t) => {
  const { receipt } = make({ plain: ['n1'] });
  t.throws(() => readReceipt(receipt, trust, nodeVerifier), { code: 'VERIFICATION_FAILED' });
});

test('a receipt proves a claim only if it is of a pass of this device and audit, on readings that this TSA signed', (t) => {
  const clientStatement = text('the readings of this request');
  const claim = { device: subject.device, sequence: subject.sequence, statements: [clientStatement] };
  const receiptOf = ({ measured, statement = {} }: Story) =>
    make({ measured: { clientStatement, ...measured }, statement }).receipt;
  const passed = receiptOf({});
  const inconclusive = receiptOf({
    measured: { judgement: { ...judgement, verdict: 'inconclusive' } },
    statement: { verdict: 'inconclusive', lease: durNs(0n) },
  });
  t.like(verifyClaim(passed, claim, trust, nodeVerifier), { sequence: claim.sequence });
  const rows = [
    ['another verdict', inconclusive, claim],
    ['another device', passed, { ...claim, device: 'd-other' }],
    ['another audit', passed, { ...claim, sequence: claim.sequence + 1 }],
    ['the readings of an earlier request', receiptOf({ measured: { clientStatement: text('old') } }), claim],
    ['no readings', make().receipt, claim],
  ] as const;
  for (const [what, receipt, asked] of rows) {
    t.notThrows(() => readReceipt(receipt, trust, nodeVerifier), `${what}: the receipt itself is valid`);
    t.throws(() => verifyClaim(receipt, asked, trust, nodeVerifier), { code: 'VERIFICATION_FAILED' }, what);
  }
});
