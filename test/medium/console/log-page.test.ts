/** Tests the Log page on a real log: the sentences that describe a record, and the browser bundle that verifies the record's inclusion proof. */

import test from 'ava';
import { recordCatalogue } from '#state-machine/records.js';
import { toBase64 } from '#base/base64.js';
import { encode } from '#base/cbor.js';
import { recordOf, recordText } from '#console/record-text.js';
import { textOf } from '#console/view/html.js';
import type { Language } from '#console/view/language.js';
import type { LogRecord, Proof } from '#console/view/log/api.js';
import { describeProvenance, describeRecord } from '#console/view/log/sentences.js';
import { inJapanese } from '#console/view/log/types.js';
import { verifyRecord } from '../../../src/console/view/log/verifier.js';
import { AuditedDevice } from '../../support/evidence/audited-device.js';

const tsa = new AuditedDevice();
tsa.audit();
tsa.audit(700_000_000n);
tsa.order({ command: 'stopClient', device: tsa.device, reason: '<b>"open" & dark' });
const records = tsa.cluster.leaves.map((bytes, leaf) => recordOf(leaf, bytes));
const names = { types: [], nodes: [], people: [], devices: [{ id: tsa.device, name: 'tsa-1' }] };

const said = (record: LogRecord | undefined, language: Language): string =>
  record === undefined ? '' : textOf(describeRecord(record, names, language));
const last = (type: string) => records.findLast((record) => record.type === type);

test('a record is shown in sentences, with the name of its device', (t) => {
  t.regex(
    said(last('measurement'), 'en'),
    /found the clock of tsa-1 \+700\sms ±[\d.]+\s[mµ]s from the reference\. Audit 2 failed$/,
  );
  t.regex(said(last('measurement'), 'ja'), /tsa-1 の時計.*監査 2 不合格$/);
  t.regex(
    said(last('stopOrder'), 'en'),
    /^tsa-1 was ordered to stop issuing\. .* signed it\. The order: stopClient\. The reason: <b>"open" & dark\.$/,
  );
  t.is(last('stopOrder')?.fields['statement.command'], 'stopClient');
  const certificate = last('certificate');
  t.regex(
    certificate === undefined ? '' : textOf(describeProvenance(certificate, 10, 'en')),
    /It refers to Record \d+\. It is kept for at least 10 years\.$/,
  );
});

test('the comparison of a clock that serves no time is not told as an agreement with its reference', (t) => {
  const fields = {
    type: 'clockComparison',
    node: 'n1',
    source: 'nict',
    offset: -102_000,
    uncertainty: 50_000,
  };
  const inState = (state: string, language: Language): string =>
    said(recordOf(9, encode({ ...fields, state })), language);
  for (const state of ['synchronised', 'holdover'])
    t.regex(inState(state, 'en'), /^The clock of n1 differed from nict/);
  for (const state of ['unsynchronised', 'acquiring', 'disrupted', 'outOfTolerance']) {
    t.regex(inState(state, 'en'), /^n1 was serving no time\..* does not show that the reference was right/);
    t.regex(inState(state, 'ja'), /^n1 は時刻を配信していませんでした/);
  }
});

test('every type of record has its sentence in both languages', (t) => {
  for (const { type } of recordCatalogue) {
    const record = recordOf(9, encode({ type }));
    t.notRegex(said(record, 'en'), /does not know/, type);
    t.notRegex(
      said(record, 'en'),
      /device/i,
      `give ${type} a sentence in src/console/view/log/tsa-sentences.ts`,
    );
    t.regex(inJapanese[type]?.[1] ?? '', /。$/, type);
  }
});

test('a record about a doubt names it, and the release of a hold its devices', (t) => {
  const withdrawn = recordOf(9, encode({ type: 'doubtWithdrawn', doubt: 7, signer: 'ada', reason: 'typo' }));
  t.regex(said(withdrawn, 'en'), /It is doubt 7\./);
  t.regex(said(withdrawn, 'ja'), /撤回.*疑義 7/);
  t.regex(
    said(recordOf(9, encode({ type: 'holdRelease', devices: [tsa.device, 'd-2'] })), 'en'),
    /ended the hold on tsa-1, d-2\./,
  );
});

test('a record says which of its type’s cases it is, and shows no bare value', (t) => {
  const { device } = tsa;
  for (const [fields, en, ja] of [
    [
      { type: 'coverageChoice', device, choice: 'private' },
      'Public evidence was switched off. TSA: tsa-1.',
      /公開しない/,
    ],
    [
      { type: 'credential', device, change: 'restored' },
      'A key of a TSA was restored. TSA: tsa-1.',
      /解除されました/,
    ],
    [{ type: 'orderVote', vote: 'rejected' }, 'A waiting order was rejected.', /却下されました/],
    [
      { type: 'leapCheck', node: 'tokyo', phase: 'dailyCheck', change: 0 },
      'A node made its daily check for a leap second. The record states no leap second. Node: tokyo.',
      /日次点検/,
    ],
  ] as const) {
    const record = recordOf(9, encode(fields));
    t.is(said(record, 'en'), en);
    t.regex(said(record, 'ja'), ja);
    t.notRegex(said(record, 'ja'), /詳細/);
  }
});

test('a session is described with the names of its TSA and its node', (t) => {
  const opened = recordOf(9, encode({ type: 'sessionOpened', device: tsa.device, node: 'tokyo' }));
  t.is(said(opened, 'en'), 'tsa-1 opened a session with tokyo.');
});

test('a record about a silent clock names both the node that asked and the silent one', (t) => {
  const bytes = encode({
    type: 'clockAnomaly',
    code: 'peerSilent',
    node: 'osaka',
    source: 'fukuoka',
    detail: 'no answer',
  });
  t.is(recordText(9, bytes, []), 'osaka gets no answer from the clock of fukuoka.');
  t.is(said(recordOf(9, bytes), 'ja'), 'osaka からの問い合わせに、fukuoka の時計が応答しません。');
});

test('a record of a later program, or bytes that are no record, still get a sentence', (t) => {
  for (const bytes of [encode({ type: 'newThing', signer: 'ada' }), Uint8Array.of(1)]) {
    t.regex(said(recordOf(9, bytes), 'en'), /^A record of a type that this program does not know/);
    t.regex(said(recordOf(9, bytes), 'ja'), /^このプログラムの知らない種類/);
  }
});

test('the bundled verifier accepts a record at its place under its genesis, and nothing else', async (t) => {
  const log = tsa.log();
  const { note, size } = await log.checkpoint(0);
  const { leaf, path } = await log.inclusionProof(3, size);
  const bytes = toBase64(leaf);
  const proof: Proof = {
    genesis: toBase64(tsa.genesisFile),
    isOwnGenesis: true,
    checkpoint: toBase64(note),
    members: '',
    path: path.map(toBase64),
  };
  t.like(verifyRecord(3, bytes, proof), { ok: true, size });
  const unsigned = note.subarray(0, Buffer.from(note).indexOf('\n\n') + 2);
  const wrong = [
    verifyRecord(2, bytes, proof),
    verifyRecord(3, toBase64(leaf.subarray(1)), proof),
    verifyRecord(3, bytes, { ...proof, path: proof.path.slice(1) }),
    verifyRecord(3, bytes, { ...proof, checkpoint: toBase64(unsigned) }),
    verifyRecord(3, bytes, { ...proof, genesis: '' }),
  ];
  t.deepEqual(
    wrong.filter(({ ok }) => ok),
    [],
  );
});
