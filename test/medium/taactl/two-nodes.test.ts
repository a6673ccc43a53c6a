/** Tests `taactl` with two endpoints, when the first node lacks information that the second node has. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import { genesisFixture, signGenesis } from '../../support/evidence/genesis-fixture.js';
import { twoNodes } from '../../support/taactl/two-nodes.js';

test('a log is verified from another node while the first is still fetching old records', async (t) => {
  const { first, ask, file } = await twoNodes(t);
  const status = { ...first.backend.admin.status(), impairments: ['CATCHING_UP'] };
  first.backend.admin.status = () => status;
  const { genesis, admin } = genesisFixture();
  const trusted = file('genesis', signGenesis(genesis, admin));
  const verified = await ask('audit', 'verify', '--genesis', trusted, '-o', 'json');
  t.like(verified.json(), { downloadedFrom: 'n2' });
  t.deepEqual(verified.json()['comparedWith'], [], 'a fake node has no valid checkpoint to compare');
});

test('a first node that is cut off does not hide what the others have on record', async (t) => {
  const { first, second, ask } = await twoNodes(t);
  second.append(Uint8Array.of(4));
  first.freshness = () => Promise.resolve({ logSize: 3, ageSeconds: 60, isWorthRetrying: false });
  // A node finds the place of a time by reading records, and the leaves of a fake one are none.
  second.backend.log.entries = () => Promise.resolve([encode({ v: 1 })]);
  const { admin } = first.backend;
  const policy = { ...admin.policy(), version: 2 };
  admin.policy = () => policy;
  admin.clients = () => [];
  const someone = {
    name: 'yamada',
    role: 'admin',
    spki: Uint8Array.of(1),
    suspended: true,
    formerKeys: [],
  } as const;
  second.backend.admin.people = () => [someone];
  first.backend.log.entries = () => Promise.reject(new Error('it was asked'));
  for (const [command, says] of [
    [['policy', 'show'], /^version +3$/m],
    [['person', 'list'], /^yamada +admin +yes/m],
    [['client', 'list'], /\bd-1 /],
    [['client', 'show', 'd-1'], /^device +d-1$/m],
    [['clock', 'history'], /^LEAF/],
  ] as const) {
    const ran = await ask(...command);
    t.is(ran.code, 0, ran.err);
    t.regex(ran.out, says);
  }
});
