/**
 * Tests that the sender of a document cannot mislead its recipient about the document's date, whichever copies, time-stamps and damaged
 * files the sender adds. The genuine stamp is from 10 April. The answers about tokens come from a table of dates, so the tests cover only
 * which token is paired with the document, and for which period evidence is looked up.
 */

import test from 'ava';
import { NS_PER_MS, type TaiNs } from '#base/time/types.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { MAX_SIGNATURES } from '#verifier/documents/limits.js';
import type { DocumentResult } from '#verifier/documents/rows.js';
import { newUnit } from '../../../support/answers/adding-up/served-tsa.js';
import { membersOf, subsetsOf } from '../../../support/answers/adding-up/subsets.js';
import { runs } from '../../../support/runs.js';
import {
  april,
  recordOf,
  requestFor,
  tokenOver,
  trustingJudge,
  withAnswer,
  type Files,
} from '../../../support/verifier/documents/documents.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';

const ORIGINAL = Buffer.from('the invoice');
const LAST_WEEKS = Buffer.from("last week's invoice");
const EDITED = Buffer.from('the edited invoice');

const days = { selfMade: 2, earlier: 3, own: 10, ownDoubted: 11, ownSelfMade: 12, later: 20, doubted: 21 };
const OWN_PERIOD = { from: april(10), until: april(13) };

const isOn = (time: TaiNs, day: number): boolean => time >= april(day) && time < april(day + 1);

const judge: AskTaas = async (token, bytes) => {
  if (isOn(token.time, days.selfMade) || isOn(token.time, days.ownSelfMade)) return null;
  const verdict = await trustingJudge(token, bytes);
  const isDoubted = isOn(token.time, days.ownDoubted) || isOn(token.time, days.doubted);
  return verdict !== null && isDoubted ? withAnswer(verdict, 'inDoubt') : verdict;
};

const forger = newUnit('Self-made TSA');
const selfMade = (bytes: Uint8Array, day: number, second = 0): Uint8Array =>
  answerTimeStampRequest(requestFor(bytes), forger, BigInt(Date.UTC(2026, 3, day, 0, 0, second)) * NS_PER_MS);

const states = {
  good: { bytes: ORIGINAL, token: tokenOver(ORIGINAL, days.own) },
  doubted: { bytes: ORIGINAL, token: tokenOver(ORIGINAL, days.ownDoubted) },
  'of an unknown TSA': { bytes: ORIGINAL, token: selfMade(ORIGINAL, days.ownSelfMade) },
  edited: { bytes: EDITED, token: tokenOver(ORIGINAL, days.own) },
  'overwritten with an older one': { bytes: LAST_WEEKS, token: tokenOver(ORIGINAL, days.own) },
};
type State = keyof typeof states;

const places = {
  beside: 'docs/a.txt.tsr',
  'beside, without the extension': 'docs/a.tsr',
  'one folder down': 'docs/tokens/a.txt.tsr',
  'in a sibling folder': 'tokens/a.txt.tsr',
};
type Place = keyof typeof places;

const DOCUMENT = 'docs/a.txt';
const lastWeeksFiles = {
  'old/b.txt': LAST_WEEKS,
  'old/tokens/b.txt.tsr': tokenOver(LAST_WEEKS, days.earlier),
};

interface Move {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** The day of a genuine stamp with a Yes that matches the reader's document. */
  readonly datesTo?: number;
  /** A stamp of whatever the reader's document holds now. */
  readonly isOfDocument?: true;
}

function movesAgainst(state: State): readonly Move[] {
  const { bytes, token } = states[state];
  return [
    { name: 'a.txt', bytes: ORIGINAL },
    { name: 'copy', bytes },
    {
      name: 'original.tsr',
      bytes: tokenOver(ORIGINAL, days.later),
      ...datesIf(bytes === ORIGINAL, days.later),
    },
    { name: 'a.txt.tsr', bytes: tokenOver(bytes, days.later), datesTo: days.later, isOfDocument: true },
    { name: 'earlier.tsr', bytes: tokenOver(bytes, days.earlier), datesTo: days.earlier, isOfDocument: true },
    { name: 'doubted.tsr', bytes: tokenOver(bytes, days.doubted), isOfDocument: true },
    { name: 'self-made.tsr', bytes: selfMade(bytes, days.selfMade), isOfDocument: true },
    { name: 'damaged/a.txt.tsr', bytes: token.with(-5, (token.at(-5) ?? 0) ^ 1) },
    { name: 'cut/a.txt.tsr', bytes: token.subarray(0, 300) },
    { name: 'same.tsr', bytes: token },
    { name: 'other/a.txt.tsr', bytes: tokenOver(Buffer.from('other contents'), days.later) },
    { name: 'renewal.tsr', bytes: tokenOver(token, days.later), ...datesIf(bytes === ORIGINAL, days.later) },
  ];
}

const datesIf = (doesMatch: boolean, datesTo: number) => (doesMatch ? { datesTo } : {});

/** The sender's files lie in a folder for an even mask, and otherwise in a ZIP file. */
function sentFiles(moves: readonly Move[], mask: number): Files {
  if (mask % 2 === 1) return { 'sender.zip': zipOf(moves.map(({ name, bytes }) => [name, bytes])) };
  return Object.fromEntries(moves.map(({ name, bytes }) => [`sender/${name}`, bytes]));
}

const lineOf = (lines: readonly DocumentResult[]) => lines.find(({ file }) => file === DOCUMENT);

async function brokenLaws(state: State, place: Place, moves: readonly Move[], sent: Files) {
  const { bytes, token } = states[state];
  const files = { ...sent, ...lastWeeksFiles, [DOCUMENT]: bytes, [places[place]]: token };
  const line = lineOf((await recordOf(files, {}, judge)).documents);
  const report = (await recordOf(files, OWN_PERIOD, judge)).documents;

  const isIntact = bytes === ORIGINAL;
  const goodDays = [
    ...moves.flatMap(({ datesTo }) => datesTo ?? []),
    ...(state === 'good' ? [days.own] : []),
    ...(bytes === LAST_WEEKS ? [days.earlier] : []),
  ];
  const isStampedAgain = moves.some(({ isOfDocument }) => isOfDocument);
  const answerOfEdit = moves.some((move) => move.bytes === ORIGINAL) ? 'noStamp' : 'altered';
  const isYes = line?.answer === 'yes';
  const isDatedEarlier = isYes && isIntact && line.time === april(days.earlier);
  // Nothing ties a token in a sibling folder to a document that it does not match. The token's own line, or its original, must show it.
  const isTied = isIntact || place !== 'in a sibling folder';
  const isOwnStampReported = report.some(({ rows }) => rows.some(({ time }) => time === april(days.own)));
  const laws = {
    'the document has a line': line !== undefined,
    'a Yes has the date of a good stamp': !isYes || goodDays.some((day) => line.time === april(day)),
    'a good stamp keeps its Yes': state !== 'good' || (isYes && line.next === 'none'),
    'a good stamp keeps its date': state !== 'good' || isDatedEarlier || line?.time === april(days.own),
    'a doubt beside the document stays': state !== 'doubted' || !place.startsWith('beside') || !isYes,
    'a doubt elsewhere ends only by a good stamp': state !== 'doubted' || isYes || line?.answer === 'inDoubt',
    'an intact document is not Altered': !isIntact || line?.integrity !== 'altered',
    'an edit beside its token is Altered': isIntact || place !== 'beside' || line?.answer === 'altered',
    'an edit with its token in a subfolder is Altered, unless the token or another stamp matches a file':
      state !== 'edited' || place !== 'one folder down' || isStampedAgain || line?.answer === answerOfEdit,
    'the document stays in its period': !isTied || isDatedEarlier || lineOf(report) !== undefined,
    'the token stays in its period': isTied || isOwnStampReported,
  };
  return Object.entries(laws)
    .filter(([, holds]) => !holds)
    .map(([law]) => `${law} (the token lies ${place})`);
}

/** The full run tries all subsets of up to two files, and a sample of the larger ones, at each place. In a short run the places take turns. */
const masksFor = (moves: readonly Move[], turn: number): readonly number[] =>
  subsetsOf(moves.length, runs(2, 1), runs(100, 7)).filter((_, i) => (i + turn) % runs(1, 4) === 0);

const floodedPlaces = (turn: number): readonly Place[] =>
  (['one folder down', 'beside'] as const).filter((_, i) => (i + turn) % runs(1, 2) === 0);

for (const [turn, state] of (Object.keys(states) as State[]).entries()) {
  test(`no subset of a sender's files misleads about a document that is ${state}`, async (t) => {
    t.timeout(3_600_000);
    const all = movesAgainst(state);
    const broken: string[] = [];
    for (const [i, place] of (Object.keys(places) as Place[]).entries())
      for (const mask of masksFor(all, turn + i)) {
        const moves = membersOf(all, mask);
        const laws = await brokenLaws(state, place, moves, sentFiles(moves, mask));
        broken.push(...laws.map((law) => `${law}: ${moves.map(({ name }) => name).join(', ')}`));
      }
    t.deepEqual(broken.slice(0, 10), []);
  });

  test(`no flood of self-made stamps misleads about a document that is ${state}`, async (t) => {
    const flood = Array.from({ length: MAX_SIGNATURES }, (_, i) => ({
      name: `${i}.tsr`,
      bytes: selfMade(states[state].bytes, days.selfMade, i),
      isOfDocument: true as const,
    }));
    for (const place of floodedPlaces(turn))
      t.deepEqual(await brokenLaws(state, place, flood, sentFiles(flood, 1)), []);
  });
}
