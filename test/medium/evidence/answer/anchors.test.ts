/** Tests how anchors (outside time-stamps on the log) appear in the answer about a moment, in the terminal and in verify.html. */

import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { anchorsFileFromLog } from '#operations/auditor/evidence/anchors.js';
import { bytesOf } from '#base/bytes.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { HOUR, taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { nodeVerifier, readAnchorsFile } from '#verifier/index.js';
import { judgeAnchors } from '#evidence/moment/anchors.js';
import { S } from '../../../support/state-machine/cluster.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import { anchor, first, second } from '../../../support/evidence/anchoring.js';
import { DAY, instant } from '../../../support/evidence/audited-device.js';
import { TokenStory } from '../../../support/evidence/stories/token-audit-stories.js';
import { askAudits } from '../../../support/evidence/asking.js';

const both = [first.root, second.root];

async function evidenceOf(story: TokenStory) {
  const files = await story.evidence();
  const file = (await anchorsFileFromLog(story.source.log(), files[0], both)) ?? new Uint8Array(0);
  const judged = askAudits(files, instant(story.moment), story.source.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  const anchors = readAnchorsFile(file) ?? [];
  const named = (roots = both, given = anchors): readonly string[] =>
    judgeAnchors(judged, given, roots).audits.map(
      ({ sequence, anchor }) => `${sequence} ${anchor?.signer ?? 'none'} ${anchor?.timing ?? ''}`,
    );
  return { files, file, judged, anchors, named };
}

test('each audit gets the earliest outside time-stamp under the roots of whoever verifies', async (t) => {
  const story = new TokenStory();
  await anchor(story.source, 0n, [second]);
  story.passAgain();
  t.deepEqual((await evidenceOf(story)).named(), ['1 Second inTime', '2 none ']);
  await anchor(story.source, HOUR, [first]);
  for (const unit of [second, first, second, first]) await anchor(story.source, 12n * HOUR, [unit]);
  const { named, anchors } = await evidenceOf(story);
  t.is(anchors.length, 3, 'later time-stamps are left out');
  t.deepEqual(named(), ['1 Second inTime', '2 First inTime']);
  t.deepEqual(named([first.root]), ['1 First inTime', '2 First inTime']);
  t.deepEqual(named([second.root]), ['1 Second inTime', '2 Second inTime']);
  t.deepEqual(named([story.tsa.unit.root]), ['1 none ', '2 none ']);
});

test('an outside time-stamp is flagged if it came more than two days after the audit, or before it', async (t) => {
  const timingAfter = async (time: bigint, error = 0n) => {
    const story = new TokenStory().passAgain();
    await anchor(story.source, time, [first], error);
    return (await evidenceOf(story)).named();
  };
  t.deepEqual(await timingAfter(2n * DAY - 30n * S), ['1 First late', '2 First inTime']);
  t.deepEqual(await timingAfter(0n, -DAY), ['1 First early', '2 First early']);
});

test('an outside time-stamp of another log, or of another checkpoint, covers no audit', async (t) => {
  const story = new TokenStory().passAgain();
  const other = new TokenStory().passAgain();
  for (const each of [story, other]) await anchor(each.source, HOUR, [first]);
  const own = await evidenceOf(story);
  const foreign = await evidenceOf(other);
  const swapped = own.anchors.map((each) => ({ ...each, token: foreign.anchors[0]?.token ?? each.token }));
  for (const [given, reason] of [
    [foreign.anchors, /does not hold audit 1: .* the log was rewritten/],
    [swapped, /its imprint is not that of its checkpoint/],
    [own.anchors.map((each) => ({ ...each, token: bytesOf('lost') })), /not the time-stamp token/],
    [own.anchors.map((each) => ({ ...each, checkpoint: bytesOf('lost') })), /it names no checkpoint/],
    [
      own.anchors.map((each) => ({ ...each, proofs: each.proofs.map(({ index }) => ({ index, path: [] })) })),
      /does not hold audit 1/,
    ],
  ] as const) {
    t.deepEqual(own.named(both, given), ['1 none ', '2 none ']);
    t.regex(judgeAnchors(own.judged, given, both).refused.join(), reason);
  }
});

test('cert verify and verify.html name the same outside time-stamp, and ask for what is missing', async (t) => {
  const story = new TokenStory().passAgain();
  await anchor(story.source, 3n * DAY, [first]);
  const { files, file } = await evidenceOf(story.settle());
  const pem = both.toReversed().map((root) => new X509Certificate(root).toString());
  const roots = bytesOf(`\ufeff${pem.join('').replaceAll('\n', '\r\n')}`);
  const at = formatUtc(taiNs(story.moment), builtinLeapTable);
  const { genesisFile } = story.source;
  const directory = directoryFor(t, 'taa-anchors-');
  const write = (name: string, bytes: Uint8Array): string => {
    writeFileSync(join(directory, name), bytes);
    return join(directory, name);
  };
  write('m.doubts', files[1]);
  const evidence = [write('m.bracket', files[0]), '--at', at, '--genesis', write('genesis', genesisFile)];
  const verify = (...more: string[]) => taactl(['cert', 'verify', ...evidence, ...more]);
  const page = (...more: Uint8Array[]): string =>
    JSON.stringify(
      presentAnswer(answerNamed({ files: [genesisFile, ...files, ...more].map(unnamed), at }), taiNs(0n)),
    );
  const trusting = ['--tsa-roots', write('roots.pem', roots)];

  for (const text of [(await verify(...trusting)).out, page(roots)])
    t.regex(text, /No anchors file is given.*cert\s+get\s+d-\w{16}/s);
  const anchors = write('m.anchors', file);
  for (const text of [(await verify()).out, page(file)]) t.regex(text, /Not verified: give the root cert/);
  const verified = await verify(...trusting, '--final');
  t.is(verified.code, 0, verified.err);
  for (const text of [verified.out, page(file, roots), page(file, first.root)])
    t.regex(text, /Yes, by spot checks[^]*The log held audits 1 and 2 at [^]*First[^]*LATE: /);
  t.like((await verify(...trusting, '--output', 'json')).json(), {
    anchors: { audits: [{ sequence: 1, anchor: { signer: 'First', timing: 'late' } }], refused: [] },
  });
  t.regex(page(file, story.tsa.unit.root), /None under the given roots covers audits 1 and 2/);
  t.regex((await taactl(['cert', 'show', anchors])).out, /anchor +of \S+.* with proofs for \d+, \d+/);
  t.regex((await verify('--anchors', evidence[0] ?? '')).err, /is not an anchors file/);
});
