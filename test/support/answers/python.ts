/** Has the Python verifier judge samples of the worlds' tokens. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SecondVerifier } from '../verify/second-verifier.js';
import type { Sample } from './check.js';
import type { Summary } from './summary.js';

/** Adds each different answer to the summary as a violation. */
export async function compareWithPython(
  seed: number,
  samples: readonly Sample[],
  summary: Summary,
): Promise<void> {
  const [python, directory] = [new SecondVerifier(), mkdtempSync(join(tmpdir(), 'taa-answers-'))];
  const save = (bytes: Uint8Array, name: string | number): string => {
    const path = join(directory, String(name));
    writeFileSync(path, bytes);
    return path;
  };
  try {
    for (const { genesisFile, token, files, answer, wrongClock } of samples) {
      const [bracket = '', ...further] = files.map(save);
      const options = ['--token', save(token, 'token'), ...further.flatMap((file) => ['--with', file])];
      const { out, err } = await python.run(
        'verify_moment',
        save(genesisFile, 'genesis'),
        bracket,
        ...options,
      );
      summary.compared += 1;
      const printed = JSON.parse(out || '{}') as Partial<Sample>;
      if (printed.answer !== answer || printed.wrongClock !== wrongClock)
        summary.violations.push({
          seed,
          property: 'Python agrees',
          detail: `it prints ${(out + err).trim()} for "${answer}" with the wrong clock ${wrongClock ?? 'none'}`,
        });
    }
  } finally {
    python.close();
    rmSync(directory, { recursive: true });
  }
}
