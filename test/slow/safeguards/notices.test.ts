/** Tests that the operator is warned when mail or webhooks stop reaching people, with real transports and servers on loopback. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { rootSection } from '#platform/program/config-section.js';
import { readNotices, type SmtpConfig } from '#node/runtime/config/notices.js';
import { MailAccountCheck } from '#node/runtime/delivery/account-check.js';
import { Dispatcher } from '#node/runtime/delivery/dispatcher.js';
import { SmtpTransport } from '#node/runtime/delivery/smtp.js';
import type { Transport } from '#node/runtime/delivery/transport.js';
import { WebhookTransport } from '#node/runtime/delivery/webhook.js';
import { freePorts } from '#lab/ports.js';
import { HOUR_MS, taiNs } from '#base/time/types.js';
import { directoryFor } from '../../support/directory-for.js';
import { httpServer } from '../../support/node/runtime/delivery/http-servers.js';
import { rootsOf, withSecrets } from '../../support/node/runtime/delivery/secrets.js';
import { SmtpServer } from '../../support/node/runtime/delivery/smtp-server.js';
import { faultsInto } from '../../support/node/core/contained-faults.js';
import { checkSafeguard, type Safeguard, type WatchingNode } from '../../support/safeguards.js';

/** A server that works, and what makes it fail and work again. */
interface Server {
  readonly fail: () => unknown;
  readonly repair: () => unknown;
}

async function mailServer(t: ExecutionContext, failure: 'is away' | 'has another password') {
  const [port = 0] = await freePorts(1);
  const accountFile = join(directoryFor(t), 'account');
  let server = await SmtpServer.start({ port });
  let password = 'old';
  t.teardown(() => server.close());
  server.replies.AUTH = (given) => (given.endsWith(password) ? undefined : '535 5.7.8 wrong password');
  const saveAccount = (): void => writeFileSync(accountFile, `taa\n${password}\n`);
  saveAccount();
  const yaml = `smtp: { server: "127.0.0.1:${port}", tls: none, sender: taa@taa.example, accountFile: ${accountFile} }`;
  const ways: Readonly<Record<typeof failure, Server>> = {
    'is away': {
      fail: () => server.close(),
      repair: async () => (server = await SmtpServer.start({ port })),
    },
    'has another password': { fail: () => (password = 'new'), repair: saveAccount },
  };
  const smtp = withSecrets(readNotices(rootSection('/etc/taad.yaml', yaml)).smtp as SmtpConfig);
  return { ...ways[failure], smtp, received: () => server.received };
}

/** A leader that has one notice for one contact from the failure on. Each step takes a little more than an hour. */
function withNotice(
  { logger, clock }: WatchingNode,
  contact: { readonly way: 'email' | 'webhook'; readonly address: string },
  transport: Transport,
  server: Server,
  outcomes: string[],
): Safeguard {
  let waiting = [] as number[];
  let sending = Promise.resolve<unknown>(null);
  const watched: Transport = {
    send: (envelope) => (sending = transport.send(envelope)),
    close: () => transport.close(),
  };
  const dispatcher = new Dispatcher(
    {
      isLeader: () => true,
      faults: faultsInto(outcomes),
      close: () => undefined,
      subscribers: () => new Map([['s-1', waiting]]),
      newest: () => waiting[0],
      numberOf: (leaf) => leaf,
      mailbox: () => ({
        details: Uint8Array.of(1),
        contacts: [waiting.map((leaf) => ({ leaf, subscribers: null, until: taiNs(0n) }))],
        devices: [],
      }),
      details: () => Promise.resolve({ name: 'Example', language: 'en', contacts: [contact] }),
      write: (notice) =>
        Promise.resolve({
          notice,
          topic: 'deviceStopped',
          subject: 'stop',
          text: 'stop',
          values: {},
          recordedTime: 'exact',
        }),
      files: () => Promise.resolve([]),
      record: (results) => Promise.resolve(outcomes.push(...results.map(({ outcome }) => outcome)) > 0),
    },
    { email: watched, webhook: watched },
    logger,
    () => clock.ms,
  );
  // The test polls.
  dispatcher.close();
  const passHours = async (hours: number): Promise<void> => {
    for (let step = 0; step < 6 * hours + 2; step++) {
      clock.ms += HOUR_MS / 6;
      dispatcher.poll();
      await delay(0)
        .then(() => sending)
        .then(() => delay(0));
    }
    transport.close();
  };
  return {
    fail: async () => {
      await server.fail();
      waiting = [7];
      await passHours(1);
    },
    repair: async () => {
      await server.repair();
      await passHours(outcomes.includes('refused') ? 24 : 1);
    },
    computed: () => ({ warnings: { notice: dispatcher.warnings } }),
  };
}

for (const [failure, cause] of [
  ['is away', 'ECONNREFUSED'],
  ['has another password', '535 5.7.8'],
] as const) {
  test(`a mail server that ${failure} is reported by the daily login, before any notice waits`, async (t) => {
    const { smtp, fail, repair, received } = await mailServer(t, failure);
    await checkSafeguard(t, new RegExp(`MAIL_ACCOUNT_FAILS: .*${cause}`), async ({ logger }) => {
      const account = new MailAccountCheck(smtp, logger);
      account.close();
      t.true(await account.check());
      return {
        fail: async () => {
          await fail();
          for (let tries = failure === 'is away' ? 2 : 1; tries > 0; tries--) await account.check();
        },
        repair: async () => {
          await repair();
          await account.check();
        },
      };
    });
    t.deepEqual(received(), []);
  });

  test(`a notice that waits because the mail server ${failure} is reported, and arrives after the repair`, async (t) => {
    const server = await mailServer(t, failure);
    const outcomes = [] as string[];
    const contact = { way: 'email', address: 'ops@tsa.example' } as const;
    await checkSafeguard(t, new RegExp(`notices by email wait: .*${cause}`), (node) =>
      withNotice(node, contact, new SmtpTransport(server.smtp, 'taa.example'), server, outcomes),
    );
    t.deepEqual([outcomes, server.received().length], [['deferred', 'delivered'], 1]);
  });
}

test('a mail server that is away for one login raises nothing', async (t) => {
  const { smtp, fail, repair } = await mailServer(t, 'is away');
  const told = [] as string[];
  const account = new MailAccountCheck(smtp, { notify: ({ code }) => told.push(code) });
  account.close();
  const passed: boolean[] = [];
  for (const step of [fail, repair, fail]) {
    await step();
    passed.push(await account.check());
  }
  t.deepEqual([passed, told], [[false, true, false], []]);
});

for (const [failure, status, finding, ...expected] of [
  ['is away behind its proxy', 503, /notice 7 waits .* HTTP 503/, 'deferred', 'delivered'],
  ['wants other credentials', 401, /notice 7 waits .* HTTP 401/, 'deferred', 'delivered'],
  ['was removed', 410, /NOTICE_REFUSED: notice 7 .* --again 7/, 'refused'],
] as const)
  test(`a webhook that ${failure} is reported while the notice can still be sent`, async (t) => {
    const answer = { status: 200 };
    const outcomes = [] as string[];
    const { origin } = await httpServer(t, () => [answer.status]);
    const server = { fail: () => (answer.status = status), repair: () => (answer.status = 200) };
    const transport = new WebhookTransport({
      cluster: 'taa.example',
      node: 'n1',
      roots: rootsOf(null),
      variables: {},
      sign: () => Promise.resolve(new Uint8Array(64)),
      now: () => '2031-03-21T00:00:00Z',
    });
    await checkSafeguard(t, finding, (node) =>
      withNotice(node, { way: 'webhook', address: origin }, transport, server, outcomes),
    );
    t.deepEqual(outcomes, expected);
  });
