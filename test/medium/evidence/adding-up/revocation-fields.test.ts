/**
 * Tests that the sender of a document cannot mislead the verifier with a changed CRL, OCSP response or issuer's certificate. Each field is
 * removed, doubled or replaced in turn, with and without a forger's new signature. The sender has no key of the CA, and no genuine file
 * that revokes the unit. The right answer therefore follows from the files that the recipient already holds.
 */

import { Verifier } from '#verifier/index.js';
import {
  signedPartOf,
  signedWith,
  withEachDerFieldChanged,
} from '../../../support/answers/adding-up/der-fields.js';
import type { Changed } from '../../../support/answers/adding-up/fields.js';
import {
  makeRevocationWorld,
  type RevocationWorld,
} from '../../../support/answers/adding-up/revocation-world.js';
import { lazily } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { runs } from '../../../support/runs.js';
import { withStore } from '../../../support/verifier/validity.js';

const theWorld = lazily(makeRevocationWorld);

interface Reader {
  readonly who: string;
  readonly verifier: Verifier;
  /** What the sender adds to the changed file. */
  readonly sent: readonly Uint8Array[];
  readonly isRight: (answer: string, changed: Uint8Array) => boolean;
}

function readersIn(world: RevocationWorld): readonly Reader[] {
  const { root, ca, unit, forger, rootCrl, objections, crls, responses } = world;
  const holding = (verifier: Verifier, files: readonly Uint8Array[]): Verifier => {
    for (const file of files) verifier.addEvidence(file);
    return verifier;
  };
  const withTaa = (...files: Uint8Array[]) => holding(new Verifier(world.taa), [world.evidence, ...files]);
  const withRoot = (...files: Uint8Array[]) =>
    holding(new Verifier({ roots: [root.certificate] }), [rootCrl, ...files]);
  const withUnitAsRoot = (...files: Uint8Array[]) =>
    holding(new Verifier({ roots: [unit.certificate] }), files);
  const holdsSignedPart = (changed: Uint8Array, genuine: Uint8Array): boolean =>
    Buffer.from(changed).includes(Buffer.from(signedPartOf(genuine) as Uint8Array));
  const chain = [ca.certificate, forger.certificate];
  const clean = [crls.clean, responses.good];
  const objecting = Object.entries({ CRL: objections.crl, 'OCSP response': objections.response });
  return [
    {
      who: 'a TAA and a hold that has ended',
      verifier: withTaa(objections.hold, crls.clean, ca.certificate),
      sent: [forger.certificate],
      isRight: (answer) => answer === 'yes',
    },
    {
      who: 'a TAA alone',
      verifier: withTaa(),
      sent: [forger.certificate, crls.forged, responses.forged],
      isRight: (answer) => answer === 'yes',
    },
    {
      who: 'a root and a clean CRL',
      verifier: withRoot(crls.clean),
      sent: chain,
      isRight: (answer) => answer === 'valid',
    },
    {
      who: 'a root and no data about the unit',
      verifier: withRoot(),
      sent: chain,
      isRight: (answer, changed) =>
        answer === 'notShown' || (answer === 'valid' && clean.some((one) => holdsSignedPart(changed, one))),
    },
    {
      who: 'a root and no certificate of the CA',
      verifier: withRoot(crls.clean),
      sent: [],
      isRight: (answer, changed) =>
        answer === 'noEvidence' || (answer === 'valid' && holdsSignedPart(changed, ca.certificate)),
    },
    ...objecting.flatMap(([kind, objection]): readonly Reader[] => [
      {
        who: `a root and a revoking ${kind}`,
        verifier: withRoot(objection),
        sent: [...chain, ...clean],
        isRight: (answer) => answer === 'inDoubt',
      },
      {
        who: `the unit as a root, and a revoking ${kind}`,
        verifier: withUnitAsRoot(objection),
        sent: clean,
        isRight: (answer) => answer === 'inDoubt' || answer === 'notShown',
      },
      {
        who: `a TAA and a revoking ${kind}`,
        verifier: withTaa(objection),
        sent: clean,
        isRight: (answer) => answer === 'inDoubt' || answer === 'notShown',
      },
    ]),
  ];
}

const placements = {
  embedded: (invoice: Uint8Array, items: readonly Uint8Array[]) => [
    { name: 'a.pdf', open: () => withStore(invoice, ...items) },
  ],
  loose: (invoice: Uint8Array, items: readonly Uint8Array[]) => [
    { name: 'a.pdf', open: () => invoice },
    ...items.map((item, i) => ({ name: `${i}.crt`, open: () => item })),
  ],
};

function* changesOf(files: Readonly<Record<string, Uint8Array>>, { forger }: RevocationWorld) {
  for (const [name, original] of Object.entries(files))
    for (const { how, file } of withEachDerFieldChanged(original, files)) {
      yield { how: `${name} with ${how}`, file };
      yield { how: `${name} with ${how}, signed by the forger`, file: signedWith(file, forger.key) };
    }
}

/** Yields each wrong answer. @param step asks only every so many questions */
async function* wrongAnswers(changes: readonly Changed[], world: RevocationWorld, step: number) {
  const readers = readersIn(world);
  const questions = changes.flatMap((change) =>
    readers.flatMap((reader) =>
      Object.entries(placements).map(([where, place]) => ({ ...change, ...reader, where, place })),
    ),
  );
  for (const question of questions.filter((_, i) => i % step === 0)) {
    const { how, file, who, verifier, sent, isRight, where, place } = question;
    const results = await Array.fromAsync(
      verifier.checkFiles(place(world.invoice, [...sent, file]), world.date),
    );
    const answer = results.find((result) => result.file === 'a.pdf')?.answer ?? 'no result';
    if (!isRight(answer, file)) yield `${answer} for a reader with ${who}: ${how}, ${where}`;
  }
}

/** Primes, so that a run meets each reader and each placement. The full run also meets each change. */
const STEP = runs(3, 181);

for (const kind of ['crls', 'responses', 'issuers'] as const)
  test(`no changed field of ${kind} takes a Yes away, gives Valid, or lifts an objection`, async (t) => {
    t.timeout(3_600_000);
    const world = await theWorld();
    const whole = Object.entries(world[kind]).map(([how, file]) => ({ how, file }));
    const changes = [...changesOf(world[kind], world)];
    t.true(changes.length > 200);
    const wrong = [
      ...(await Array.fromAsync(wrongAnswers(whole, world, 1))),
      ...(await Array.fromAsync(wrongAnswers(changes, world, STEP))),
    ];
    t.deepEqual(wrong.slice(0, 10), []);
  });
