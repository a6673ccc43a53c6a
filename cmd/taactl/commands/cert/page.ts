/** `taactl cert page`: writes an HTML file that does what `taactl check` and `taactl cert verify` do, in a browser. */

import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { writePublicFile } from '#platform/files/atomic-file.js';
import { fileKinds } from '#platform/files/named-file.js';
import { readFileOf, readGenesisFile } from '#operations/operator/trust.js';
import { command } from '../../cli/options.js';
import { printFields } from '../../cli/settings.js';
import { optionalString, optionalStrings } from '../../../shared/options.js';
import { requireWritable } from '../../../shared/output/output.js';

export const pageCommand = command(
  'page',
  {
    summary: 'Write an HTML page that checks documents and certificates offline in a browser',
    details:
      'The page is one file, in English and Japanese. With --genesis on the command line, the page trusts only the TAAs that you name. Otherwise its visitors add the genesis, and type its fingerprint.',
    examples: ['taactl cert page --genesis genesis --out verify.html', 'taactl cert page'],
    offline: [],
  },
  (sub) =>
    sub.option('out', { ...optionalString('HTML file to write'), default: 'verify.html' }).option('genesis', {
      ...optionalStrings('build this signed genesis file into the page; may be given again'),
      nargs: 1,
    }),
  async (flags, session) => {
    const { checkPage } = await import('#verifier/pages/pages.js');
    const { refuseExisting } = await import('#operations/operator/new-files.js');
    // The genesis of a context is not taken, or its owner could no longer write the page that serves every TAA.
    const paths = flags.genesis ?? [];
    const [first, ...further] = paths.map((path) => hexOf(readGenesisFile(path).hash));
    const fingerprints = {
      ...(first !== undefined && { genesis: first }),
      ...(further.length > 0 && { furtherGeneses: further.join(' ') }),
    };
    const genesis = paths.map((path) => readFileOf('--genesis', path, fileKinds.genesis));
    const contents = bytesOf(checkPage({ genesis }));
    refuseExisting([flags.out]);
    requireWritable('--out', flags.out);
    await writePublicFile(flags.out, contents);
    const written = { file: flags.out, sha256: hexOf(sha256(contents)), ...fingerprints };
    printFields(session, { output: flags.output }, written);
  },
);
