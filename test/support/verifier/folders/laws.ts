/**
 * Checks the first four laws of the threat model on a scene, and returns one sentence for each violation.
 * What is true comes from the scene alone. ./work.ts has the fifth law.
 */

import { existsSince } from './contents.js';
import { accepts, type Check, type Checked, type Line } from './readers.js';
import { filesOf, truthOf, withoutSender, type KeptDocument, type Scene } from './scene.js';
import { dateOf, noonOf, type Day } from './timeline.js';
import { factsOf } from './world.js';

const RANKS: Readonly<Record<string, number>> = { yes: 2, yesWithoutInterlock: 2, provisional: 1, valid: 1 };

const rankOf = (answer: string | null | undefined): number => RANKS[answer ?? ''] ?? 0;
const isGood = (line: Line | undefined): line is Line => rankOf(line?.answer) > 0;
const warningsOf = (line: Line | undefined): readonly string[] =>
  line?.warnings.map(({ code }) => code) ?? [];

const show = (line: Line | undefined): string =>
  line === undefined
    ? 'no line'
    : `${[line.answer, line.time, line.next, ...warningsOf(line)].join(' ')} (${line.reasonCodes.join(', ')})`;

const results = new WeakMap<Scene, Promise<Checked>>();

/** Several laws ask about one scene, so its check without a period is remembered. */
function checkScene(check: Check, scene: Scene, period?: Day): Promise<Checked> {
  const run = (): Promise<Checked> => check(scene.reader, filesOf(scene), { period });
  return period === undefined ? results.getOrInsertComputed(scene, run) : run();
}

/**
 * Nobody has edited the document, no thief has the key of one of its stamps, and the reader accepts one of
 * them.
 */
const isSound = ({ reader }: Scene, { original, hasFalseName, stamps }: KeptDocument): boolean =>
  original === undefined &&
  hasFalseName === undefined &&
  stamps.every(({ unit }) => factsOf(unit).exposedBy === undefined) &&
  stamps.some(({ unit }) => accepts(reader, unit));

/** A good document's bytes existed at its date. */
export async function wrongDates(check: Check, scene: Scene): Promise<readonly string[]> {
  const truth = truthOf(scene);
  const { lines } = await checkScene(check, scene);
  return [...lines.values()].filter(isGood).flatMap((line) => {
    const contents = truth.get(line.file);
    if (contents === undefined) return [`${line.file} gets ${show(line)}, but nobody made that file`];
    const day = existsSince(line.file, contents);
    if (Date.parse(line.time ?? '') >= 1000 * noonOf(day)) return [];
    return [`${line.file} gets ${show(line)}, but exists only since ${dateOf(day)}`];
  });
}

/** No stamp, signature or copy from another folder or ZIP file fails a good document, or warns about it. */
export async function harmedDocuments(check: Check, scene: Scene): Promise<readonly string[]> {
  const alone = (await checkScene(check, withoutSender(scene))).lines;
  const together = (await checkScene(check, scene)).lines;
  // That list is evidence about a stamp that counts, although nobody can verify it.
  const excused = scene.sent.some(({ kind }) => kind === 'a forged revocation')
    ? ['unverifiedRevocation']
    : [];
  const unsound = scene.documents
    .filter((document) => isSound(scene, document))
    .filter(({ path }) => !isGood(alone.get(path)) || warningsOf(alone.get(path)).length > 0)
    .map(({ path }) => `${path} is sound, but gets ${show(alone.get(path))} among the reader's own files`);
  const harmed = [...alone.values()].filter(isGood).flatMap((before) => {
    const after = together.get(before.file);
    const allowed = [...warningsOf(before), ...excused];
    const isHarmed =
      rankOf(after?.answer) < rankOf(before.answer) ||
      warningsOf(after).some((code) => !allowed.includes(code)) ||
      ![before.next, 'none', 'wait'].includes(after?.next ?? '');
    return isHarmed ? [`${before.file} goes from ${show(before)} to ${show(after)}`] : [];
  });
  return [...unsound, ...harmed];
}

function isProvedBefore(scene: Scene, { contents }: KeptDocument, day: Day): boolean {
  const copies = scene.documents.filter(
    (other) => other.contents === contents && other.original === undefined,
  );
  const sent = scene.sent.filter(({ target }) => target.contents === contents);
  const stamps = [
    ...copies.flatMap(({ stamps }) => stamps),
    ...sent.flatMap(({ earlierStamp }) => earlierStamp ?? []),
  ];
  return stamps.some((stamp) => stamp.day < day && accepts(scene.reader, stamp.unit));
}

/**
 * No such file takes a document out of the period of a stamp that it had, unless a good stamp proves its
 * bytes earlier.
 */
export async function lostPeriods(check: Check, scene: Scene): Promise<readonly string[]> {
  const targets = scene.documents.filter((document) => scene.sent.some(({ target }) => target === document));
  const violations: string[] = [];
  for (const day of new Set(targets.flatMap(({ stamps }) => stamps.map((stamp) => stamp.day)))) {
    const alone = (await checkScene(check, withoutSender(scene), day)).lines;
    const together = (await checkScene(check, scene, day)).lines;
    for (const document of scene.documents) {
      const { path, stamps } = document;
      if (together.has(path) || isProvedBefore(scene, document, day)) continue;
      const hadPeriod = alone.has(path) && stamps.some((stamp) => stamp.day === day);
      if (hadPeriod || stamps[0]?.day === day)
        violations.push(`${path} is not in the report of ${dateOf(day)}`);
    }
  }
  return violations;
}

/** The best answer about each token, by its file and its time. */
function ranksOfTokens({ lines }: Checked): ReadonlyMap<string, number> {
  const ranks = new Map<string, number>();
  for (const { file, time, clock } of [...lines.values()].flatMap(({ rows }) => rows)) {
    const token = `the token of ${time} in ${file}`;
    if (clock !== null) ranks.set(token, Math.max(ranks.get(token) ?? 0, rankOf(clock)));
  }
  return ranks;
}

/**
 * Leaving out evidence, certificates or CRLs improves no token's answer. @param lean is `full` without them
 */
export async function improvedTokens(check: Check, full: Scene, lean: Scene): Promise<readonly string[]> {
  const withAll = ranksOfTokens(await checkScene(check, full));
  const withLess = ranksOfTokens(await checkScene(check, lean));
  return [...withLess]
    .filter(([token, rank]) => rank > (withAll.get(token) ?? Infinity))
    .map(([token]) => `${token} gets a better answer`);
}
