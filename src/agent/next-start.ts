/**
 * Lists the problems that would keep the TSA from issuing after the agent's next start. The Debian package prints the list at an upgrade,
 * while the old agent still runs and the TSA's operator can still postpone the restart. The check only reads files, and opens no key.
 */

import { judgeSlew, slewSettingsOf } from '#sdk/chrony-slew.js';
import { readAgentFindings } from './check.js';
import type { AgentConfig } from './config.js';
import { finding } from './core/findings.js';
import type { AgentFinding } from './core/status.js';
import { chronyConfigurationOf, isLaboratory } from './identity.js';

/** The findings of the running agent about tokens that `gate.requireRegisteredUnit` withholds. */
const SIGNER_CODES = new Set([
  'UNITS_UNKNOWN',
  'NO_VALID_UNIT',
  'SIGNER_UNREGISTERED',
  'SIGNER_EXPIRED',
  'SIGNER_UNVERIFIABLE',
]);

export async function checkNextStart(config: AgentConfig): Promise<readonly AgentFinding[]> {
  return [...(await checkSlew(config)), ...checkSigners(config)];
}

async function checkSlew(config: AgentConfig): Promise<readonly AgentFinding[]> {
  const settings = slewSettingsOf(chronyConfigurationOf(config), isLaboratory(config));
  const verdicts = settings === null ? [] : await judgeSlew(settings);
  return verdicts
    .filter((verdict) => verdict.kind !== 'covered')
    .map(({ slew: { reason, remedy } }) => {
      const message = `the agent will stay closed after its next start: ${reason}; ${remedy}. If no chronyd runs on this host, add "chrony: { runs: false }" to agent.yaml instead`;
      return finding('problem', 'CHRONY_SLEW', message);
    });
}

function checkSigners({ gate, directory }: AgentConfig): readonly AgentFinding[] {
  if (gate?.requireRegisteredUnit !== true) return [];
  return (readAgentFindings(directory) ?? [])
    .filter(({ code }) => SIGNER_CODES.has(code))
    .map(({ code, message }) =>
      finding('problem', code, `the gate will withhold tokens after the agent's next start: ${message}`),
    );
}
