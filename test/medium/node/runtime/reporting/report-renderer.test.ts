/** Tests that reports are rendered in a separate thread, and that a failure in that thread does not affect the node or the next report. */

import test from 'ava';
import { ReportRenderer } from '#node/runtime/reporting/report-renderer.js';
import { exampleReport } from '../../../../support/reporting/reports/example.js';

test('a report that cannot be laid out does not hold up the next, and closing ends what is under way', async (t) => {
  const { derived, names } = await exampleReport();
  const renderer = new ReportRenderer();
  const render = (file: Uint8Array) =>
    renderer.render({ file, language: 'en' }, () => Promise.resolve(names));
  const damaged = render(derived.file.subarray(1));
  const whole = render(derived.file);
  await t.throwsAsync(damaged, { any: true, message: /^CBOR / });
  const { pdf, csv, result } = await whole;
  t.regex(result, /一号機" failed 3 audits on 12 November \(UTC\)\.$/);
  t.regex(Buffer.from(pdf).toString('latin1'), /^%PDF.*%%EOF\s*$/s);
  t.true(Buffer.from(csv).toString().includes('二号機'));
  const late = render(derived.file);
  renderer.close();
  await t.throwsAsync(late, { name: 'AbortError' });
});
