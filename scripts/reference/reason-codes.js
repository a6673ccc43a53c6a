// Writes the reference of the reason codes. The meaning of a code is the comment of its row, which no program carries at run time.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { code, compiled, made, root, table } from './markdown.js';

const SOURCE = 'src/evidence/reasons/table.ts';

const introduction = `\`reasonCodes\` tells a program why an answer is what it is. The key is in each result of \`Verifier\`, in each document and row of
\`taactl check -o json\`, and in \`taactl cert verify -o json\`. A released code keeps its name and its meaning. Later releases may add codes, so
ignore a code that you do not know.

**Accept a document by \`next\` and \`answer\`, never by a code.** For example, a changed document can have \`CLOCK_VOUCHED\`, because that code
is only about its stamp. Use the codes to explain an answer in your own words:

\`\`\`js
const { next, reasonCodes } = await verifier.checkDocument(document, new Date());
if (next === 'none') console.log('Accepted.');
else if (reasonCodes.includes('TSA_KEY_STOLEN')) console.log('The key of your time-stamping service was stolen.');
else if (reasonCodes.includes('TSA_STOPPED')) console.log('Your time-stamping service was stopped at that time.');
\`\`\`

The codes of a document come in the order of the sentences of its \`reason\`. A code that belongs to another stamp of the document is only in
the row of that stamp.

The first of these rules that applies gives \`next\`:

1. A final Yes has \`none\`. No and Altered have \`askSender\`, and Valid has \`unaudited\`.
2. If \`missingLists\` names a list, the step is \`fetchLists\`.
3. If the TAA has yet to decide about the doubt, the step is \`wait\`.
4. Otherwise the most urgent step of the [advice](#advice) counts, in the order \`askSender\`, \`askForProof\`, \`fetchEvidence\`, \`wait\`. Without
   advice, the step of a cause counts, and without that, \`askSender\`.

\`fetchEvidence\` reads \`wait\` until \`askAgainAt\`. If the document itself fails, the codes about its clock give no step. A reader that
[cannot reach the TAA's web server](check.md) says \`fetchEvidence\` even beside a Yes. A
[sign of an edit](check.md#warnings) turns \`none\` and \`wait\` into \`review\`.`;

export async function reasonCodesPage() {
  const { reasonTable } = await compiled('evidence/reasons/table.js');
  const [, ...sections] = readFileSync(join(root, SOURCE), 'utf8').split(/^ {2}\/\/\/ /m);
  const tables = sections.map((section) => {
    const rows = [...section.matchAll(/^ {2}\/\*\* (.+) \*\/\n {2}([A-Z_]+):/gm)].map(([, meaning, name]) => {
      const { next } = reasonTable[name];
      return [code(name), meaning, next === null ? '' : code(next)];
    });
    return `## ${section.slice(0, section.indexOf('\n'))}\n\n${table(['Code', 'Meaning', 'Next step'], rows)}`;
  });
  return `${['# Reason codes', made(SOURCE), introduction, ...tables].join('\n\n')}\n`;
}
