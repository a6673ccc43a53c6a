// The lint rule that keeps the steps from a file to its answer apart. Each row names some files, what they must not import, and why.
import { onImports } from './imports.js';

const GATHERING =
  /^src\/(evidence\/proof\/|verifier\/(examination|fetching)\/|verifier\/documents\/(judging|check|combine-taas|validity\/(certificate-gatherer|fetching))\.)/;
const DECIDING = /^src\/(evidence\/answer\/decide\/|verifier\/documents\/validity\/decide-stamp\.)/;
const EXPLAINING =
  /^src\/(evidence\/(reasons\/|messages\/|answer\/(explain-token|next-step|[a-z]+-reasons?)\.)|verifier\/documents\/validity\/(explain-stamp|certificate-reasons)\.)/;
const CONCLUDING = /^src\/verifier\/documents\/(concluding\/|result\.|stamp-row\.)/;

const rules = [
  {
    files: /^src\/verifier\/documents\/(matching\/|folder-stamps\.)/,
    forbidden: [GATHERING, DECIDING, CONCLUDING, /^src\/evidence\/answer\//],
    message: 'matching knows no evidence and no result',
  },
  { files: CONCLUDING, forbidden: [GATHERING], message: 'concluding asks nobody' },
  {
    files: /^src\/evidence\/moment\//,
    forbidden: [/^src\/evidence\/answer\//],
    message: 'a bracket only supplies facts',
  },
  {
    files: DECIDING,
    forbidden: [GATHERING, EXPLAINING],
    message: 'a decision fetches nothing, and reads no reason',
  },
  { files: EXPLAINING, forbidden: [GATHERING], message: 'an explanation fetches nothing' },
];

export const stepsOfCheck = {
  create: (context) =>
    onImports(context, ({ source, file, target }) => {
      for (const { files, forbidden, message } of rules)
        if (files.test(file) && forbidden.some((step) => step.test(target)))
          context.report({ node: source, message });
    }),
};
