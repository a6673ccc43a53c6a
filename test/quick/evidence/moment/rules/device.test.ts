/** What a partner whom the evidence does not name means for the answer about one device. */

import test from 'ava';
import type { DeviceFacts } from '#evidence/moment/rules/device.js';
import { deviceRules } from '#evidence/moment/rules/index.js';
import { applyRules } from '#evidence/moment/rules/rule.js';

function decisionFor(parts: DeviceFacts['parts']) {
  const doubts: Partial<DeviceFacts['doubts']> = { standing: [] };
  return applyRules(deviceRules, {
    parts,
    doubts: doubts as DeviceFacts['doubts'],
    isForbiddenSoFar: false,
    mayBeOfUnknownPartner: true,
    neededForNo: null,
    isUnexplained: false,
    missing: [],
    withoutInterlock: false,
  });
}

test('an unknown partner makes a No an assumed one, and makes no No of an open question', (t) => {
  t.deepEqual(decisionFor(['no', 'yes']), { answer: 'no', assumesOwnBracket: true });
  t.deepEqual(decisionFor(['notShown', 'yes']), { answer: 'notShown' });
});
