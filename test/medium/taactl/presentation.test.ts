/** Tests the code that all `taactl` commands share: tables, durations, exit codes and connection contexts. */

import { linkSync, lstatSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { parse } from 'yaml';
import { jsonOf } from '../../../cmd/taactl/cli/answers.js';
import { happenedOf } from '../../../cmd/taactl/commands/audit/index.js';
import { keepCheckpoint } from '../../../cmd/taactl/commands/audit/verify.js';
import { parseDuration } from '../../../cmd/taactl/cli/durations.js';
import { exitCodeOf, messageOf } from '../../../cmd/shared/outcome.js';
import { printDocument, printStreamed, replaceFile } from '../../../cmd/shared/output/output.js';
import { parseEndpoints, resolveFlags, type ProcessContext } from '../../../cmd/taactl/cli/settings.js';
import { renderFields, renderTable, widthOf } from '../../../cmd/shared/output/table.js';
import { commandRefused, RpcError } from '#platform/wire/rpc-error.js';
import { taactl } from '../../support/taactl/run.js';
import { directoryFor } from '../../support/directory-for.js';
import { CliError } from '#operations/cluster-client/errors.js';
import { decode } from '#operations/cluster-client/decode.js';
import { formatNs, formatDurationsInText } from '#base/time/duration-text.js';
import { formatSpan } from '#operations/operator/time-text.js';

test('columns stay straight with wide characters, and a server cannot steer the terminal', (t) => {
  const table = renderTable(
    [
      { title: 'site', value: ([site]: readonly [string, string]) => site },
      { title: 'n', value: ([, n]: readonly [string, string]) => n, right: true },
    ],
    [
      ['東京', '1'],
      ['osaka', '22'],
      ['a\u001b[31mb', '3'],
    ],
  );
  t.is(table, 'SITE      N\n東京      1\nosaka    22\na\ufffd[31mb   3\n');
  t.is(widthOf('が東ｱ'), 5);
  t.is(widthOf('か\u3099'), 2, 'a combining mark takes no column');
});

test('a table can have more rows than a call takes arguments', (t) => {
  const rows = Array.from({ length: 200_000 }, (_, i) => String(i));
  const table = renderTable([{ title: 'leaf', value: (row: string) => row, right: true }], rows);
  t.true(table.endsWith('\n199999\n'));
});

test('a node cannot steer the terminal with a remark below a table, a field name or an error', async (t) => {
  let shown = '';
  const sink = { write: (text: string) => (shown += text) };
  printDocument(sink, 'table', null, () => 'NODE\nosaka: \u001b[2J\u0007\n');
  t.is(shown, 'NODE\nosaka: \ufffd[2J\ufffd\n');
  t.is(renderFields([['type\nverdict', 'x']]), 'type verdict  x\n');
  const { err } = await taactl(['status', '--\u001b[2J']);
  t.regex(err, /Unknown argument: \ufffd\[2J/);
});

test('JSON and YAML output escapes every control character', (t) => {
  const value = { 'key\u009b': ['\u009b2J', 'two\nlines \u0085 \u007f', 'plain'] };
  for (const format of ['json', 'yaml'] as const)
    for (const show of [printDocument, printStreamed]) {
      let shown = '';
      show({ write: (text: string) => (shown += text) }, format, value, () => '');
      t.notRegex(shown, /[\u007f-\u009f]/);
      t.deepEqual(parse(shown), value, 'JSON is YAML');
    }
});

test('a duration needs a unit and is read exactly, or it is refused', (t) => {
  const table: readonly (readonly [string, bigint])[] = [
    ['500ms', 500_000_000n],
    ['24h', 86_400_000_000_000n],
    ['1.5s', 1_500_000_000n],
    ['0ns', 0n],
    ['0.5us', 500n],
    ['2d', 172_800_000_000_000n],
    ['3m', 180_000_000_000n],
  ];
  for (const [text, ns] of table)
    t.is(parseDuration('--limit', text), ns as typeof ns & ReturnType<typeof parseDuration>);
  for (const text of ['', '500', 'ms', '-1s', '+1s', '1,5s', '1e3ms', '0.5ns', '١s']) {
    const error = t.throws(() => parseDuration('--limit', text), { instanceOf: CliError }, text);
    t.is(error.exitCode, 2);
    t.regex(error.message, /^--limit/);
  }
  t.is(formatNs(-1_234_500n, true), '-1.2345 ms');
  t.is(formatNs(500_000_000n, true), '+500 ms');
  t.is(formatNs(0n, true), '0 ns');
  t.is(formatSpan(86_400_000_000_000n), '1 d');
  t.is(
    formatDurationsInText('no answer from n1 for 691989800 ns, 12 ns'),
    'no answer from n1 for 691.9898 ms, 12 ns',
  );
  t.is(formatDurationsInText('stepped by -1500000000 ns'), 'stepped by -1.5 s');
});

test('a node’s answer keeps its texts, and enum values are spelled as in the documents', (t) => {
  t.deepEqual(
    jsonOf(
      decode('GetStatusResponse', {
        role: 'RAFT_ROLE_PRE_CANDIDATE',
        leader: 'RAFT_ROLE_LEADER',
        root: Uint8Array.of(1, 255),
        clockState: 'CLOCK_STATE_UNSPECIFIED',
      }),
    ),
    { role: 'preCandidate', leader: 'RAFT_ROLE_LEADER', root: '01ff', clockState: null },
  );
});

test('a delayed record says in UTC when it happened, as far as a clock knew', (t) => {
  const range = { earliest: '1795000010500000000', latest: '1795000012500000000' };
  t.deepEqual(happenedOf({ type: 'clockAnomaly', delayed: true, happened: range }), [
    ['happened', 'between 2026-11-18T11:06:13.500000000Z and 2026-11-18T11:06:15.500000000Z'],
  ]);
  const widest = { earliest: `-${1n << 62n}`, latest: String(1n << 62n) };
  t.deepEqual(happenedOf({ delayed: true, happened: widest }), [['happened', 'not known when']]);
  t.deepEqual(happenedOf({ type: 'clockAnomaly' }), []);
});

test('exit codes follow the reason', (t) => {
  const table: readonly (readonly [unknown, number])[] = [
    [new RpcError('UNREACHABLE'), 3],
    [new RpcError('NO_QUORUM'), 3],
    [new RpcError('ROLE_NOT_ALLOWED'), 5],
    [new RpcError('CREDENTIAL_SUSPENDED'), 5],
    [commandRefused('ROLE_NOT_ALLOWED', 'the role may not'), 5],
    [commandRefused('DEVICE_UNKNOWN', 'no such device'), 1],
    [new RpcError('NOT_FOUND'), 1],
    [new Error('anything'), 1],
    [Object.assign(new Error('no such file'), { code: 'ENOENT' }), 2],
  ];
  for (const [error, code] of table) t.true(exitCodeOf(error) === code, messageOf(error));
});

test('a saved checkpoint is replaced atomically, so a full disk cannot destroy the old one', async (t) => {
  const directory = directoryFor(t, 'taactl-kept-');
  const file = join(directory, 'kept.txt');
  const link = join(directory, 'link');
  symlinkSync('kept.txt', link);
  for (const named of [file, link]) {
    writeFileSync(file, 'old');
    // The same bytes on the disk under another name: whoever writes into them is seen here.
    const same = `${named}.same`;
    linkSync(file, same);
    const stderr = { write: () => true };
    await keepCheckpoint(named, { checkpoint: Buffer.from('new'), verdict: 'intact' }, { stderr });
    t.is(readFileSync(file, 'utf8'), 'new');
    t.is(readFileSync(same, 'utf8'), 'old', named);
  }
  t.true(lstatSync(link).isSymbolicLink());
});

test('output to a device file writes to it, and never replaces it', async (t) => {
  const directory = directoryFor(t, 'taactl-device-');
  const device = join(directory, 'device');
  symlinkSync('/dev/null', device);
  await replaceFile(device, Buffer.from('a body'), 0o600);
  t.true(lstatSync(device).isSymbolicLink());
  // A link to a file that does not exist yet stays one, too.
  const link = join(directory, 'link');
  const file = join(directory, 'file');
  symlinkSync(file, link);
  await replaceFile(link, Buffer.from('a body'), 0o600);
  t.true(lstatSync(link).isSymbolicLink());
  t.is(readFileSync(file, 'utf8'), 'a body');
});

test('endpoints name their node, once each', (t) => {
  t.deepEqual(parseEndpoints('tokyo=192.0.2.1:7403, osaka=[2001:db8::1]:7403'), [
    { node: 'tokyo', address: '192.0.2.1:7403' },
    { node: 'osaka', address: '[2001:db8::1]:7403' },
  ]);
  for (const text of ['', 'tokyo', 'tokyo=host', 'tokyo=host:99999', '=host:1', 'a=h:1,a=h:2', 'a=h:1,']) {
    t.throws(() => parseEndpoints(text), { instanceOf: CliError }, text);
  }
});

test('a flag overrides the environment, which overrides the context; a context’s paths are relative to its file', (t) => {
  const home = directoryFor(t, 'taactl-home-');
  const directory = join(home, '.config', 'taactl');
  mkdirSync(directory, { recursive: true });
  const config = join(directory, 'config.yaml');
  writeFileSync(
    config,
    'current-context: a\ncontexts:\n  - { name: a, endpoints: "n=h:1", ca: ca.crt, key: /k }\n  - { name: b, ca: /b.crt }\n',
  );
  const around = (environment: Record<string, string>): ProcessContext => ({
    stdout: { write: () => true },
    stderr: { write: () => true },
    environment: { HOME: home, ...environment },
    interrupted: () => new AbortController().signal,
  });
  const none = { output: 'table' } as const;
  t.like(resolveFlags(none, around({})), { endpoints: 'n=h:1', ca: join(directory, 'ca.crt'), key: '/k' });
  t.like(resolveFlags({ ...none, ca: '/flag' }, around({ TAACTL_CA: '/environment' })), { ca: '/flag' });
  t.like(resolveFlags(none, around({ TAACTL_CA: '/environment' })), { ca: '/environment', key: '/k' });
  t.like(resolveFlags({ ...none, context: 'b' }, around({})), { ca: '/b.crt' });
  t.like(resolveFlags(none, around({ TAACTL_CONTEXT: 'b' })), { ca: '/b.crt' });
  const left = around({ TAACTL_CA: '/environment', TAACTL_GENESIS: '/environment' });
  const named = resolveFlags({ ...none, context: 'b' }, left);
  t.is(named.ca, '/b.crt', 'an order for the named context went to the cluster of the environment');
  t.is(named.genesis, undefined);
  writeFileSync(config, 'current-context: a\ncontexts: [{ name: a, key: /k, passphraseFile: /p }]\n');
  t.like(resolveFlags(none, around({})), { key: '/k', passphraseFile: '/p' });
  const other = resolveFlags(none, around({ TAACTL_KEY: '/laboratory' }));
  t.is(other.passphraseFile, undefined, "the laboratory's key was refused, because it is not encrypted");
  writeFileSync(config, 'current-context: a\ncontexts: [{ name: a, key: ~/keys/k, ca: ~ca.crt }]\n');
  t.like(resolveFlags(none, around({})), { key: join(home, 'keys', 'k'), ca: join(directory, '~ca.crt') });
  t.throws(() => resolveFlags({ ...none, context: 'c' }, around({})), { message: /no context "c"/ });
  writeFileSync(config, 'current-context: a\ncontexts: [{ name: a, endpoint: x }]\n');
  t.throws(() => resolveFlags(none, around({})), {
    message: /endpoint in a context is unknown or not a string; the keys are/,
  });
  writeFileSync(config, 'contexts: [\n');
  t.throws(() => resolveFlags(none, around({})), { message: /is not YAML/ });
});

test('taactl version prints the version', async (t) => {
  t.like(await taactl(['version']), { code: 0, out: '0.0.0-test\n' });
});

test('an invalid command line exits with 2, and suggests a correction', async (t) => {
  const table: readonly (readonly [readonly string[], RegExp])[] = [
    [[], /give a command/],
    [['stauts'], /there is no command stauts; did you mean status\? taactl --help lists them/],
    [['logs', '-f'], /there is no command logs; taactl audit tail .* journalctl/],
    [['init'], /taad lab .* taactl ceremony/],
    [['whoami'], /certificate .* taactl person list/],
    [['backup', '--help'], /run taad backup/],
    [['foo'], /there is no command foo;.* taactl --help lists them/],
    [['frobnicate'], /there is no command frobnicate; taactl --help lists them/],
    [['client'], /give one of: client .*\bregister\b/],
    [['client', 'shwo', 'x'], /there is no command client shwo x; did you mean show/],
    [['status', '--bogus'], /Unknown argument: bogus/],
    [['status', '--output', 'xml'], /output/],
    [['client', 'stop', 'd-0'], /reason/],
    [['client', 'show', ''], /the device id is empty/],
    [['audit', 'get', 'first'], /LEAF is a whole number/],
    [['client', 'suspend-key', 'd-0', 'all', '--reason', 'x'], /8 to 64 hexadecimal digits/],
    [['client', 'suspend-key', 'd-0', '01234567'], /reason/],
    [['policy'], /policy show/],
    [['policy', 'change', '/dev/null', '--based-on', 'x'], /the version must be a whole number/],
    [['policy', 'change', '/dev/null'], /based-on/],
  ];
  for (const [args, says] of table) {
    const { code, err, out } = await taactl(args);
    t.is(code, 2, err);
    t.regex(err, says);
    t.is(out, '');
  }
  const help = await taactl(['client', 'register', '--help'], { LANG: 'ja_JP.UTF-8' });
  t.is(help.code, 0);
  t.regex(help.out, /--max-delay VALUE +longest acceptable round trip/);
  t.is((await taactl(['--version'])).out, '0.0.0-test\n');
});

test('an option that is given twice is refused, unless it is a list', async (t) => {
  const limits = ['--limit', '250ms', '--limit', '500ms'];
  const table: readonly (readonly [readonly string[], string])[] = [
    [['client', 'set-policy', 'd-0', ...limits], 'limit'],
    [['ca', 'init', '--lab', '--out', '/nonexistent/ca', '--name', 'r', '--name', 's'], 'name'],
    [['status', '-o', 'json', '-o', 'yaml'], 'output'],
    [['audit', 'tail', '-n', '3', '--lines', '4'], 'lines'],
    [['audit', 'verify', '--save-checkpoint', 'a', '--save-checkpoint', 'b'], 'save-checkpoint'],
  ];
  for (const [args, name] of table) {
    const { code, err } = await taactl(args);
    t.is(code, 2, err);
    t.is(err, `taactl: --${name} is given more than once; give it once\n`);
  }
  const lists = await taactl(['audit', 'verify', '--checkpoint', 'none', '--checkpoint', 'nor-this']);
  t.regex(lists.err, /genesis/, 'what is a list may come in parts');
});
