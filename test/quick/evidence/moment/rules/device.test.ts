/** Tests that a No about a token becomes Not shown if the token may come from another device, which the evidence does not name. */

import test from 'ava';
import type { DeviceFacts } from '#evidence/moment/rules/device.js';
import { deviceRules } from '#evidence/moment/rules/index.js';
import { applyRules } from '#evidence/moment/rules/rule.js';

function decisionFor(parts: DeviceFacts['parts']) {
  const doubts: Partial<DeviceFacts['doubts']> = { inForce: [] };
  return applyRules(deviceRules, {
    parts,
    doubts: doubts as DeviceFacts['doubts'],
    isForbiddenSoFar: false,
    isOfOtherDevice: false,
    mayBeOfUnknownDevice: true,
    mayHideLostRecords: false,
    neededForNo: { mayBeForbidden: true },
    isUnexplained: false,
    missing: [],
    withoutInterlock: false,
  });
}

test('an unknown device takes a No back, and raises no suspicion beside an open question', (t) => {
  t.deepEqual(decisionFor(['no', 'yes']), { answer: 'notShown', mayBeForbidden: true });
  t.deepEqual(decisionFor(['notShown', 'yes']), { answer: 'notShown' });
});
