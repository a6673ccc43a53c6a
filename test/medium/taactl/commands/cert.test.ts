/** Tests `taactl cert` offline: how it shows a time-audit certificate, and that it verifies exactly the file that the user named. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { assembleStatement, statementToBeSigned } from '#evidence/certificate/signed-statement.js';
import { encodeStatement, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import { encodePem } from '#platform/pki/pem.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { policyOfMembership, type Member } from '#evidence/members/membership.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { genesisFixture, signGenesis } from '../../../support/evidence/genesis-fixture.js';
import { MembersFixture } from '../../../support/evidence/membership-fixture.js';
import { confirmedStatement, statement } from '../../../support/evidence/statement-fixture.js';
import { isOneSentence, taactl, type Ran } from '../../../support/taactl/run.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-cert-'));
test.after.always(() => rmSync(directory, { recursive: true, force: true }));

const { genesis, issuing } = genesisFixture();

function certificateFile(name: string, facts: TimeAuditStatement): string {
  const [member] = genesis.members;
  const signer = issuing.get('n1');
  if (member === undefined || signer === undefined) throw new Error('the fixture has no first member');
  const content = encodeStatement(facts);
  const signature = signer.signNow(statementToBeSigned(content, member.issuingCertificate));
  const file = join(directory, name);
  writeFileSync(file, assembleStatement(content, member.issuingCertificate, signature));
  return file;
}

test('a certificate is shown with its confirmation, and the verdicts of peers and monitors', async (t) => {
  const { clock } = confirmedStatement;
  const monitored = { ...confirmedStatement, clock: { ...clock, unmonitored: false } };
  const { code, out } = await taactl(['cert', 'show', certificateFile('confirmed.p7m', monitored)]);
  t.is(code, 0);
  t.regex(out, /clock confirmed by +two later rounds among the nodes/);
  t.regex(out, /other nodes +a majority of the nodes agreed/);
  t.regex(out, /monitors +a monitor source found the reference wrong/);
  const shown = await taactl(['cert', 'show', join(directory, 'confirmed.p7m'), '-o', 'json']);
  t.like(shown.json(), {
    statement: { confirmation: { by: 'peers', peers: 'agree', anomaly: 'suspected' } },
  });
});

test('an older certificate is shown as stating no confirmation, and one without monitors as unmonitored', async (t) => {
  const { out } = await taactl(['cert', 'show', certificateFile('before.p7m', statement)]);
  t.regex(out, /clock confirmed by +not stated/);
  const alone = await taactl(['cert', 'show', certificateFile('alone.p7m', confirmedStatement)]);
  t.regex(alone.out, /monitors +no monitor source was heard/);
});

/** Receipts of two audits of one cluster, and its genesis, as files. */
function evidence() {
  const fixture = new MembersFixture();
  const own = mkdtempSync(join(directory, 'evidence-'));
  const file = (name: string, content: Uint8Array | string): string => {
    writeFileSync(join(own, name), content);
    return join(own, name);
  };
  const policy = policyOfMembership(fixture.first);
  const receiptOf = (node: string): Uint8Array =>
    fixture.receipt(
      fixture.first.members.find(({ id }) => id === node) as Member,
      policy,
      ['n1', 'n2'],
      null,
    );
  const receipt = receiptOf('n1');
  const other = receiptOf('n2');
  const genesisBytes = signGenesis(fixture.genesis, fixture.base.admin);
  const genesisFile = file('genesis', genesisBytes);
  const receiptFile = file('audit.receipt', receipt);
  const verify = (given: string, ...more: readonly string[]): Promise<Ran> =>
    taactl(['cert', 'verify', given, '--receipt', receiptFile, '--genesis', genesisFile, ...more]);
  const alone = (given: string): Promise<Ran> => taactl(['cert', 'verify', given, '--genesis', genesisFile]);
  return {
    file,
    genesis: genesisFile,
    receiptFile,
    receipt,
    other,
    verify,
    alone,
    hash: hexOf(verifyGenesis(genesisBytes, nodeVerifier).hash),
  };
}

test('cert verify refuses a file that is not the certificate of the receipt beside it', async (t) => {
  const { file, receipt, other, verify, alone } = evidence();
  const { certificate } = decodeReceipt(receipt);
  // As OpenSSL writes it.
  const pem = encodePem('CERTIFICATE', certificate).replaceAll('CERTIFICATE', 'CMS');
  for (const [name, content] of [
    ['audit.p7m', certificate],
    ['audit.pem', pem],
    ['same.receipt', receipt],
  ] as const) {
    const ran = await verify(file(name, content), '-o', 'json');
    t.like(ran.json(), { verified: true, answer: 'provisional', overdue: 'noDoubts' }, name);
  }
  for (const [name, content] of [
    ['other.p7m', decodeReceipt(other).certificate],
    ['other.receipt', other],
  ] as const) {
    const ran = await verify(file(name, content), '-o', 'json');
    t.is(ran.code, 4, name);
    t.deepEqual(ran.json()['reasons'], ['RECEIPT_OF_ANOTHER_CERTIFICATE']);
  }
  for (const [name, content] of [
    ['letter.txt', 'Dear auditor'],
    ['empty', ''],
  ] as const) {
    const given = file(name, content);
    for (const ran of [await verify(given), await alone(given), await taactl(['cert', 'show', given])]) {
      t.is(ran.code, 2, name);
      t.true(isOneSentence(ran.err) && ran.err.includes(name), ran.err);
      t.is(ran.out, '');
    }
  }
});

test('a wrong file is a usage error, and damaged evidence a failed verification', async (t) => {
  const { file, receipt, genesis: genesisFile, receiptFile } = evidence();
  const certificate = file('audit.p7m', decodeReceipt(receipt).certificate);
  const [member] = genesis.members;
  const ofKey = file('tls.crt', encodePem('CERTIFICATE', member?.issuingCertificate ?? new Uint8Array(0)));
  const letter = file('letter.txt', 'Dear auditor');
  const mistakes: readonly (readonly [readonly string[], RegExp])[] = [
    [[ofKey], /tls\.crt is not a time-audit certificate; give the \.p7m/],
    [[ofKey, '--receipt', receiptFile], /tls\.crt is not a time-audit certificate/],
    [[receiptFile, '--receipt', certificate], /audit\.p7m is a certificate; were the two files swapped\?/],
    [[certificate, '--receipt', letter], /letter\.txt is not a receipt/],
  ];
  for (const [args, says] of mistakes) {
    const ran = await taactl(['cert', 'verify', ...args, '--genesis', genesisFile]);
    t.is(ran.code, 2, ran.out);
    t.regex(ran.err, says);
    t.true(isOneSentence(ran.err), ran.err);
  }
  const altered = decodeReceipt(receipt).certificate.map((byte, i) => (i === 40 ? byte ^ 1 : byte));
  const damaged = await taactl(['cert', 'verify', file('altered.p7m', altered), '--genesis', genesisFile]);
  t.is(damaged.code, 4, 'it is one, and does not hold');
});

test('a verification names the genesis on which it rests by the hash that is published', async (t) => {
  const { file, receipt, other, verify, hash } = evidence();
  for (const given of [receipt, other]) {
    const name = file('given.receipt', given);
    t.regex((await verify(name)).out, new RegExp(`^genesis +${hash}$`, 'm'));
    t.is((await verify(name, '-o', 'json')).json()['trustedGenesis'], hash);
  }
});
