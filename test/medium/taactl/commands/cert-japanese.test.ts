/** `taactl cert verify` in Japanese: every title and value of every kind of answer, on a terminal of 80 columns. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { widthOf } from '../../../../cmd/shared/output/table.js';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { durNs } from '#base/time/types.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { audited, bracketOf, thefts, token } from '../../../support/evidence/stories/answer-stories.js';
import { TokenStory } from '../../../support/evidence/stories/token-audit-stories.js';
import { S } from '../../../support/state-machine/cluster.js';
import { taactl } from '../../../support/taactl/run.js';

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
  await runTaactl(
    { arguments: args, version: '0.0.0-test' },
    {
      stdout,
      stderr: stdout,
      environment: { HOME: '/nonexistent', NO_COLOR: '1', ...environment },
      interrupted: () => AbortSignal.abort(),
    },
  );
  return out;
}

/** What is the same in every language: commands, paths, hashes, identifiers, and the names and reasons in the stories. */
const UNTRANSLATED = [
  /^詳細（英語）.*$/gm,
  /taactl [ -~]+/g,
  /\S*[/\\]\S*/g,
  /\b(d-[\da-f]{16}|[\da-f]{64}|Test TSU|tokyo|root-admin|fire|ppb)\b/g,
];

test('cert verify in Japanese leaves no English title or value, except the marked detail of a refusal', async (t) => {
  for (const [kind, args] of Object.entries(await questions(t))) {
    const { out } = await taactl([...args, '--language', 'ja']);
    const prose = UNTRANSLATED.reduce((text, pattern) => text.replace(pattern, ''), out);
    t.is(prose.match(/[a-z]{3,}|\bNO\b|\dT\d/g), null, `${kind}:\n${out}`);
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
