/** Tests that a subscriber's employee can look up a failed audit with taactl at real nodes, and sees nothing of other subscribers. */

import { readFileSync, writeFileSync } from 'node:fs';
import test from 'ava';
import { FailureStore } from '#sdk/index.js';
import { taactl, type Ran } from '../../../support/taactl/run.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { TIMEOUT_MS, until } from '../../../support/cluster/until.js';
import { cluster, newFolder } from '../../../support/cluster/shared-cluster.js';

const file = newFolder();

test.serial(
  'a subscriber finds its failure, evidence, notices and documents, and nothing of others',
  async (t) => {
    const succeeding =
      (run: (...args: string[]) => Promise<Ran>) =>
      async (...args: string[]): Promise<string> => {
        const { code, out, err } = await run(...args);
        t.is(code, 0, `${args.join(' ')}: ${err}`);
        return out;
      };
    const holder = cluster.files.enrol('subscriber', 'acme-1');
    const tries = commandLine(cluster, { holder });
    const admin = succeeding(commandLine(cluster));
    const own = succeeding(tries);
    const ours = await cluster.register('acme');
    const theirs = await cluster.register('rival');
    t.like(await tries('client', 'list'), { code: 5, out: '' }, 'not registered yet');
    await admin('person', 'register', holder.files.certificate, '--subscriber', 'subscriber-of-acme');
    await admin('subscriber', 'set', 'subscriber-of-acme', '--name', 'Acme 株式会社');
    writeFileSync(file('contacts.txt'), 'whom to call');
    await admin(
      'register',
      'open',
      'subscriber-information',
      '--title',
      'Contacts',
      '--file',
      file('contacts.txt'),
    );
    await admin('client', 'stop', 'rival', '--reason', 'drifts');

    let clock = cluster.hostClock();
    const tsa = cluster.connectTsa(ours, {
      store: file('store'),
      clock: { ...clock, now: () => clock.now() },
    });
    t.teardown(() => tsa.close());
    const { sequence } = await tsa.permitted(TIMEOUT_MS);
    const moment = new Date().toISOString();
    clock = cluster.hostClock(2_000_000_000n);
    const failures = () =>
      [...new FailureStore(file('store')).list()].filter(({ verdict }) => verdict === 'fail');
    await until('a failure in the store of the TSA', () => failures().length > 0);
    await until('its notice', async () => (await tries('notice', 'list')).out.includes('deviceFailing'));
    await tsa.close();

    const seen = [
      [await own('client', 'list'), ours.device],
      [await own('client', 'show', 'acme'), ours.device],
      [await own('client', 'history', 'acme', '--failed'), 'failed'],
      [await own('cert', 'get', 'acme', String(sequence), '--out', file('one')), 'one.receipt'],
      [(await tries('cert', 'get', 'acme', '--at', moment, '--out', file('then'))).out, 'then.bracket'],
      [await own('notice', 'list'), 'deviceFailing'],
      [await own('subscriber', 'list'), 'Acme 株式会社'],
      [await own('subscriber', 'show', 'subscriber-of-acme'), '  acme\n'],
      [await own('document', 'list'), 'contacts.txt'],
      [await own('clock', 'status'), 'TAA - SOURCE'],
      [await own('doubt', 'list', '-o', 'json'), '"doubts": ['],
      [await own('report', 'list', '-o', 'json'), '"reports": []'],
    ] as const;
    for (const [out, holds] of seen)
      t.true(out.includes(holds) && !/rival/.test(out) && !out.includes(theirs.device), out);
    const [hash = ''] = /\b[0-9a-f]{16}\b/.exec(await own('document', 'list')) ?? [];
    await own('document', 'get', hash, '--out', file('fetched'));
    t.is(readFileSync(file('fetched'), 'utf8'), 'whom to call');

    const other = await tries('client', 'history', 'rival');
    const none = await tries('client', 'history', 'nobody');
    t.deepEqual([other.code, other.err.replace('rival', 'nobody')], [1, none.err]);
    for (const args of [['status'], ['audit', 'tail'], ['client', 'stop', 'acme', '--reason', 'ours']]) {
      const { code, err } = await tries(...args);
      t.true(code === 5 && err.includes('you can use: client list|show|history'), err);
    }
    const misled = await taactl([
      'client',
      'list',
      ...connection({ ...holder, identity: '' }, cluster.ports),
    ]);
    t.regex(misled.err, /the address that their TSAs connect to/, 'at the administration listener');
    await admin('person', 'suspend', 'acme-1', '--reason', 'left');
    await until('the suspension', async () => (await tries('client', 'list')).code === 5);
  },
);
