/**
 * Tests that a notice arrives, or that the operator is told why not. Three real nodes use a mail server, a proxy and a webhook on loopback,
 * which fail in turn.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { directoryFor } from '../../support/directory-for.js';
import { httpServer, proxyServer } from '../../support/node/runtime/delivery/http-servers.js';
import { privateCa } from '../../support/node/runtime/delivery/private-ca.js';
import { SmtpServer } from '../../support/node/runtime/delivery/smtp-server.js';
import { readMail } from '../../support/node/runtime/read-mail.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';

test('a notice arrives, or the operator is told why it does not', async (t) => {
  const directory = directoryFor(t, 'taa-delivery-');
  const ca = privateCa(directory);
  const mail = await SmtpServer.start();
  t.teardown(() => mail.close());
  const proxy = await proxyServer(t);
  const hook = await httpServer(t, () => [204], ca.issue());
  const expired = await httpServer(t, () => [204], ca.issue({ daysLeft: -1 }));
  const accountFile = join(directory, 'account');
  writeFileSync(accountFile, 'taa\nsecret\n');
  const smtp = { server: `127.0.0.1:${mail.port}`, tls: 'none', accountFile, sender: 'notices@taa.example' };
  const cluster = await LabCluster.start({
    directory: join(directory, 'cluster'),
    policy: LAB_POLICY,
    notices: { smtp, webhook: { ca: ca.file } },
    nodeEnvironment: () => ({ https_proxy: proxy.origin, no_proxy: 'other.example' }),
  });
  t.teardown(() => cluster.close());
  const taactl = commandLine(cluster);
  const order = async (...args: string[]): Promise<void> => {
    const { code, err } = await taactl(...args);
    t.is(code, 0, err);
  };
  const says = (pattern: RegExp, ...args: string[]): Promise<void> =>
    until(String(pattern), async () => pattern.test((await taactl(...args, '-o', 'wide')).out));
  const shows = (pattern: RegExp): Promise<void> => says(pattern, 'subscriber', 'show', 's-1');
  const journals = (): string =>
    cluster.names.map((name) => readFileSync(cluster.logFile(name), 'utf8')).join('');
  const waitingAge = async (): Promise<number> => {
    const metrics = await fetch(`http://127.0.0.1:${cluster.ports.get('osaka')?.metrics}/metrics`);
    return Number(/^taa_node_oldest_waiting_notice_age_seconds (.*)$/m.exec(await metrics.text())?.[1]);
  };

  // The mail account may not send as its sender, which the server says only after the content.
  mail.replies['.'] = () => '554 5.2.252 SendAsDenied';
  const failed = await taactl('notice', 'test');
  t.is(failed.code, 1);
  t.is(failed.out.match(/^\w+: .*554 5\.2\.252 SendAsDenied/gm)?.length, 3, failed.out);
  t.regex(failed.out, /tokyo: the password of the mail account is sent unencrypted/);
  t.regex(journals(), /"MAIL_WITHOUT_TLS"/);

  const webhooks = ['--webhook', `${hook.origin}/taa`, '--webhook', `${expired.origin}/taa`];
  await order('subscriber', 'set', 's-1', '--name', 'Yamada', '--email', 'ops@yamada.example', ...webhooks);
  await order('notice', 'send', 'disclosure', '--from', new Date(Date.now() + 86_400_000).toISOString());
  await shows(/ops@yamada\.example \(notice \d+ waits; .* failed: mail server 554 5\.2\.252\)/);
  await shows(/webhook .*nothing waits.*\nwebhook .*\(notice \d+ waits; .* failed: certificate expired\)/);
  await says(/notices by email wait for subscriber s-1: .*SendAsDenied/, 'status');
  t.regex(
    journals(),
    /"alarm","code":"NOTICES_WAIT","message":"notices by email wait for subscriber s-1: .*SendAsDenied/,
  );
  t.regex(journals(), /\(webhook\) of subscriber s-1: .*certificate has expired/);
  t.notRegex(journals(), /NOTICE_REFUSED|ops@yamada/);
  t.true(proxy.tunnels.includes(`127.0.0.1:${hook.port}`));
  await until('the age of the notice', async () => (await waitingAge()) > 0);

  // A mistaken --again neither silences the contacts nor skips the notice that waits.
  const beyond = await taactl('subscriber', 'set', 's-1', '--again', '99999999');
  t.deepEqual([beyond.code, /there is no notice 99999999/.test(beyond.err)], [2, true]);
  const { notices } = (await taactl('notice', 'list', '-o', 'json')).json() as {
    notices: { notice: string }[];
  };
  await order('subscriber', 'set', 's-1', '--again', String(Number(notices[0]?.notice) + 1));
  await shows(/ops@yamada\.example \(notice \d+ waits; .* failed: mail server/);

  // The account is repaired, and a successful test ends the pause.
  mail.replies = {};
  t.is((await taactl('notice', 'test')).code, 0);
  t.is((await mail.messages(3, 'notices@taa.example')).length, 3);
  await mail.messages(1, 'ops@yamada.example');
  await shows(/ops@yamada\.example \(nothing waits\)/);

  // A notice that is ordered again must not look like a duplicate, such as a change of the leader may send.
  const sent = (await mail.messages(1, 'ops@yamada.example')).length;
  const header = async (count: number, name: string): Promise<string> =>
    readMail((await mail.messages(count, 'ops@yamada.example'))[count - 1]?.raw ?? '').header(name);
  await order(
    'subscriber',
    'set',
    's-1',
    '--email',
    'ops@yamada.example',
    '--again',
    await header(1, 'X-TAA-Notice'),
  );
  t.not(await header(sent + 1, 'Message-ID'), await header(1, 'Message-ID'));
  await until('nothing waits', async () => (await waitingAge()) === 0);

  // A notice bounces. A new address alone does not bring it there; the printed command does.
  mail.replies.RCPT = (to) => (to === 'ops@yamada.example' ? '550 5.1.1 No such user' : undefined);
  await order('notice', 'send', 'recovery', '--until', new Date(Date.now() + 86_400_000).toISOString());
  await shows(/\(refused notice (\d+): 550 5\.1\.1\)[^]*set s-1 --email ADDRESS --again \1\n/);
  t.regex(journals(), /"alarm","code":"NOTICE_REFUSED"/);
  await order('subscriber', 'set', 's-1', '--email', 'desk@yamada.example');
  const { out } = await taactl('subscriber', 'show', 's-1');
  t.regex(out, /^not arrived +notice \d+: refused \(550 5\.1\.1\)$/m);
  t.notRegex(out, /desk@yamada\.example \(nothing waits/);
  const remedy = /^to send again +taactl (.*)$/m.exec(out)?.[1] ?? '';
  await order(...remedy.split(' '));
  await mail.messages(1, 'desk@yamada.example');
  await shows(/desk@yamada\.example \(nothing waits\)\ndevices/);

  await cluster.process('fukuoka').stop();
  const partial = await taactl('notice', 'test');
  t.is(partial.code, 6);
  t.regex(partial.out, /^fukuoka +- +not tested/m);
});
