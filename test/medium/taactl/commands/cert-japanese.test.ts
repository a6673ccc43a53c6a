/** Tests `taactl cert verify` and `cert get` in Japanese: every title and value of every kind of answer, on a terminal of 80 columns. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { widthOf } from '../../../../cmd/shared/output/table.js';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { durNs } from '#base/time/types.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { generateKey } from '#platform/pki/signer.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { audited, bracketOf, thefts, token } from '../../../support/evidence/stories/answer-stories.js';
import { TokenStory } from '../../../support/evidence/stories/token-audit-stories.js';
import { makeToken } from '../../../support/evidence/token-maker.js';
import { S } from '../../../support/state-machine/cluster.js';
import { FIRST_DAY, onDate, taactlOnFirstDay as taactl } from '../../../support/today.js';

/** The command lines for each kind of answer. */
async function questions(t: ExecutionContext) {
  const directory = directoryFor(t, 'taa-japanese-');
  let count = 0;
  const file = (bytes: Uint8Array): string => {
    const name = join(directory, String(++count));
    writeFileSync(name, bytes);
    return name;
  };
  const verify = (under: AuditedDevice, files: readonly Uint8Array[], ...flags: readonly string[]) => [
    ...['cert', 'verify', ...files.map(file)],
    ...['--genesis', file(under.genesisFile), ...flags],
  ];
  const receiptOf = (source: AuditedDevice, device = source.device) =>
    receiptFromLog(source.log(), device, 1);

  const tsa = audited(new AuditedDevice());
  const receipt = await receiptOf(tsa);
  const bracket = await bracketOf(tsa);
  const clean = await tsa.doubtsFile();
  thefts.deviceKey(tsa);
  const stolen = await tsa.doubtsFile();
  const byToken = new TokenStory().passAgain();
  const recovered = new AuditedDevice();
  recovered.outage = { age: durNs(3_600n * S), standardPpb: 100 };
  recovered.audit();
  recovered.recover(600n * S);
  return {
    certificate: verify(tsa, [receipt, clean]),
    provisional: verify(tsa, [receipt]),
    inDoubt: verify(tsa, [receipt, stolen]),
    byToken: verify(byToken.source, [await receiptOf(byToken.source, byToken.tsa.device)]),
    recovered: verify(recovered, [await receiptOf(recovered)]),
    moment: verify(tsa, [receipt, clean], '--at', '2026-12-23T00:06:26Z'),
    token: verify(tsa, [bracket, clean], '--token', file(token)),
    noDoubts: verify(tsa, [clean]),
    doubts: verify(tsa, [stolen]),
    refused: verify(recovered, [receipt]),
  };
}

async function onTerminal(args: readonly string[], environment: Record<string, string>): Promise<string> {
  let out = '';
  const stdout = { isTTY: true, columns: 80, write: (text: string) => (out += text) };
  await onDate(FIRST_DAY, () =>
    runTaactl(
      { arguments: args, version: '0.0.0-test' },
      {
        stdout,
        stderr: stdout,
        environment: { HOME: '/nonexistent', NO_COLOR: '1', ...environment },
        interrupted: () => AbortSignal.abort(),
      },
    ),
  );
  return out;
}

/** What is the same in every language: commands, paths, hashes, identifiers, and the names and reasons in the stories. */
const UNTRANSLATED = [
  /詳細（英語）.*$/gm,
  /taactl [ -~]+/g,
  /\S*[/\\]\S*/g,
  /\b(d-[\da-f]{16}|[\da-f]{64}|Test TSU|Example TSA|tsa1|tokyo|root-admin|fire|ppb)\b/g,
];

const englishIn = (out: string): readonly string[] | null =>
  UNTRANSLATED.reduce((text, pattern) => text.replace(pattern, ''), out).match(/[a-z]{3,}|\bNO\b|\dT\d/g);

test('cert verify in Japanese leaves no English title or value, except the marked detail of a refusal', async (t) => {
  for (const [kind, args] of Object.entries(await questions(t))) {
    const { out } = await taactl([...args, '--language', 'ja']);
    t.is(englishIn(out), null, `${kind}:\n${out}`);
    t.regex(out, /^TAA の識別値 +[\da-f]{64}$/m);
  }
});

test('cert verify follows TAACTL_LANGUAGE on the terminal, with its values aligned within 80 columns', async (t) => {
  const all = await questions(t);
  for (const [kind, args] of Object.entries(all)) {
    const out = await onTerminal(args, { TAACTL_LANGUAGE: 'ja' });
    t.is(out, await onTerminal([...args, '--language', 'ja'], {}));
    t.deepEqual(
      out.split('\n').filter((line) => widthOf(line) > 80),
      [],
      kind,
    );
    const details = out.split(/^詳細 -+\n/m).at(-1) ?? '';
    const titles = details.match(/^\S.*? {2,}(?=\S)/gm) ?? [];
    t.is(new Set(titles.map(widthOf)).size, 1, out);
  }
  const japanese = { TAACTL_LANGUAGE: 'ja' };
  t.regex(await onTerminal(all.certificate, japanese), /^TAA の識別値 +[\da-f]{64}$/m);
  t.regex(await onTerminal([...all.certificate, '--language', 'en'], japanese), /^Yes: /);
  t.regex(String((await taactl([...all.certificate, '-o', 'json'], japanese)).json()['summary']), /^Yes: /);
});

test('cert get in Japanese leaves no English title or value, and keeps its JSON and exit codes', async (t) => {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit(true);
  log.audits(2);
  const stamped = log.stamp(folder, 'good');
  log.recordTokens([stamped]);
  log.audits(2);
  const olderDoubts = await log.doubtsFile();
  log.order({ command: 'stopClient', device: log.device, reason: 'fire' });
  log.wait(60n * S);
  log.stamp(folder, 'stopped');
  log.wait(60n * S);
  const imprintAt = Buffer.from(stamped).indexOf(sha256(bytesOf('good')));
  writeFileSync(join(folder, 'altered.tsr'), stamped.with(imprintAt, (stamped[imprintAt] ?? 0) ^ 1));
  const { backend, subscriber } = await log.listen(t, folder);
  backend.log.receipt = (device, sequence) => receiptFromLog(log.log(), device, sequence);
  const japanese = { TAACTL_LANGUAGE: 'ja' };

  /** @param heldDoubts lies where the command writes its doubts file @returns the Japanese text */
  const compare = async (args: readonly string[], heldDoubts?: Uint8Array): Promise<string> => {
    const get = async (flags: readonly string[], environment = {}) => {
      const out = join(directoryFor(t), 'out');
      if (heldDoubts !== undefined) writeFileSync(`${out}.doubts`, heldDoubts);
      const ran = await taactl(['cert', 'get', ...args, '--out', out, ...flags, ...subscriber], environment);
      return { code: ran.code, out: ran.out.replaceAll(out, './out') };
    };
    const json = await get(['-o', 'json']);
    t.deepEqual(await get(['-o', 'json'], japanese), json);
    const text = await get([], japanese);
    t.deepEqual(await get(['--language', 'ja']), text);
    t.is(text.code, json.code);
    t.is(englishIn(text.out), null, text.out);
    return text.out;
  };
  const tokenOf = (name: string): readonly string[] => ['--token', join(folder, `${name}.tsr`)];
  t.regex(await compare(['tsa1', '1']), /^受領証 +\.\/out\.receipt$/m);
  t.regex(await compare(tokenOf('good')), /^一覧ファイル +\.\/out\.tokens$/m);
  t.regex(await compare(tokenOf('stopped')), /^自由記述 .*「fire」$/m);
  t.regex(await compare(tokenOf('altered')), /^ブラケット +保存していません$/m);

  writeFileSync(join(folder, 'foreign.tsr'), makeToken(generateKey('ecdsa-p256')));
  const foreign = await taactl(['cert', 'get', ...tokenOf('foreign'), ...subscriber], japanese);
  t.is(foreign.code, 1);
  t.regex(foreign.err, /^taactl: NOT_FOUND: /);
  t.is(englishIn(foreign.err.replace(/^taactl:/, '')), null, foreign.err);

  const newerDoubts = await backend.doubts.file(log.device, false, AbortSignal.abort(), false);
  backend.doubts.file = () => Promise.resolve(olderDoubts);
  t.regex(
    await compare(['tsa1', '--doubts-only'], newerDoubts),
    /^疑義ファイル +\.\/out\.new\.doubts（既存の/m,
  );
  backend.doubts.file = () => Promise.reject(new RpcError('NOT_FOUND'));
  t.regex(await compare(['tsa1', '1']), /^疑義ファイル +保存していません/m);
});
