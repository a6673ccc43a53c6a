/** Tests the Japanese wording of a doubt's period in the verifier's answers. */

import test from 'ava';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import { doubtReasons } from '#evidence/answer/doubt-reasons.js';
import { asClauses } from '#evidence/messages/render.js';
import type { Doubt } from '#evidence/doubts/doubt.js';

const march = (day: number) => taiFromDate(Date.UTC(2026, 2, day));

const theft: Doubt = {
  id: 7,
  cause: 'deviceKey',
  devices: ['d-1'],
  node: null,
  key: null,
  since: null,
  until: march(3),
  reported: march(3),
  amendment: null,
};

const periodOf = (doubt: Doubt): string =>
  asClauses(doubtReasons(doubt, builtinLeapTable), 'auditor').ja.split('対象は ')[1] ?? '';

test('the Japanese period of a stolen key says which of its ends are known', (t) => {
  t.regex(periodOf(theft), /^開始時期不明～終期なし）$/);
  t.regex(periodOf({ ...theft, until: march(2) }), /^開始時期不明～2026.*）$/);
  t.regex(periodOf({ ...theft, since: march(1) }), /^2026.*以降）$/);
  t.regex(periodOf({ ...theft, since: march(1), until: march(2) }), /^2026.*から 2026.*まで）$/);
});
