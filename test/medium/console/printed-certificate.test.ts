/** Tests that the console provides each time-audit certificate as a PDF, to staff and to the subscriber that owns the TSA. */

import test, { type ExecutionContext } from 'ava';
import * as tsas from '#console/view/tsas/api.js';
import { auditTable } from '#console/view/tsas/device.js';
import { certificatePdf } from '#console/view/tsas/evidence-api.js';
import { textOf } from '#console/view/html.js';
import { DAY } from '#console/view/window.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { consoleOf, nodeOf, refusalOf } from '../../support/console/world.js';
import { AuditedDevice } from '../../support/evidence/audited-device.js';
import { thefts } from '../../support/evidence/stories/answer-stories.js';
import { pagesOf, testWithPoppler } from '../../support/reporting/printed-certificates.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { MS, S } from '../../support/state-machine/cluster.js';
import { taiNs } from '#base/time/types.js';

/** Audits 1 and 3 pass, and audit 2 fails. */
function auditedWorld(): TwoSubscribers {
  const world = new TwoSubscribers();
  for (const offset of [0n, 700n * MS, 0n]) {
    world.audit(offset);
    world.wait(60n * S);
  }
  return world;
}

/** A node that no longer has the audits in its state, so that their receipts come from the log. */
async function serve(t: ExecutionContext, world: TwoSubscribers): ReturnType<typeof nodeOf> {
  const servers = await nodeOf(t, world);
  servers.node.backend.log.receipt = () => Promise.reject(new RpcError('NOT_FOUND'));
  return servers;
}

const textIn = ({ base64 }: { readonly base64: string }): string =>
  pagesOf(Buffer.from(base64, 'base64')).join('\n');

for (const role of ['auditor', 'subscriber'] as const)
  testWithPoppler(
    `${role}: the console prints a certificate with the registered names and the current doubts`,
    async (t) => {
      const world = auditedWorld();
      const doubts = await world.doubtsFile();
      const servers = await serve(t, world);
      const { backend } = servers.node;
      const status = backend.admin.status();
      const details = encodeDetails({ name: '株式会社見本スタンプ', language: 'ja', contacts: [] });
      backend.doubts.file = () => Promise.resolve(doubts);
      backend.admin.status = () => ({ ...status, reportIssuer: '例示時刻配信株式会社' });
      backend.log.body = () => Promise.resolve({ salt: new Uint8Array(16), bytes: details });
      const { ask } = await consoleOf(t, world, servers, role);
      const asked = { device: world.device, sequence: 3, language: 'ja' };

      const file = await ask(certificatePdf, asked);
      t.is(file.name, 'certificate-tsa1-3.pdf');
      t.regex(
        textIn(file),
        /合格しました[^]*例示時刻配信株式会社※[^]*株式会社見本スタンプ※[^]*tsa1※[^]*時刻監査番号 3/,
      );
      t.regex(textIn(file), /未証明：TAA の登録情報による名称/);

      backend.log.body = () => Promise.reject(new RpcError('NOT_FOUND'));
      t.regex(
        textIn(await ask(certificatePdf, asked)),
        /^加入者 s-1$/m,
        'an erased name leaves the identifier',
      );
    },
  );

testWithPoppler('a doubt that only the log shows is on the printed certificate', async (t) => {
  const world = new TwoSubscribers();
  const since = taiNs(world.cluster.now - S);
  world.audit();
  world.wait(60n * S);
  thefts.deviceKey(world, since);
  const { ask } = await consoleOf(t, world, await serve(t, world), 'auditor');
  const file = await ask(certificatePdf, { device: world.device, sequence: 1, language: 'en' });
  t.regex(textIn(file), /^In doubt: [^]*reported stolen[^]*read from the\slog/m);
});

test.serial(
  'the console offers and prints only certificates that exist, are the person’s own, and verify',
  async (t) => {
    const world = auditedWorld();
    const { device, rivalDevice } = world;
    const servers = await serve(t, world);
    const { ask } = await consoleOf(t, world, servers, 'subscriber');
    const { audits } = await ask(tsas.deviceHistory, { device, span: DAY, end: 0, failed: false });
    const table = auditTable(audits, device, 'en', false, (_device, sequence) => `[PDF ${sequence}]`);
    t.deepEqual(
      textOf(table)
        .match(/\[PDF \d\]/g)
        ?.slice(),
      ['[PDF 3]', '[PDF 1]'],
    );

    const asked = { device, sequence: 1, language: 'en' };
    t.is(await refusalOf(ask(certificatePdf, { ...asked, sequence: 2 })), 'failed NOT_FOUND');
    t.is(await refusalOf(ask(certificatePdf, { ...asked, device: rivalDevice })), 'failed NOT_FOUND');
    t.regex(await refusalOf(ask(certificatePdf, { ...asked, language: 'fr' })), /MALFORMED_MESSAGE/);
    const distrusting = await consoleOf(t, world, servers, 'auditor', new AuditedDevice().genesisFile);
    t.is(await refusalOf(distrusting.ask(certificatePdf, asked)), 'failed PROOF_INVALID');
  },
);
