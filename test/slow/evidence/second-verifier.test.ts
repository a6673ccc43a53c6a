/**
 * Tests that the Python verifier in test/second-verifier accepts and refuses the same files as this program. That verifier implements
 * docs/reference/formats.md, and shares no code with this program. A difference is a mistake in one of the two verifiers, or in the
 * document.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { needs } from '../../support/needs.js';
import {
  byToken,
  cluster,
  confirmation,
  datedStories,
  honest,
  make,
  stories,
  witnessed,
  type CertificateStory,
} from '../../support/evidence/stories/certificate-stories.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { signGenesis } from '../../support/evidence/genesis-fixture.js';
import { hasPython, SecondVerifier, withoutPython } from '../../support/evidence/second-verifier.js';
import { directoryFor } from '../../support/directory-for.js';

const python = new SecondVerifier();
test.after.always(() => python.close());
const needsPython = hasPython ? test.serial : needs('python3', test.serial.skip);

interface Report {
  readonly verdict: 'verified' | 'refused';
  readonly reason?: string;
  readonly node?: string;
}

/** What the second verifier says of these files. @throws if it says nothing, or if its exit status differs */
async function reportOf(...files: readonly string[]): Promise<Report> {
  const { code, out } = await python.run('verify_receipt', ...files);
  const report = JSON.parse(out) as Report;
  if (code !== (report.verdict === 'verified' ? 0 : 4)) throw new Error(`exit status ${code} with ${out}`);
  return report;
}

const accepted: readonly CertificateStory[] = [
  ['as issued', {}, []],
  ['of an audit by token', byToken, []],
  ['with what confirmed the clock', witnessed('agree', 'suspected', confirmation), []],
];

needsPython(`the second verifier says what this one says${withoutPython}`, async (t) => {
  t.timeout(120_000);
  const directory = directoryFor(t, 'taa-second-verifier-');
  const file = (name: string, bytes: Uint8Array): string => {
    writeFileSync(join(directory, name), bytes);
    return join(directory, name);
  };
  const genesis = file('genesis', signGenesis(cluster.genesis, cluster.admin));
  for (const [why, story, codes] of [...accepted, ...stories, ...datedStories]) {
    const { verdict, reason } = await reportOf(genesis, file('receipt', make(story).receipt));
    t.is(verdict, codes.length === 0 ? 'verified' : 'refused', why);
    if (reason !== undefined) t.true((codes as readonly string[]).includes(reason), `${why}: ${reason}`);
  }
  const damaged = Uint8Array.from(honest.receipt, (byte, i) => (i === 1000 ? byte ^ 1 : byte));
  t.is((await reportOf(genesis, file('receipt', damaged))).verdict, 'refused');
});

needsPython(`it follows the members from the genesis as well${withoutPython}`, async (t) => {
  const receipt = fixture('formats/receipt-members.cbor');
  t.like(await reportOf(fixture('formats/members-genesis.cbor'), receipt), {
    verdict: 'verified',
    node: 'n4',
  });
  t.is((await reportOf(fixture('v1/genesis.cbor'), receipt)).verdict, 'refused');
});
