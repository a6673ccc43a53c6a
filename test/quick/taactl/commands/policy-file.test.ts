import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { readPolicyFile } from '../../../../cmd/taactl/commands/policy/file.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-policy-'));
test.after.always(() => rmSync(directory, { recursive: true }));

test('an OID that YAML takes for a number is refused with the advice to quote it', async (t) => {
  const file = join(directory, 'policy.yaml');
  writeFileSync(file, 'policyOid: 1.20\n');
  await t.throwsAsync(readPolicyFile(file), {
    message: /policyOid must be a string; put it in quotes: policyOid: "1\.20"$/,
  });
  writeFileSync(file, 'policyOid: "1.20"\n');
  t.deepEqual(await readPolicyFile(file), { policyOid: '1.20' });
});

test('a value out of range is refused with its key and the accepted values', async (t) => {
  const file = join(directory, 'range.yaml');
  for (const [text, advice] of [
    ['reportDay: 31', 'reportDay: write a whole number from 1 to 28'],
    ['drillDays: { restore: 30 }', 'drillDays.restore: write a whole number from 31 to 366'],
    ['drillDays: { restore: 92d }', 'drillDays.restore is a whole number from 31 to 366, without a unit'],
    ['tokenAudit: { maxDelay: 2min }', 'tokenAudit.maxDelay: write 1 ns to 1 min'],
    ['approvals: 2', 'approvals: write its keys below it; the keys are permits, routine'],
  ] as const) {
    writeFileSync(file, text);
    await t.throwsAsync(readPolicyFile(file), { message: `${file}: ${advice}` });
  }
});
