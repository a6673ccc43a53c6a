/** Tests how a node checks the TAA policy: its version in the register, the values that it states, and its page on a real web server. */

import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { PracticeMonitor } from '#node/runtime/monitors/practice-statement.js';
import { encodeVersion, nextVersion } from '#reporting/practice/version.js';
import { durNs } from '#base/time/types.js';
import { Cluster } from '../../../../support/state-machine/cluster.js';
import { said, terms, written } from '../../../../support/reporting/practice/samples.js';

const PAGE = '<p>the policy</p>';

async function watching(t: ExecutionContext, timeout: number) {
  const web = { answer: (response: ServerResponse): unknown => response.end(PAGE) };
  const server = createServer((_request, response) => web.answer(response)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const cluster = new Cluster();
  const files = new Map<string, Uint8Array>();
  const stored = (bytes: Uint8Array): Uint8Array => {
    files.set(hexOf(sha256(bytes)), bytes);
    return sha256(bytes);
  };
  const told: string[] = [];
  const watch = new PracticeMonitor(
    {
      stateMachine: () => cluster.stateMachine,
      identity: terms,
      documents: {
        get: (hash, done) => {
          const bytes = files.get(hexOf(hash));
          done(null, bytes === undefined ? null : { salt: new Uint8Array(0), bytes });
        },
      },
      logger: { notify: ({ severity, code }) => void told.push(`${severity} ${code}`) },
      changed: () => undefined,
    },
    { checkInterval: 5, fetchInterval: 5, retryInterval: 5, alarmAfter: timeout },
  );
  t.teardown(() => {
    watch.close();
    server.closeAllConnections();
    server.close();
  });
  const register = (documents: readonly Uint8Array[]): void =>
    void cluster.order('ada', {
      command: 'openEntry',
      entries: [{ kind: 'taa-policy', fields: { documents } }],
    });
  const publish = (): void => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const page = stored(bytesOf(PAGE));
    const stated = new Map([['limit', String(cluster.stateMachine.policy().audit.limit)]]);
    const version = { ...nextVersion(null, { ...said, url }, written, terms), stated, page, before: null };
    register([stored(encodeVersion(version)), page]);
  };
  const until = async (isReached: () => boolean): Promise<void> => {
    for (let i = 0; i < 6_000 && !isReached(); i++) await delay(10);
  };
  const page = (state: string): Promise<void> => until(() => watch.examined?.page === state);
  return { web, cluster, watch, told, stored, register, publish, until, page };
}

test('a TAA policy page that is changed, missing or endless is reported, and so is its recovery', async (t) => {
  const { web, watch, told, publish, page } = await watching(t, 0);
  publish();
  await page('registered');
  t.like(watch.examined, { version: 1, outdated: [], page: 'registered' });
  web.answer = (response) => response.end(PAGE.replace('the', 'THE'));
  await page('other');
  web.answer = (response) => response.writeHead(302, { Location: '/elsewhere' }).end(PAGE);
  await page('unreachable');
  web.answer = (response) => response.write(PAGE + PAGE);
  await page('other');
  web.answer = (response) => response.end(PAGE);
  await page('registered');
  t.deepEqual(told, [...Array<string>(3).fill('alarm PRACTICE_PAGE'), 'info PRACTICE_PAGE']);
});

test('a page that was only just published is a warning, and a limit that changes outdates it', async (t) => {
  const { web, cluster, watch, told, publish, until, page } = await watching(t, 3_600_000);
  web.answer = (response) => response.writeHead(404).end();
  publish();
  await page('unreachable');
  const change = { audit: { limit: durNs(400_000_000n) } };
  cluster.order('ada', {
    command: 'setClusterPolicy',
    basedOn: cluster.stateMachine.policy().version,
    change,
  });
  await until(() => told.length > 1);
  t.deepEqual(told, ['warning PRACTICE_PAGE', 'warning PRACTICE_OUTDATED']);
  t.deepEqual(watch.examined?.outdated, ['limit']);
});

test('any other file that is registered as the TAA policy does not count as one', async (t) => {
  const { watch, told, stored, register, page } = await watching(t, 0);
  register([stored(bytesOf('%PDF-1.7'))]);
  await page('other');
  t.like(watch.examined, { version: 0 });
  t.deepEqual(told, ['warning PRACTICE_OUTDATED']);
});
