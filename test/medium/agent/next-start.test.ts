/** Tests that `taa-agent check --next-start` warns if, after a restart, the gate would withhold the tokens that the TSA signs today. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parseAgentConfig } from '#agent/config.js';
import { checkNextStart } from '#agent/next-start.js';
import { directoryFor } from '../../support/directory-for.js';

const GATE = { listen: '127.0.0.1:1', tsa: 'http://127.0.0.1:2/tsa' };

async function foretold(t: ExecutionContext, settings: object, ...codes: readonly string[]) {
  const directory = directoryFor(t);
  const state = {
    writtenMs: Date.now(),
    probing: { isClosed: false, trustedAt: null },
    faults: [],
    findings: codes.map((code) => ({ level: 'problem', code, message: 'its cause' })),
  };
  writeFileSync(join(directory, 'tokens.json'), JSON.stringify(state));
  const text = JSON.stringify({ directory, chrony: { runs: false }, ...settings });
  return (await checkNextStart(parseAgentConfig('agent.yaml', text))).map(({ code }) => code);
}

test('the check of the next start names each finding for which the gate will withhold tokens', async (t) => {
  for (const code of ['NO_VALID_UNIT', 'SIGNER_UNREGISTERED', 'SIGNER_EXPIRED', 'SIGNER_UNVERIFIABLE'])
    t.deepEqual(await foretold(t, { gate: GATE }, 'UNIT_EXPIRES', code), [code]);
});

test('the check of the next start ignores the signer if no gate would withhold its tokens', async (t) => {
  for (const settings of [{ probe: { tsa: GATE.tsa } }, { gate: { ...GATE, requireRegisteredUnit: false } }])
    t.deepEqual(await foretold(t, settings, 'SIGNER_UNREGISTERED'), []);
});
