/** Tests that the console lists notices in the right language, from the page's request to the node that renders the notice. */

import test, { type ExecutionContext } from 'ava';
import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { listNotices } from '#console/view/reports/api.js';
import type { NodeCore } from '#node/core/node.js';
import { NoticeRenderer } from '#node/core/sessions/notice-renderer.js';
import { createNoticeBackend } from '#node/runtime/backends/notices.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { consoleOf, nodeOf, refusalOf } from '../../support/console/world.js';
import { faultsInto } from '../../support/node/core/contained-faults.js';
import { leafRangesOf } from '../../support/node/core/leaf-ranges.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';

const KANA = /[\p{Script=Hiragana}\p{Script=Katakana}]/u;

/** Both subscribers have a stopped TSA. `s-1` reads Japanese. `rival` has given no language, and so reads English. */
async function consoleWithNotices(t: ExecutionContext) {
  const world = new TwoSubscribers();
  const body = encodeDetails({ name: '加入者株式会社', language: 'ja', contacts: [] });
  const bodySalt = new Uint8Array(16);
  const details = sha256(concat([bodySalt, body]));
  world.order(
    { command: 'setSubscriber', subscriber: 's-1', replaces: null, details, again: null },
    { body, bodySalt },
  );
  for (const device of [world.device, world.rivalDevice])
    world.order({ command: 'stopClient', device, reason: 'inspection' });

  const { stateMachine, steps, leaves } = world.cluster;
  const bodies = new Map(steps.flatMap((step) => step.bodies).map((one) => [hexOf(one.hash), one]));
  const noticeRenderer = new NoticeRenderer({
    cluster: 'taa.example',
    faults: faultsInto([]),
    stateMachine,
    ledger: () => leafRangesOf(leaves),
    body: (hash, done) => done(bodies.get(hexOf(hash)) ?? null),
    document: (_hash, done) => done(null),
    leaderHasTime: () => true,
    catchUp: () => ({ hasBodies: true, ledgerComplete: true }),
    leapTable: () => builtinLeapTable,
    contact: undefined,
  });
  const node = await nodeOf(t, world);
  Object.assign(node.node.backend.admin, createNoticeBackend({ stateMachine, noticeRenderer } as NodeCore));
  const { ask } = await consoleOf(t, world, node, 'admin');
  return (subscriber: string, language: string) => ask(listNotices, { subscriber, language });
}

test("the list of all notices is in the console's language, and a subscriber's list in the subscriber's", async (t) => {
  const list = await consoleWithNotices(t);
  const cases = [
    { subscriber: '', language: 'ja', expected: ['ja', 'ja'] },
    { subscriber: '', language: 'en', expected: ['en', 'en'] },
    { subscriber: '', language: '', expected: ['en', 'en'] },
    { subscriber: 's-1', language: 'en', expected: ['ja'] },
    { subscriber: 'rival', language: 'ja', expected: ['en'] },
  ];
  for (const { subscriber, language, expected } of cases) {
    const { notices } = await list(subscriber, language);
    const shown = notices.map(({ text }) => (KANA.test(text) ? 'ja' : 'en'));
    t.deepEqual(shown, expected, `subscriber "${subscriber}", language "${language}"`);
  }
  const [toNobody] = (await list('', 'ja')).notices;
  t.notRegex(toNobody?.text ?? '', /undefined|加入者株式会社|^\s*(御中|様)/m);
  t.is(await refusalOf(list('', 'fr')), 'failed MALFORMED_MESSAGE');
});
