/** Tests that each notice reaches the TSA's program exactly once, even if a node sends the notice again. */

import { writeFileSync } from 'node:fs';
import test from 'ava';
import { NoticeInbox, type Notice } from '#sdk/store/notice-inbox.js';
import { isNoticeSigned } from '#evidence/device-statements.js';
import type { NoticeMessage, SessionRequest } from '#platform/wire/messages.js';
import { equalBytes } from '#base/bytes.js';
import { keyOf, sign } from '../../support/state-machine/cluster.js';
import { directoryFor } from '../../support/directory-for.js';

const cluster = 'taa.example';
const verifier = {
  verify: (_algorithm: string, key: Uint8Array, message: Uint8Array, signature: Uint8Array) =>
    equalBytes(signature, sign(key, message)),
};

const message = (notice: number): NoticeMessage => ({
  notice,
  topic: 'deviceStopped',
  subject: `notice ${notice}`,
  text: '',
  values: {},
});

test('a notice that comes again, also after a restart, is only acknowledged again', async (t) => {
  const store = directoryFor(t);
  const told: number[] = [];
  const sent: SessionRequest[] = [];
  const open = (): NoticeInbox =>
    new NoticeInbox({
      store,
      cluster,
      sign: (statement) => sign(keyOf('tsa1'), statement),
      deliver: ({ number }: Notice) => told.push(number),
    });
  const box = open();
  await Promise.all([5, 9, 5].map((notice) => box.received(message(notice), (answer) => sent.push(answer))));
  const again = open();
  for (const notice of [9, 12]) await again.received(message(notice), (answer) => sent.push(answer));
  t.deepEqual(told, [5, 9, 12]);
  const acknowledged = sent.map((answer) => {
    if (answer.kind !== 'noticeAcknowledgement') throw new Error(answer.kind);
    t.true(isNoticeSigned(cluster, answer, [keyOf('tsa1')], verifier));
    return answer.notice;
  });
  t.deepEqual(acknowledged, [5, 9, 5, 9, 12]);
  writeFileSync(again.file, 'damaged');
  await open().received(message(12), () => undefined);
  t.deepEqual(told, [5, 9, 12, 12], 'rather twice than never');
});
