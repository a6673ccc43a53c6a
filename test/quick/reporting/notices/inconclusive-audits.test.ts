/**
 * Tests that the messages about three inconclusive audits in a row do not claim that the TSA's tokens get no Yes. The lease from the last
 * passed audit may still cover those tokens.
 */

import test from 'ava';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { Language } from '#base/language.js';
import { gapMessages } from '#console/view/devices.js';
import { messageOf } from '#reporting/notices/index.js';
import { valuesOf } from '#reporting/notices/values.js';
import { evidenceGaps } from '#state-machine/audits/conditions.js';

const ABOUT_EVIDENCE = /Yes|no evidence|はい|証拠がな|証拠の不備/i;
const known = {
  en: /inconclusive.*must stop issuing when its lease ends.*no interlock.*owner has to stop it/s,
  ja: /判定不能.*リースが切れると.*インターロックのない TSA は、加入者が停止/s,
};

function noticeText(kind: 'evidenceMissing' | 'evidenceResumed', language: Language, gap?: string): string {
  const facts = new Map([['device', 'd1'], ...(gap === undefined ? [] : [['gap', gap] as const])]);
  const recipient = { language, leapTable: builtinLeapTable, nameOf: () => 'tsa-1' };
  const values = valuesOf(
    { leaf: 9, kind, about: 8, time: 1_795_000_000n * 10n ** 9n, facts },
    null,
    recipient,
  );
  const { subject, text } = messageOf(kind, language, null, values);
  return `${subject}\n${text}`;
}

for (const language of ['en', 'ja'] as const) {
  test(`the notices about inconclusive audits say when the TSA must stop, and nothing about a Yes (${language})`, (t) => {
    const notice = noticeText('evidenceMissing', language, 'inconclusive');
    t.regex(notice, known[language]);
    t.notRegex(notice, ABOUT_EVIDENCE);
    t.notRegex(noticeText('evidenceResumed', language), ABOUT_EVIDENCE);
  });

  test(`status, client list and the console call inconclusive audits no lack of evidence (${language})`, (t) => {
    const shown = evidenceGaps.filter((gap) => !ABOUT_EVIDENCE.test(gapMessages(gap, language).title));
    t.deepEqual(shown, ['inconclusive']);
    t.regex(gapMessages('inconclusive', language).badge, /^(Inconclusive|判定不能)$/);
  });

  test(`the notice about every other gap warns that tokens get no Yes (${language})`, (t) => {
    for (const gap of evidenceGaps.filter((name) => name !== 'inconclusive'))
      t.regex(noticeText('evidenceMissing', language, gap), /not get a Yes|「はい」と判定されません/, gap);
  });
}

test('the notice of a wrong signer is also true of a stolen key, and of a gate that withholds every token', (t) => {
  t.regex(
    noticeText('evidenceMissing', 'en', 'unregisteredSigner'),
    /If its gate withholds.*signs with a key that was reported as stolen, or is not registered/s,
  );
  t.regex(
    noticeText('evidenceMissing', 'ja', 'unregisteredSigner'),
    /ゲートが発行を差し止めている場合.*盗難が報告された鍵、または未登録の鍵/s,
  );
});
