import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join, posix } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { decodeOrderStatement } from '#state-machine/orders/index.js';
import { DRILL_REASON } from '#state-machine/register/stop-drill.js';
import { hexOf } from '#base/bytes.js';
import { readAssets } from '#console/assets.js';
import { openInBrowser } from '#console/opener.js';
import { startConsole, type ConsoleOptions } from '#console/server.js';
import { session, TOKEN_HEADER } from '#console/view/api.js';
import { overview } from '#console/view/overview/api.js';
import { release, stop } from '#console/view/tsas/api.js';
import type { Role } from '#evidence/identity.js';
import { directoryFor } from '../../support/directory-for.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { consoleOf, nodeOf, refusalOf, send } from '../../support/console/world.js';
import { consolePages } from '#console/pages.js';

const world = new TwoSubscribers();
const order = { device: world.device, reason: 'drifts' };

async function opened(t: ExecutionContext, role: Role = 'admin') {
  const started = await nodeOf(t, world);
  const submitted: Uint8Array[] = [];
  started.node.submit = ({ statement }) => {
    submitted.push(statement);
    return Promise.resolve({ leaf: 7, raftIndex: 9, waiting: null });
  };
  return { ...(await consoleOf(t, world, started, role)), started, submitted };
}

const numberIn = (question: string): string => /type (\d{4}) and Enter/.exec(question)?.[1] ?? '';

test('the console serves every module that its pages import', (t) => {
  const assets = readAssets();
  const imported = [...assets].flatMap(([path, { bytes }]) =>
    [
      ...Buffer.from(bytes)
        .toString()
        .matchAll(/^(?:import|export) [^;]* from '(\.[^']+)';$/gm),
    ].map(([, name = '']) => posix.join(path, '..', name)),
  );
  t.true(imported.includes('/base/safe-text.js'));
  t.deepEqual(
    imported.filter((path) => !assets.has(path)),
    [],
  );
});

test.serial('the console answers only its own pages, and only with the token', async (t) => {
  const { port, headers } = await opened(t);
  const { origin, [TOKEN_HEADER]: token } = headers;
  const statusWith = async (given: Record<string, string>, method = 'POST') =>
    (await send(port, '/api/session', { method, headers: given, ...(method === 'POST' && { body: '{}' }) }))
      .status;
  t.is(await statusWith(headers), 200);
  for (const given of [
    { origin },
    { origin, [TOKEN_HEADER]: '' },
    { origin, [TOKEN_HEADER]: token.slice(1) },
    { origin, cookie: `token=${token}` },
    { [TOKEN_HEADER]: token },
    { ...headers, origin: 'null' },
    { ...headers, origin: `${origin}0` },
    { ...headers, origin: `http://localhost:${port}` },
    { ...headers, host: `taa.example:${port}` },
    { ...headers, host: '127.0.0.1' },
  ])
    t.is(await statusWith(given), 403, JSON.stringify(given));
  t.regex((await send(port, `/api/${session.name}`, { method: 'POST' })).text, /"UNAUTHENTICATED"/);
  for (const method of ['GET', 'OPTIONS']) t.is(await statusWith(headers, method), 404);
  t.is((await send(port, '/', { headers: { host: `taa.example:${port}` } })).status, 403);
});

test.serial(
  'without the token, only the static page files are served, under a strict content policy',
  async (t) => {
    const { port, headers } = await opened(t);
    const modules = consolePages(undefined).map(({ module }) => `/${module}`);
    for (const path of ['/', '/browser/main.js', '/browser/uplot.js', '/browser/console.css', ...modules]) {
      const reply = await send(port, path);
      t.is(reply.status, 200, path);
      t.regex(
        String(reply.headers['content-security-policy']),
        /^default-src 'none';(?!.*unsafe).*frame-ancestors 'none'/,
      );
      t.deepEqual(
        Object.keys(reply.headers).filter((name) => /cookie|access-control/.test(name)),
        [],
      );
      t.false(reply.text.includes(headers[TOKEN_HEADER]));
    }
    for (const path of ['/server.js', '/view/../server.js', '/view/%2e%2e/server.js', '/view/'])
      t.is((await send(port, path)).status, 404, path);
  },
);

test.serial('a question that is malformed is refused, and the console goes on', async (t) => {
  const { port, headers, ask } = await opened(t);
  for (const body of ['', 'null', '{', '{"device":1,"reason":"x"}', `{"reason":"${'x'.repeat(300)}"}`])
    t.regex(
      (await send(port, '/api/tsas/stop', { method: 'POST', headers, body })).text,
      /MALFORMED_MESSAGE/,
    );
  t.like(await ask(session, {}), { person: 'admin', role: 'admin' });
});

test.serial("the drill's reason is refused before the terminal asks", async (t) => {
  const { ask, submitted } = await opened(t);
  for (const route of [stop, release])
    for (const reason of [DRILL_REASON, DRILL_REASON.replace(' これ', '\nこれ')])
      t.is(await refusalOf(ask(route, { ...order, reason })), 'failed MALFORMED_MESSAGE');
  t.is(submitted.length, 0);
});

test.serial(
  'an order is signed once its number is typed, and it is the one that the terminal showed',
  async (t) => {
    const { ask, shown, keyboard, submitted } = await opened(t);
    const ordered = ask(stop, { ...order, reason: 'drifts\u001b[2J\n\u202e' });
    const question = await shown();
    t.regex(question, /command +stopClient\n/);
    t.regex(question, /reason +drifts\ufffd\[2J <U\+202E>\n/);
    t.regex(question, /tsa1, of subscriber s-1/);
    t.is(await refusalOf(ask(release, order)), 'failed TERMINAL_BUSY');
    t.is(submitted.length, 0);
    keyboard.write(`${numberIn(question)}\n`);
    t.deepEqual(await ordered, { outcome: 'committed', leaf: 7, missing: 0 });
    t.deepEqual(
      submitted.map((statement) => question.includes(hexOf(decodeOrderStatement(statement).nonce))),
      [true],
    );
  },
);

test.serial(
  'nothing is signed after another answer, when the page gives up, or without a terminal',
  async (t) => {
    const { ask, shown, keyboard, submitted } = await opened(t);
    const refused = refusalOf(ask(stop, order));
    await shown();
    keyboard.write('yes\n');
    t.is(await refused, 'failed NOT_CONFIRMED');

    const page = new AbortController();
    void refusalOf(ask(stop, order, page.signal));
    const question = await shown();
    page.abort();
    t.regex(await shown(), /Not signed/);
    keyboard.end(`${numberIn(question)}\n`);
    t.is(await refusalOf(ask(stop, order)), 'failed NO_TERMINAL');
    t.is(submitted.length, 0);
  },
);

for (const [role, route] of [
  ['auditor', stop],
  ['subscriber', stop],
  ['operator', release],
] as const)
  test.serial(`the role ${role} is refused ${route.name} before the terminal asks`, async (t) => {
    const { ask, screen } = await opened(t, role);
    t.is(await refusalOf(ask(route, order)), 'denied ROLE_NOT_ALLOWED');
    t.false((await ask(session, {})).mayOrder.includes('releaseClient'));
    t.deepEqual(screen, []);
  });

test.serial('a page is told when its person is refused, and when the cluster is gone', async (t) => {
  const { ask, started } = await opened(t);
  started.node.refuse = () => ({ reason: 'ROLE_NOT_ALLOWED', detail: 'suspended' });
  t.regex(await refusalOf(ask(overview, {})), /^denied/);
  await started.servers.close(0);
  t.regex(await refusalOf(ask(overview, {})), /^unreachable/);
});

test.serial('closing ends idle connections and a question in the terminal', async (t) => {
  const { running, port, ask, shown, screen, submitted } = await opened(t);
  const idle = connect(Number(port), '127.0.0.1').on('error', () => undefined);
  const ended = once(idle.resume(), 'close');
  const ordered = refusalOf(ask(stop, order));
  await shown();
  const answered = shown();
  await running.close();
  await Promise.all([ended, ordered, answered]);
  t.regex(screen.at(-1) ?? '', /Not signed/);
  t.is(submitted.length, 0);
});

test.serial('the browser is given a private file, and not the token', async (t) => {
  const directory = directoryFor(t, 'console-opener-');
  const browser = join(directory, 'browser');
  const told = join(directory, 'told');
  writeFileSync(browser, `#!/bin/sh\nprintf %s "$*" >"${told}.new" && mv "${told}.new" "${told}"\n`, {
    mode: 0o700,
  });
  const remove = openInBrowser('http://127.0.0.1:1/#token=secret', { BROWSER: browser }, (why) =>
    t.fail(why),
  );
  t.teardown(remove);
  while (!existsSync(told)) await delay(20);
  const file = readFileSync(told, 'utf8');
  t.false(file.includes('secret'));
  t.is(statSync(file).mode & 0o777, 0o600);
  t.true(readFileSync(file, 'utf8').includes('#token=secret'));
  remove();
  t.false(existsSync(file));
});

test.serial('a console whose port is taken says so', async (t) => {
  const world = new TwoSubscribers();
  const { port } = await consoleOf(t, world, await nodeOf(t, world), 'auditor');
  await t.throwsAsync(startConsole({ port: Number(port) } as ConsoleOptions), { code: 'PORT_UNUSABLE' });
});
