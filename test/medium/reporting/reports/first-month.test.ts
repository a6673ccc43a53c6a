/** Tests how the pages of a subscriber's first month print the wait for the first audit, a TSA's stop and a stolen unit. */

import { createHash } from 'node:crypto';
import test from 'ava';
import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import { spkiOf } from '#platform/pki/signer.js';
import { readReportNames } from '#reporting/reports/log-names.js';
import { withoutDirections } from '#reporting/reports/rendering/page.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { at, MonthLog } from '../../../support/reporting/reports/month-log.js';
import { namesIn, novemberPages, pagesOf } from '../../../support/reporting/reports/pages.js';

/** The TSA is registered at minute 0, and passes its first audit at minute 100. */
function joinedLate(): LastHours {
  const log = new LastHours();
  log.idle(4, 96);
  log.audits(100, 110);
  return log;
}

test('the time before the first audit is not printed as time without a certificate', async (t) => {
  const log = joinedLate();
  log.audits(111, 240);
  t.like((await novemberPages(log)).rows, [{ 'Without certificate': 'none' }]);
  const { report } = await log.report('2026-11');
  t.true((report.content.devices[0]?.uncovered ?? 0n) > 0n, 'the stored report counts that time');
});

test('a later gap between certificates is printed all the same', async (t) => {
  const log = new MonthLog();
  const device = log.register('tsa', '2026-11-01');
  log.audit(device, 'tsa', '2026-11-05T12:00:00Z');
  const { rows } = await novemberPages(log);
  const { report } = await log.report('2026-11');
  const [, gap] = report.content.devices[0]?.gaps ?? [];
  const days = ((gap?.to ?? 0n) - (gap?.from ?? 0n)) / 86_400_000_000_000n;
  t.true(days > 20n);
  t.is(BigInt(parseInt(rows[0]?.['Without certificate'] ?? '')), days);
});

test('the incident of a TSA’s stop names that TSA, and begins when the stop took effect', async (t) => {
  const log = joinedLate();
  const stoppedAt = taiNs(at(minute(110.25)));
  log.cluster.now = stoppedAt;
  const stop = log.cluster.signed('ada', { command: 'stopClient', device: log.device, reason: 'repair' });
  log.cluster.now = at(minute(111));
  log.cluster.propose('n2', stop, { earliest: stoppedAt, latest: stoppedAt });
  log.idle(112, 240);
  const { text, page } = await novemberPages(log);
  t.notRegex(text, /service was stopped/);
  const rows = page.blocks.flatMap((block) => (block.kind === 'table' ? block.rows : []));
  const incident = rows.find(([title]) => title?.startsWith('Incident'));
  t.deepEqual(incident?.slice(0, 3), [
    'Incident (no. 1): a TSA was stopped without notice',
    'tsa-1',
    '2026-11-30 21:50:15',
  ]);
});

test('the pages name a stolen unit, or its key once the certificate is erased', async (t) => {
  const log = joinedLate();
  const unit = createUnit('Stolen', { notBefore: 1e9, notAfter: 4e9 });
  const body = encodeUnits([unit.certificate]);
  const bodySalt = new Uint8Array(16);
  const details = sha256(concat([bodySalt, body]));
  const { device } = log;
  log.cluster.order('ada', { command: 'registerUnits', device, replaces: null, details }, { body, bodySalt });
  const spki = spkiOf(unit.key);
  const uses = { units: [device], node: null, retired: null };
  const doubt = log.order(minute(111), {
    command: 'compromiseKey',
    spki,
    since: null,
    uses,
    reason: 'theft',
  });
  log.order(minute(111), { command: 'registerUnits', device, replaces: details, details: null });
  log.audits(112, 240);
  const { report } = await log.november();
  const hashOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

  const readBody = (hash: Uint8Array) => Promise.resolve(hexOf(hash) === hexOf(details) ? body : null);
  const { names } = await readReportNames(log.upTo(), readBody, report, subjectOf);
  const name = `CN=Stolen (SHA-256 ${hashOf(unit.certificate).slice(0, 16)})`;
  const lines = withoutDirections(pagesOf(report, names).text).split('\n');
  t.is(
    lines.find((line) => line.includes('stolen unit')),
    `The stolen unit of doubt no. ${doubt}: ${name}`,
  );
  t.true(pagesOf(report, names, 'ja').text.includes(name));
  t.true(pagesOf(report, await namesIn(log, report)).text.includes(`SPKI SHA-256 ${hashOf(spki)}`));
});
