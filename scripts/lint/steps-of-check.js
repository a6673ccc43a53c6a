// The lint rule that keeps the steps of a check of documents apart. Matching knows no evidence, and concluding asks nobody.
import { onImports } from './imports.js';

const JUDGING = /^src\/(evidence\/answer\/token-verdict|verifier\/documents\/(judging|check|validity\/))/;
const CONCLUDING = /^src\/(evidence\/answer\/|verifier\/documents\/(concluding\/|result\.|stamp-row\.))/;

export const stepsOfCheck = {
  create: (context) =>
    onImports(context, ({ source, file, target }) => {
      const forbidden = file.includes('/concluding/') ? [JUDGING] : [JUDGING, CONCLUDING];
      if (forbidden.some((step) => step.test(target)))
        context.report({
          node: source,
          message: 'matching imports no judge and no result, and concluding no judge',
        });
    }),
};
