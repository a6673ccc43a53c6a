/** Tests the files and settings for which verify.html gives no answer, and the code of each refusal or prompt. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import type { VerifyOutcome, VerifyRequest } from '#verifier/pages/outcome.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { signingCluster } from '../../../support/verifier/pages/signed-status.js';

const golden = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(name)));
const genesis = golden('formats/bracket-genesis.cbor');
const bracket = golden('formats/bracket.cbor');
const [receipt = bracket] = decodeBracket(bracket).receipts;

const outcomeOf = (files: readonly Uint8Array[], settings: Partial<VerifyRequest> = {}): VerifyOutcome =>
  answerNamed({ files: files.map(unnamed), at: '', ...settings }, taiFromDate(1.8e12));

test('the page refuses a status that was changed after it was signed', (t) => {
  const { genesisFile, signed } = signingCluster();
  t.like(outcomeOf([genesisFile, bytesOf(signed())]), { is: 'status' });
  t.like(outcomeOf([genesisFile, bytesOf(signed().replace('reduced', 'operating'))]), {
    is: 'refused',
    codes: ['STATUS_NOT_SIGNED'],
  });
});

test('the page refuses a genesis whose fingerprint is not the typed one', (t) => {
  t.like(outcomeOf([genesis, receipt], { published: '0'.repeat(64) }), {
    is: 'refused',
    codes: ['OTHER_GENESIS'],
  });
});

test('while a confirmed stamp is demanded, the page answers for no certificate, status or typed moment', (t) => {
  const { genesisFile, signed } = signingCluster();
  const questions = [
    { is: 'certificate', files: [genesis, receipt], at: '' },
    { is: 'status', files: [genesisFile, bytesOf(signed())], at: '' },
    { is: 'moment', files: [genesis, bracket], at: '2026-12-23 00:06:23' },
  ];
  for (const { is, files, at } of questions) {
    t.like(outcomeOf(files, { at }), { is });
    t.like(outcomeOf(files, { at, confirmed: true }), { is: 'lacking', lack: 'tokenForConfirmed' }, is);
  }
});
