/** Tests the summary box at the top of each monthly report through a year of ordinary events, which one subscriber handles as the guides say. */

import test from 'ava';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { generateKey } from '#platform/pki/signer.js';
import { unitCertificate } from '../../support/evidence/token-maker.js';
import { Calendar } from '../../support/reporting/reports/calendar.js';
import { at } from '../../support/reporting/reports/month-log.js';
import { keyOf } from '../../support/state-machine/cluster.js';

function setUnits(log: Calendar, device: string, label: string, certificates: readonly Uint8Array[]): void {
  const { cluster } = log;
  cluster.now = at(log.until(label));
  const body = encodeUnits(certificates);
  const bodySalt = cluster.random.bytes(16);
  const replaces = cluster.stateMachine.device(device)?.standing?.units ?? null;
  const order = {
    command: 'registerUnits',
    device,
    replaces,
    details: sha256(concat([bodySalt, body])),
  } as const;
  const step = cluster.order('ada', order, { body, bodySalt });
  if (!step.accepted) throw new Error(step.reason);
}

/** What happens in each month, in the order of the months. */
function ordinaryYear(log: Calendar): Readonly<Record<string, () => void>> {
  const unitKey = generateKey('ecdsa-p256');
  const unit = unitCertificate(unitKey);
  const renewed = unitCertificate(unitKey, { serial: 8 });
  const nextUnit = unitCertificate(generateKey('ecdsa-p256'), { serial: 9 });
  let first = '';
  const suspend = (key: string, label: string): void => {
    const order = { device: first, spki: keyOf(key), reason: 'no longer used' };
    log.order(log.until(label), { command: 'suspendCredential', ...order });
  };
  return {
    // The TSA is registered at the end of January, and started in February.
    '2027-01': () => {
      first = log.register('first', log.until('2027-01-25T03:00:00Z'));
      setUnits(log, first, '2027-01-25T03:10:00Z', [unit]);
    },
    '2027-02': () => log.start(first, 'first', '2027-02-08T03:00:00Z'),
    '2027-03': () => {
      const order = { device: first, spki: keyOf('new'), reason: 'a new key' };
      log.order(log.until('2027-03-10T03:00:00Z'), { command: 'addCredential', ...order });
      log.start(first, 'new', '2027-03-10T04:00:00Z');
      suspend('first', '2027-03-11T03:00:00Z');
    },
    '2027-04': () => setUnits(log, first, '2027-04-12T03:00:00Z', [unit, renewed]),
    '2027-05': () => {
      setUnits(log, first, '2027-05-12T03:00:00Z', [renewed, nextUnit]);
      setUnits(log, first, '2027-05-14T03:00:00Z', [nextUnit]);
    },
    '2027-06': () => void log.register('spare', log.until('2027-06-15T03:00:00Z')),
    // The TAA is upgraded, and then the agent, which comes back a few seconds after its lease has ended.
    '2027-07': () => {
      log.raise(log.until('2027-07-06T03:00:00Z'), 11);
      log.until('2027-07-07T03:00:00Z');
      log.running.delete(first);
      log.start(first, 'new', '2027-07-07T12:00:03Z');
    },
    '2027-08': () => {
      const order = {
        from: at('2027-08-21T18:30:00Z'),
        until: at('2027-08-21T20:30:00Z'),
        reason: 'power inspection',
      };
      const scope = { of: 'site', name: log.cluster.genesis.members[0]?.site ?? '' } as const;
      log.order(log.until('2027-08-02T03:00:00Z'), { command: 'suspendService', scope, ...order });
    },
    '2027-09': () => {
      const order = { from: at('2027-09-18T18:24:00Z'), until: at('2027-09-18T20:24:00Z'), reason: 'a move' };
      const scope = { of: 'all', name: '' } as const;
      log.order(log.until('2027-09-02T03:00:00Z'), { command: 'suspendService', scope, ...order });
      log.start(first, 'new', '2027-09-18T20:24:20Z');
    },
    '2027-10': () => void log.join('second', '2027-10-05T03:00:00Z'),
    '2027-11': () => {
      const order = {
        scope: { of: 'device', name: first },
        from: at('2028-02-20'),
        reason: 'replaced',
      } as const;
      log.order(log.until('2027-11-16T03:00:00Z'), { command: 'terminateService', ...order });
      suspend('new', '2027-11-16T03:00:10Z');
      log.running.delete(first);
    },
    '2027-12': () => undefined,
  };
}

const NOTHING = 'Nothing, except to keep this report.';

/** The months that are not green with nothing to do. */
const exceptions: Readonly<Record<string, { tone: string; advice: readonly string[] }>> = {
  '2027-01': {
    tone: 'neutral',
    advice: [
      'None of your TSAs was ready for service at the end of the month. To issue time-stamps, start tsa-1 with a key that the TAA accepts.',
    ],
  },
  '2027-07': {
    tone: 'good',
    advice: ['Unless you switched tsa-1 off on purpose, check the host and its connection to the TAA.'],
  },
  '2027-09': { tone: 'bad', advice: [NOTHING] },
};

const dateWithoutZone = {
  en: /\b\d{1,2} (January|February|March|April|May|June|July|August|September|October|November|December)\b(?! (\d{4} )?(to |\(UTC\)))/,
  ja: /月\d+日(?!～|（UTC）)|～\d+日(?!（UTC）)/,
} as const;

test('an ordinary year is red only in the month in which service was lost, and its advice undoes nothing', async (t) => {
  t.timeout(900_000);
  const log = new Calendar('2027-01-20', 10);
  for (const [month, happen] of Object.entries(ordinaryYear(log))) {
    happen();
    const pages = await log.month(month);
    const english = pages.in('en');
    const { tone, advice } = english;
    t.deepEqual({ tone, advice }, exceptions[month] ?? { tone: 'good', advice: [NOTHING] }, month);
    if (month === '2027-09')
      t.is(english.sentence, 'tsa-1 was without service for 2 h: service interrupted as announced.');
    else if (month !== '2027-01') t.regex(english.text, /vailability\n(100\.000|99\.999) %/, month);
    for (const language of ['en', 'ja'] as const) {
      const box = pages.in(language);
      const opening = [box.sentence, ...box.advice, ...box.others].join('\n');
      t.is(box.tone, tone);
      t.notRegex(opening, dateWithoutZone[language]);
      t.log(`${month} ${tone}\n${opening}`);
    }
  }
});
