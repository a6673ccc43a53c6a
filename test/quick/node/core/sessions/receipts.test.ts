/** Tests a node's response when a client requests the receipt of an audit. */

import test from 'ava';
import type { Ledger } from '#audit/ledger.js';
import type { StateMachine } from '#state-machine/api.js';
import type { Audit, AuditOutcome } from '#state-machine/model.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import type { ClockService } from '#clock/index.js';
import type { NodeCore } from '#node/core/node.js';
import { Receipts } from '#node/core/sessions/receipts.js';
import { NodeBackendAdapter } from '#node/runtime/backends/node.js';
import type { NodeBackendOptions } from '#node/runtime/backends/node.js';
import type { LogBackend } from '#rpc/backend.js';
import { taaOids } from '#base/oids.js';
import { parseCertificate } from '#base/x509.js';
import { assembleSignedData, signedAttributes } from '#evidence/certificate/cms.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { genesisFixture } from '../../../../support/evidence/genesis-fixture.js';
import { encode } from '#base/cbor.js';
import { faultsInto } from '../../../../support/node/core/contained-faults.js';

/** @param outcome of the audit that is asked for */
function logOf(outcome: AuditOutcome | null): LogBackend {
  const core = {
    options: { genesis: { lab: false }, environment: {} },
    stateMachine: { audit: () => ({ outcome }) },
    receipts: {
      of: (_audit: unknown, done: (error: null, receipt: Uint8Array) => void) => done(null, Uint8Array.of(1)),
    },
  } as unknown as NodeCore;
  const clock = { status: () => new Promise(() => undefined) } as unknown as ClockService;
  const served = new NodeBackendAdapter(core, clock, {} as NodeBackendOptions);
  served.close();
  return served.backend.log;
}

test('the receipt of an audit that did not pass is NOT_FOUND', async (t) => {
  const decided: readonly AuditOutcome[] = [
    { kind: 'failed' },
    { kind: 'inconclusive', reason: 'DELAY_TOO_LONG' },
    { kind: 'voided', leaf: 7, reason: 'NOT_CONFIRMED' },
  ];
  for (const outcome of decided)
    await t.throwsAsync(async () => logOf(outcome).receipt('d-1', 3), {
      message: /^NOT_FOUND: .*without a certificate/,
    });
  for (const outcome of [null, { kind: 'certified', leaf: 7 } as const])
    t.deepEqual(await logOf(outcome).receipt('d-1', 3), Uint8Array.of(1));
});

test('a receipt names the certificate under which its audit was signed, whatever its node has now, or if it has left', (t) => {
  const { genesis, issuing } = genesisFixture();
  const der = genesis.members[0]?.issuingCertificate ?? new Uint8Array(0);
  const signer = parseCertificate(der);
  const contentType = taaOids.testPolicy;
  const content = Uint8Array.of(5);
  const signature = issuing.get('n1')?.signNow(signedAttributes(contentType, content, signer));
  const certificate = assembleSignedData({
    contentType,
    content,
    signer,
    authorities: [],
    signature: signature ?? new Uint8Array(0),
  });
  const record = encode({
    v: 1,
    type: 'certificate',
    device: 'd-1',
    sequence: 1,
    node: 'n1',
    measurement: 1,
    der: certificate,
  });
  const ledger = {
    leaf: (_index: number, done: (error: null, leaf: Uint8Array) => void) => done(null, record),
    inclusionProof: (_index: number, _size: number, done: (error: null, path: Uint8Array[]) => void) =>
      done(null, []),
  } as unknown as Ledger;
  const newest = () => ({ size: 9, note: Uint8Array.of(8) });
  const outcome: AuditOutcome = { kind: 'certified', leaf: 2 };
  const audit = { node: 'n1', leaf: 1, outcome, policyVersion: 1 } as unknown as Audit;
  const renewed = { id: 'n1', issuingCertificate: Uint8Array.of(2) };
  for (const members of [[renewed], []]) {
    const stateMachine = {
      // A former member is known with the certificate that it had first.
      member: () => ({ issuingCertificate: Uint8Array.of(1) }),
      membership: () => ({ current: { members } }),
      membershipSteps: () => [],
    } as unknown as StateMachine;
    new Receipts(stateMachine, ledger, { newest }, statementCodec, faultsInto([])).of(
      audit,
      (error, made) => {
        t.is(error, null);
        t.deepEqual(decodeReceipt(made ?? new Uint8Array(0)).chain, [der]);
      },
    );
  }
  t.plan(4);
});
