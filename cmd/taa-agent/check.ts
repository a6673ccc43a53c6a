/** `taa-agent check`: prints one line for each finding. */

import { checkConfigFile, checkHost, checkLog, checkOwnFiles, checkTokens } from '#agent/check.js';
import type { AgentConfig } from '#agent/config.js';
import { safeText } from '#base/safe-text.js';

/** @returns the exit code */
export async function check(config: AgentConfig): Promise<number> {
  const findings = [
    ...checkConfigFile(config),
    await checkOwnFiles(config),
    ...(await checkHost(config)),
    ...(await checkTokens(config)),
    ...(await checkLog(config)),
  ];
  for (const { level, code, message } of findings)
    process.stdout.write(`${level.padEnd(8)}${code}: ${safeText(message)}\n`);
  return findings.some(({ level }) => level === 'problem') ? 1 : 0;
}
