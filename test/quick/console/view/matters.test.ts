/** Tests the text with which the console describes the period of a restriction or a doubt. */

import test from 'ava';
import { textOf } from '#console/view/html.js';
import { matterFacts, type Matter } from '#console/view/matters.js';

const doubt: Matter = {
  title: { en: 'Doubt', ja: '疑義' },
  number: 7,
  devices: [],
  about: [],
  reason: '',
  since: null,
  until: '2026-12-26T00:00:00Z',
  status: 'open',
};

test('the console says that the beginning of a period is unknown', (t) => {
  t.regex(textOf(matterFacts(doubt, 'ja')), /^開始時期不明～2026/);
  t.regex(textOf(matterFacts(doubt, 'en')), /^From an unknown time to 2026/);
});
