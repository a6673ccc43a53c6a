/** Has the Python verifier judge a sample of the simulated tokens, for comparison with the TypeScript verifier. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isCovered } from '#evidence/moment/rules/answer.js';
import { SecondVerifier } from '../evidence/second-verifier.js';
import type { Sample } from './check.js';
import type { Summary } from './summary.js';

/**
 * Adds each different answer to the summary as a violation.
 * @param shared saves the start of Python, and stays open
 */
export async function compareWithPython(
  seed: number,
  samples: readonly Sample[],
  summary: Summary,
  shared?: SecondVerifier,
): Promise<void> {
  const python = shared ?? new SecondVerifier();
  const directory = mkdtempSync(join(tmpdir(), 'taa-answers-'));
  const save = (bytes: Uint8Array, name: string | number): string => {
    const path = join(directory, String(name));
    writeFileSync(path, bytes);
    return path;
  };
  try {
    for (const { genesisFile, token, files, answer, isConfirmed, wrongClock } of samples) {
      const [bracket = '', ...further] = files.map(save);
      // The samples were judged without a present time, and at time 0 no evidence is old.
      const options = [
        '--now',
        '0',
        '--token',
        save(token, 'token'),
        ...further.flatMap((file) => ['--with', file]),
      ];
      const expect = async (expected: string, ...demand: readonly string[]): Promise<void> => {
        const words = [save(genesisFile, 'genesis'), bracket, ...options, ...demand];
        const { out, err } = await python.run('verify_moment', ...words);
        const printed = JSON.parse(out || '{}') as Partial<Sample>;
        if (printed.answer !== expected || printed.wrongClock !== wrongClock)
          summary.violations.push({
            seed,
            property: 'Python agrees',
            detail: `${['verify_moment', ...demand].join(' ')} prints ${(out + err).trim()} for "${expected}" with the wrong clock ${wrongClock ?? 'none'}`,
          });
      };
      summary.compared += 1;
      await expect(answer);
      if (isCovered(answer)) await expect(isConfirmed ? answer : 'notShown', '--confirmed');
    }
  } finally {
    if (shared === undefined) python.close();
    rmSync(directory, { recursive: true });
  }
}
