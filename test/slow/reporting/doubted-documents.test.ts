/**
 * Tests that a monthly report's advice on which documents to check covers every token that a verifier puts in doubt. The test reads the
 * dates from the advice as a customer would.
 */

import test from 'ava';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { reportClockFault, thefts, unitKey } from '../../support/evidence/stories/answer-stories.js';
import { AuditedDevice } from '../../support/evidence/audited-device.js';
import { GATE } from '../../support/evidence/stories/recording-stories.js';
import { makeToken, unitCertificate } from '../../support/evidence/token-maker.js';
import { Scene, UNIT } from '../../support/evidence/stories/token-stories.js';
import { at, MonthLog } from '../../support/reporting/reports/month-log.js';
import { namesIn, pagesOf } from '../../support/reporting/reports/pages.js';
import { keyOf, S } from '../../support/state-machine/cluster.js';
import { askAudits } from '../../support/evidence/asking.js';

const recordingKey = generateKey('ecdsa-p256');
const RECORDING = { certificate: { serial: 9 } };
const HOUR = 3_600n * S;

/** A time on a day that is counted from 1 December 2026, so day 32 is 1 January. */
const label = (day: number, hour: number): string =>
  new Date(Date.UTC(2026, 11, day, hour)).toISOString().replace('.000', '');

const genTimeOf = (day: number, hour: number): string => label(day, hour).replace(/[-:T]/g, '');

interface Stamp {
  readonly day: number;
  readonly token: Uint8Array;
}

/** What is found out at 14:00 on the last day of the period. The period begins at 03:00 on its first day. */
type Cause = (tsa: AuditedDevice, since: TaiNs) => void;

const causes: Readonly<Record<string, Cause>> = {
  'a stolen unit': thefts.unitKey,
  'a stolen unit that records': (tsa, since) => {
    const uses = { units: [tsa.device], node: null, retired: null };
    tsa.order({ command: 'compromiseKey', spki: spkiOf(recordingKey), since, uses, reason: 'stolen' });
  },
  'a stolen key of the TSA': (tsa, since) => {
    tsa.order({ command: 'addCredential', device: tsa.device, spki: keyOf('next') });
    thefts.deviceKey(tsa, since);
  },
  'a stolen key of a node': thefts.nodeKey,
  'a faulty clock of a node': (tsa) => {
    tsa.audit();
    tsa.wait(60n * S);
    reportClockFault(tsa, 'n1');
  },
  'a wrong clock of the TSA': (tsa, since) =>
    tsa.order({
      command: 'addDoubt',
      device: tsa.device,
      since,
      until: taiNs(tsa.cluster.now),
      reason: 'a call',
    }),
  'a failed audit': (tsa) => void tsa.audit(60n * S),
  'a recovery': (tsa) => tsa.recover(8n * HOUR),
};

/** After these, the story's TSA or node has no key with which to go on. */
const ENDS_AUDITS = ['a stolen key of the TSA', 'a stolen key of a node'];

interface Timing {
  readonly period: readonly [first: number, last: number];
  /** The days on which the TSA is audited at noon. It stamps documents at 13:00 and 18:00 on every day. */
  readonly audited: readonly number[];
  readonly month: string;
}

const timings: Readonly<Record<string, Timing>> = {
  'daily audits': { period: [10, 11], audited: [6, 7, 8, 9, 10, 11, 12, 13, 14, 15], month: '2026-12' },
  'pauses around the period': { period: [10, 11], audited: [3, 4, 10, 11, 17, 18], month: '2026-12' },
  'a period at the start of a month': {
    period: [32, 33],
    audited: [25, 26, 32, 33, 34, 35],
    month: '2027-01',
  },
  'a period at the end of a month': { period: [30, 31], audited: [28, 29, 30, 31, 36, 37], month: '2026-12' },
};

function tell(title: string, { period: [first, last], audited }: Timing) {
  const scene = new Scene(new AuditedDevice(SUPPORTED_VERSION, 24n * HOUR));
  const { tsa } = scene;
  const log = Object.assign(new MonthLog(), { cluster: tsa.cluster });
  tsa.interlock = GATE;
  tsa.units([UNIT, unitCertificate(recordingKey, RECORDING.certificate)], [sha256(spkiOf(recordingKey))]);
  const stamps: Stamp[] = [];
  let isAudited = true;
  for (let day = 1; day <= 40; day++) {
    log.synchronised('n1', label(day, 0));
    tsa.cluster.now = at(label(day, 12));
    if (isAudited && audited.includes(day)) tsa.audit();
    if (day >= Math.min(...audited) && day <= Math.max(...audited)) {
      const genTime = genTimeOf(day, 13);
      const recorded = makeToken(recordingKey, { ...RECORDING, genTime });
      const unlisted = makeToken(recordingKey, { ...RECORDING, genTime, accuracySeconds: 2 });
      tsa.cluster.now = at(label(day, 13)) + 10n * S;
      if (isAudited) tsa.recordTokens([recorded], day % 2 === 0 ? 'confirmed' : 'plain');
      const ordinary = makeToken(unitKey, { genTime: genTimeOf(day, 18) });
      stamps.push(...[recorded, unlisted, ordinary].map((token) => ({ day, token })));
    }
    if (day !== last) continue;
    tsa.cluster.now = at(label(day, 14));
    causes[title]?.(tsa, at(label(first, 3)));
    isAudited = !ENDS_AUDITS.includes(title);
  }
  log.synchronised('n1', '2027-02-02');
  return { scene, log, stamps };
}

async function daysInDoubt(scene: Scene, stamps: readonly Stamp[]): Promise<readonly number[]> {
  const days = new Set<number>();
  for (const { day, token } of stamps) {
    if (days.has(day)) continue;
    scene.token = token;
    const judged = askAudits((await scene.fetch()).files, { token }, scene.tsa.trust, nodeVerifier);
    if (!judged.ok) throw new Error(judged.message);
    if (judged.answer === 'inDoubt') days.add(day);
  }
  return [...days];
}

/** The first and the last day that a line of advice asks to check; null if the line asks for no check. */
function daysToCheck(line: string): readonly [number, number] | null {
  if (/^Check all documents that .*, whatever their date/.test(line)) return [-Infinity, Infinity];
  const when = /^Check all documents whose time-stamp is dated (.*?)\. /.exec(line)?.[1];
  if (when === undefined) return null;
  const dates = [...when.matchAll(/\b(\d{1,2})\b(?: (November|December|January))?/g)];
  const daysBefore: Record<string, number> = { November: -30, December: 0, January: 31 };
  const [first = NaN, last = NaN] = dates.map(
    ([, day, month = dates.at(-1)?.[2] ?? '']) => Number(day) + (daysBefore[month] ?? NaN),
  );
  if (when.startsWith('until')) return [-Infinity, first];
  return [first, when.endsWith(' on') ? Infinity : last];
}

for (const title of Object.keys(causes))
  for (const [timingTitle, timing] of Object.entries(timings))
    test(`the advice covers every token in doubt after ${title}, with ${timingTitle}`, async (t) => {
      const { scene, log, stamps } = tell(title, timing);
      const { report } = await log.report(timing.month);
      const { advice } = pagesOf(report, await namesIn(log, report));
      const ranges = advice.map(daysToCheck).filter((range) => range !== null);
      const doubted = await daysInDoubt(scene, stamps);
      t.log(doubted.join(' '), ranges);
      t.not(doubted.length, 0);
      t.deepEqual(
        doubted.filter((day) => !ranges.some(([first, last]) => first <= day && day <= last)),
        [],
        advice.join('\n'),
      );
    });

test('with daily audits, the advice adds two days on each side of the period, in both languages', async (t) => {
  const { log } = tell('a wrong clock of the TSA', timings['daily audits'] as Timing);
  const { report } = await log.report('2026-12');
  const names = await namesIn(log, report);
  t.regex(pagesOf(report, names).advice.join(), /dated from 8 to 13 December \(UTC\)\./);
  t.regex(pagesOf(report, names, 'ja').advice.join(), /日付が12月8日～13日（UTC）の文書/);
});

test('the earlier month of a stolen unit advises checking all documents, until the doubt is withdrawn', async (t) => {
  const { log, scene } = tell('a stolen unit', { period: [30, 33], audited: [29, 30], month: '2026-12' });
  const adviceOn = async (month: string): Promise<string> => {
    const { report } = await log.report(month);
    return pagesOf(report, await namesIn(log, report)).advice.join();
  };
  t.regex(await adviceOn('2026-12'), /Check all documents that tsa-1 stamped, whatever their date/);
  const doubt = log.cluster.stateMachine.doubts().doubts[0]?.id ?? 0;
  scene.tsa.order({ command: 'withdrawDoubt', doubt, reason: 'found in the other safe' });
  for (const month of ['2026-12', '2027-01']) t.notRegex(await adviceOn(month), /Check all documents/);
});
