/** Counts the work of a check, and makes folders of any size for the fifth law of the threat model. */

import { Session } from 'node:inspector/promises';
import { zipped, type Contents, type Folder, type Workshop } from './contents.js';
import { days, type Day } from './timeline.js';

/** How often each function of the product was called. */
export type Work = ReadonlyMap<string, number>;

/**
 * V8 counts the calls. So a search through all files for each file shows as well as a repeated read, hash or
 * verification, and no count depends on the machine's speed.
 */
export async function countWork(task: () => Promise<unknown>): Promise<Work> {
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
    await session.post('Profiler.takePreciseCoverage');
    await task();
    const { result } = await session.post('Profiler.takePreciseCoverage');
    const work = new Map<string, number>();
    for (const { url, functions } of result) {
      const [, file] = /\/dist\/((?:src|cmd)\/.*)/.exec(url) ?? [];
      if (file === undefined) continue;
      for (const { functionName, ranges } of functions)
        work.set(
          `${functionName || 'a callback'} at ${ranges[0]?.startOffset} in ${file}`,
          ranges[0]?.count ?? 0,
        );
    }
    return work;
  } finally {
    await session.post('Profiler.stopPreciseCoverage');
    session.disconnect();
  }
}

const totalOf = (work: Work): number => work.values().reduce((sum, calls) => sum + calls, 0);

/** A sort of ten times the items stays below this growth, and a square exceeds it. */
const MOST_GROWTH_OF_ONE_FUNCTION = 40;

/**
 * Compares the work for n and for 10 n items, both without the fixed work for the evidence. In a small folder
 * the total would hide a square, so each function that runs more than ten times for each item is judged too.
 */
export function excessiveGrowth(
  fixed: Work,
  small: Work,
  large: Work,
  largeCount: number,
): readonly string[] {
  const growth = (totalOf(large) - totalOf(fixed)) / (totalOf(small) - totalOf(fixed));
  const squares = [...large].filter(
    ([name, calls]) =>
      calls > 10 * largeCount && calls > MOST_GROWTH_OF_ONE_FUNCTION * (small.get(name) ?? 0),
  );
  return [
    ...(growth > 12 ? [`all calls grow ${growth.toFixed(1)} times`] : []),
    ...squares.map(([name, calls]) => `the calls of ${name} grow from ${small.get(name) ?? 0} to ${calls}`),
  ];
}

type Crowd = (shop: Workshop, count: number) => Folder;

const repeat = (count: number, files: (at: number) => Folder): Folder =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => Object.entries(files(at))).flat());

/** Half of the tokens get Yes, and the other half Valid. */
const tokenFor = (shop: Workshop, contents: Contents, at: number, day: Day = days.stamped): Contents =>
  shop.token(contents, { unit: at % 2 === 0 ? 'audited' : 'unaudited', day });

/** Different documents, each with a token. */
const documentsAt =
  (paths: (at: number) => readonly [document: string, token: string]): Crowd =>
  (shop, count) =>
    repeat(count, (at) => {
      const [document, token] = paths(at);
      const text = shop.text(days.written);
      return { [document]: text, [token]: tokenFor(shop, text, at) };
    });

/** Identical documents. A token's path is null if that copy has none. */
const copiesAt =
  (paths: (at: number) => readonly [document: string, token: string | null]): Crowd =>
  (shop, count) => {
    const text = shop.text(days.written);
    return repeat(count, (at) => {
      const [document, token] = paths(at);
      return { [document]: text, ...(token !== null && { [token]: tokenFor(shop, text, at) }) };
    });
  };

const inMonthlyFolders = documentsAt((at) => [`${at}/invoice.txt`, `${at}/invoice.txt.tsr`]);

export const crowds: Readonly<Record<string, Crowd>> = {
  'documents in one folder': documentsAt((at) => [`${at}.txt`, `${at}.txt.tsr`]),
  'tokens that are named by a hash': documentsAt((at) => [`docs/${at}.txt`, `tokens/hash-${at}.tsr`]),
  'namesakes beside their tokens': inMonthlyFolders,
  'namesakes with tokens in sibling folders': documentsAt((at) => [`${at}/a.txt`, `${at}-tokens/a.txt.tsr`]),
  'namesakes that a browser has numbered': documentsAt((at) => [
    `a (${at + 1}).txt`,
    `a.txt (${at + 1}).tsr`,
  ]),
  'namesakes in a ZIP file': (shop, count) => ({ 'all.zip': zipped(inMonthlyFolders(shop, count)) }),
  'edited namesakes': (shop, count) => ({
    ...documentsAt((at) => [`${at}/a.txt`, `${at}-tokens/a.txt.tsr`])(shop, count),
    ...repeat(count, (at) => ({ [`${at}/a.txt`]: shop.text(days.theft) })),
  }),
  'copies with a token each': copiesAt((at) => [`${at}.txt`, `${at}.txt.tsr`]),
  'copies of which half have a token': copiesAt((at) => [`${at}.txt`, at % 4 < 2 ? `${at}.txt.tsr` : null]),
  'copies of one name with tokens elsewhere': copiesAt((at) => [`${at}/a.txt`, `tokens/${at}/a.txt.tsr`]),
  'copies of a document and of its token': (shop, count) => {
    const text = shop.text(days.written);
    const token = tokenFor(shop, text, 0);
    return repeat(count, (at) => ({ [`${at}/a.txt`]: text, [`${at}/a.txt.tsr`]: token }));
  },
  'tokens with a stamp each': (shop, count) =>
    repeat(count, (at) => {
      const text = shop.text(days.written);
      const token = tokenFor(shop, text, at);
      const renewal = tokenFor(shop, token, at, days.renewed);
      return { [`${at}/a.txt`]: text, [`${at}/a.txt.tsr`]: token, [`${at}/a.txt.tsr.tsr`]: renewal };
    }),
};
