/** Tests that the first command in the remedy of a finding does no harm, because a tired operator pastes that command first. */

import test from 'ava';
import { deviceAdvice, gapAdvice } from '#console/view/devices.js';
import { flat, textOf, type Child } from '#console/view/html.js';
import { toldStates } from '#operations/cluster-client/device-troubles.js';
import { absenceTexts } from '#reporting/diagnosis/absences.js';
import { catalogue } from '#reporting/diagnosis/catalogue.js';
import { evidenceGaps } from '#state-machine/audits/conditions.js';
import { faultsIn, type Language } from '../../../support/reporting/remedy-rule.js';

/** With its commands between backticks, as in the catalogue. */
const marked = (advice: Child): string =>
  flat(advice)
    .map((part) => (typeof part !== 'string' && part.name === 'code' ? `\`${textOf(part)}\`` : textOf(part)))
    .join('');

function remediesIn(language: Language): ReadonlyMap<string, string> {
  const staff = { isOfSubscriber: false, name: 'tsa-1' };
  return new Map([
    ...Object.entries(catalogue).map(([name, texts]) => [name, texts[language]] as const),
    ...Object.entries(absenceTexts('tokyo')).map(
      ([name, { remedy }]) => [`node ${name}`, remedy[language]] as const,
    ),
    ...toldStates.map((state) => [`TSA ${state}`, marked(deviceAdvice(state, [], language, staff))] as const),
    ...evidenceGaps.map((gap) => [`gap ${gap}`, marked(gapAdvice(gap, language, staff))] as const),
  ]);
}

for (const language of ['en', 'ja'] as const) {
  test(`the first command of each remedy only reads, and any other kind follows its condition (${language})`, (t) => {
    const remedies = [...remediesIn(language)];
    t.deepEqual(
      remedies.flatMap(([name, remedy]) => faultsIn(remedy, language).map((fault) => `${name}: ${fault}`)),
      [],
    );
    t.regex(
      new Map(remedies).get('TSA stopped') ?? '',
      /`taactl client release tsa-1 /,
      'commands are found',
    );
  });

  test(`retirement is offered only for a TSA that its owner has shut down (${language})`, (t) => {
    t.deepEqual(
      [...remediesIn(language)].flatMap(([name, remedy]) => (remedy.includes('client retire') ? name : [])),
      ['TSA_SHUT_DOWN'],
    );
  });
}

test('a remedy is refused whose change comes first, or lacks a condition in its own sentence', (t) => {
  for (const [remedy, language, count] of [
    ['If it is gone, run `taactl client retire a`.', 'en', 1],
    ['If so, read `taactl client list`. Run `sudo systemctl stop taad`.', 'en', 1],
    ['Read `taactl client list`. Run `taactl doctor --dismiss X` if you like.', 'en', 1],
    ['その場合は `taactl status` を見ます。`taactl doubt enter` を実行します。', 'ja', 1],
    ['Read `df`. If it is gone, run `taactl client retire a`.', 'en', 0],
  ] as const)
    t.is(faultsIn(remedy, language).length, count, remedy);
});
