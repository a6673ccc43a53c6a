/** Tests --dry-run, --watch, and command aliases such as `ls` and plurals. */

import test from 'ava';
import { describeProgram } from '../../../cmd/taactl/description.js';
import { watchable } from '../../../cmd/taactl/cli/modes.js';
import type { ProcessContext } from '../../../cmd/taactl/cli/settings.js';
import { watch } from '../../../cmd/taactl/cli/watch.js';
import { renderFitted } from '../../../cmd/shared/output/layout.js';
import { normaliseCommandLine } from '../../../cmd/taactl/aliases.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { cluster, clusterId } from '../../support/rpc/fake-node.js';
import { isOneSentence, taactl } from '../../support/taactl/run.js';
import { twoNodes } from '../../support/taactl/two-nodes.js';
import { everyCommand } from '../../../cmd/shared/help/description.js';

test('every command that is said to be watchable exists', async (t) => {
  const known = everyCommand(await describeProgram()).map(({ words }) => words.join(' '));
  t.deepEqual(
    watchable.filter((words) => !known.includes(words)),
    [],
  );
});

test('ls and plurals are read where a command stands, and nowhere else', (t) => {
  const read = (line: string): string => normaliseCommandLine(line.split(' ')).args.join(' ');
  t.is(read('nodes -o json'), 'node list -o json');
  t.is(read('--context people people ls'), '--context people person list');
  t.is(read('--watch clocks'), '--watch clock status');
  t.is(read('clients show ls'), 'client show ls');
});

test('tsa is another word for the command client, and stays a name elsewhere', async (t) => {
  const { ask } = await twoNodes(t);
  for (const words of [['tsa', 'list'], ['tsas']]) t.regex((await ask(...words)).out, /^tsa-1 +d-1 /m);
  t.is((await ask('tsa', '--help')).out, (await ask('client', '--help')).out);
  t.deepEqual(normaliseCommandLine(['tsa', 'show', 'tsa']).args, ['client', 'show', 'tsa']);
});

test('a dry run shows the order and what it changes, and submits nothing', async (t) => {
  const { first, second, ask, file } = await twoNodes(t);
  first.submit = second.submit = () => Promise.reject(new Error('submitted'));
  const stop = await ask('client', 'stop', 'tsa-1', '--reason', '点検', '--dry-run');
  t.is(stop.code, 0, stop.err);
  t.regex(stop.out, /^command +stopClient\ntarget +tsa-1 \(subscriber s-1\)\ndevice +d-1\nreason +点検$/m);
  t.regex(stop.out, /^CHANGE state +active → stopped$/m);
  const policy = await ask(
    'client',
    'set-policy',
    'tsa-2',
    '--limit',
    '400ms',
    '--lease',
    '10s',
    '--dry-run',
    '-o',
    'json',
  );
  t.is(policy.code, 0, policy.err);
  t.like(policy.json(), {
    dryRun: true,
    orders: [
      {
        changes: [
          { what: 'limit', to: '400 ms' },
          { what: 'lease', to: '10 s' },
        ],
        signatures: 1,
      },
    ],
  });
  const document = file(
    'list.csv',
    'kind,title,responsible,file\norganisation-chart,Chart,Facilities,chart.pdf\n',
  );
  file('chart.pdf', 'boxes');
  const opened = await ask('register', 'import', document, '--dry-run');
  t.regex(opened.out, /^command +openEntry$/m, opened.err);
});

test('a command without a dry run refuses --dry-run before it does anything', async (t) => {
  for (const line of [
    'drill stop tsa-1 --dry-run',
    'node transfer-leader --dry-run',
    'client stop tsa-1 --reason x --dry-run=yes',
    'client stop tsa-1 --reason x --watch',
    'client stop --reason x tsa-1 -- --dry-run',
  ]) {
    const { code, err } = await taactl(line.split(' '));
    t.is(code, 2);
    t.true(isOneSentence(err) && /^taactl: --(dry-run|watch) /.test(err), err);
  }
});

test('a word behind --dry-run does not switch it off', async (t) => {
  const { err } = await taactl('client stop tsa-1 --reason x --dry-run false'.split(' '));
  t.regex(err, /Unknown argument: false/);
});

test('the connection of a dry run changes nothing, whatever a command asks of it', async (t) => {
  const tls = cluster.material('admin', 'admin');
  const connection = new Connection({ cluster: clusterId, endpoints: [], tls, isReadOnly: true });
  const changes = [
    'SubmitCommand',
    'PutDocument',
    'PutCertificates',
    'TransferLeadership',
    'DismissFinding',
    'TestMail',
    'IssueNtpKey',
  ] as const;
  for (const method of changes)
    await t.throwsAsync(connection.call(method, {}), { message: /a dry run does not call/ });
});

/** Watches a command that gives these answers in turn, and is then interrupted. */
async function watched(answers: readonly (readonly [code: number, text: string])[], terminal = {}) {
  const interruption = new AbortController();
  const written: string[] = [];
  const write = (text: string) => text !== '' && written.push(text);
  const surroundings: ProcessContext = {
    stdout: { write, ...terminal },
    stderr: { write },
    environment: {},
    interrupted: () => interruption.signal,
  };
  const left = [...answers];
  const code = await watch(
    (context) => {
      if (left.length === 0) interruption.abort();
      const [code, text] = left.shift() ?? [1, 'cancelled'];
      context.stdout.write(renderFitted(context, 'table', () => text));
      return Promise.resolve(code);
    },
    surroundings,
    0,
  );
  return { code, written };
}

test('--watch prints changes, and survives an outage of the cluster', async (t) => {
  const answers = [
    [0, 'well'],
    [0, 'well'],
    [3, 'away'],
    [6, 'partly'],
  ] as const;
  t.deepEqual(await watched(answers), { code: 6, written: ['well', 'away', 'partly'] });
});

test('--watch ends on a usage error', async (t) => {
  t.deepEqual(
    await watched([
      [1, 'no such device'],
      [0, 'well'],
    ]),
    { code: 1, written: ['no such device'] },
  );
  t.deepEqual(
    await watched([
      [0, 'well'],
      [5, 'denied'],
      [0, 'well'],
    ]),
    { code: 5, written: ['well', 'denied'] },
  );
});

test('a watch wraps its answer to the width of the terminal', async (t) => {
  const { written } = await watched([[0, 'word '.repeat(20)]], { isTTY: true, columns: 60 });
  t.regex(written.join(''), /Ctrl-C ends\n\n(word ){11}word\n {2}word/);
});

test('a watch keeps the beginning of a long answer on the screen', async (t) => {
  const { written } = await watched([[0, 'row\n'.repeat(30)]], { isTTY: true, rows: 10, columns: 80 });
  t.regex(written.join(''), /Ctrl-C ends\n\n(row\n){6}… and 24 more lines\n$/);
});
