/** Tests the notices that a node sends to a client through its session, and their acknowledgement. */

import test from 'ava';
import { SessionNotices } from '#node/core/sessions/session-notices.js';
import type { NoticesNode } from '#node/core/sessions/session-notices.js';
import { taiNs } from '#base/time/types.js';
import type { SignedNotice } from '#evidence/device-statements.js';
import { encode } from '#base/cbor.js';
import type { SessionResponse } from '#platform/wire/messages.js';

/** A node with these notices; acknowledgements take effect when `commit` is called. */
function stage(leaves: number[], unfetched = new Set<number>()) {
  const sent: number[] = [];
  const proposed: SignedNotice[] = [];
  const waiting: (() => void)[] = [];
  const later: (() => void)[] = [];
  let acknowledged = 0;
  const node = {
    env: {
      random: () => Uint8Array.of(7),
      timers: { after: (_pause: unknown, task: () => void) => (later.push(task), () => undefined) },
      verifier: { verify: () => true },
    },
    cluster: 'c',
    stateMachine: {
      device: () => ({ subscriber: 's-1' }),
      noticeNumber: (leaf: number) => leaf,
      mailbox: () => ({
        details: null,
        contacts: [],
        devices: leaves
          .filter((leaf) => leaf >= acknowledged)
          .map((leaf) => ({ leaf, subscribers: null, until: taiNs(0n) })),
      }),
    },
    noticeRenderer: {
      details: (_hash: unknown, done: (to: null) => void) => done(null),
      write: (notice: number, _to: unknown, done: (letter: unknown) => void) =>
        done(unfetched.has(notice) ? null : { notice }),
      isFetching: unfetched.size > 0,
    },
    nodeCommands: {
      noticeAcknowledged: (_device: string, said: SignedNotice, done: () => void) => {
        proposed.push(said);
        waiting.push(() => {
          acknowledged = said.notice + 1;
          done();
        });
      },
    },
  } as unknown as NoticesNode;
  const session = new SessionNotices(node, 'd-1', new Uint8Array(1), (message: SessionResponse) => {
    if (message.kind === 'notice') sent.push(message.notice);
  });
  const acknowledge = (notice: number): void =>
    session.acknowledged({
      notice,
      statement: encode({ v: 1, cluster: 'c', notice }),
      signature: new Uint8Array(1),
    });
  const commit = (): void => waiting.shift()?.();
  return { session, sent, proposed, later, acknowledge, commit };
}

test('each notice is sent once in a session, and one acknowledgement at a time stands for all before it', (t) => {
  const leaves = [3, 5, 8];
  const { session, sent, proposed, acknowledge, commit } = stage(leaves);
  session.sendNext();
  session.sendNext();
  t.deepEqual(sent, [3, 5, 8]);
  for (const notice of [3, 5, 8, 77]) acknowledge(notice);
  t.deepEqual(
    proposed.map(({ notice }) => notice),
    [3],
  );
  commit();
  t.deepEqual(
    proposed.map(({ notice }) => notice),
    [3, 8],
  );
  leaves.push(9);
  commit();
  t.deepEqual(sent, [3, 5, 8, 9]);
});

test('a notice to everybody is not sent to thousands of clients at the same moment', (t) => {
  const leaves: number[] = [];
  const { session, sent, later } = stage(leaves);
  leaves.push(4);
  session.noticed(null);
  session.noticed(null);
  t.deepEqual([sent, later.length], [[], 1]);
  later[0]?.();
  t.deepEqual(sent, [4]);
  leaves.push(6);
  session.noticed(['s-2']);
  t.deepEqual(sent, [4]);
  session.noticed(['s-1', 's-2']);
  t.deepEqual(sent, [4, 6]);
});

test('a notice whose record is still being fetched holds back the later ones, and is sent when it has arrived', (t) => {
  const unfetched = new Set([5]);
  const { session, sent, later } = stage([3, 5, 8], unfetched);
  session.sendNext();
  t.deepEqual(sent, [3]);
  unfetched.clear();
  later.shift()?.();
  t.deepEqual(sent, [3, 5, 8]);
});
