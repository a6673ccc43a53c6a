/** Tests which unit certificate counts for a token, if an expired and a renewed certificate of the token's key are both registered. */

import test from 'ava';
import { unitKey } from '../../../support/evidence/stories/answer-stories.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { Scene } from '../../../support/evidence/stories/token-stories.js';

const EXPIRED = { serial: 7, notAfter: '20261201000000Z' };
const RENEWED = { serial: 8 };

for (const [title, certificate, expected] of [
  [
    'a token that names an expired certificate is not saved by a newer certificate of its key',
    EXPIRED,
    { answer: 'no', signer: { because: 'UNIT_NOT_VALID' } },
  ],
  ['a token that names the renewed certificate is not harmed by the expired one', RENEWED, { answer: 'yes' }],
  [
    'a token that names an unregistered certificate counts under the valid certificate of its key',
    { serial: 9 },
    { answer: 'yes', signer: { renewed: true } },
  ],
] as const)
  test(title, async (t) => {
    const scene = new Scene().signWith(unitKey, { certificate });
    scene.tsa.units([EXPIRED, RENEWED].map((options) => unitCertificate(unitKey, options)));
    t.like((await scene.pass(-60, 60).idle(3).fetch()).joint, expected);
  });
