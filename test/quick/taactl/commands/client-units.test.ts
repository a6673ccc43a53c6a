import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { directoryFor } from '../../../support/directory-for.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { taactl } from '../../../support/taactl/run.js';

test('add-unit warns of a key whose tokens are not judged, before it asks the cluster', async (t) => {
  const directory = directoryFor(t, 'taa-units-');
  const files = Object.entries({
    'short.crt': generateKeyPairSync('rsa', { modulusLength: 1024 }),
    'good.crt': generateKeyPairSync('ec', { namedCurve: 'P-256' }),
    'curve.crt': generateKeyPairSync('ec', { namedCurve: 'brainpoolP384r1' }),
  }).map(([name, { privateKey }]) => {
    writeFileSync(join(directory, name), unitCertificate(privateKey));
    return join(directory, name);
  });
  const { err } = await taactl(['client', 'add-unit', 'tsa-1', ...files]);
  const warnings = err.matchAll(/(\w+\.crt) has a key of the type (\S+)\. .*"not judged: this algorithm"/g);
  t.deepEqual(
    [...warnings].map(([, file, algorithm]) => `${file} ${algorithm}`),
    ['short.crt RSA-1024', 'curve.crt brainpoolP384r1'],
  );
});
