// The lint rule that keeps sentences out of the rules which decide an answer. Those rules return reasons (src/evidence/reasons/table.ts).
import { onImports } from './imports.js';

const RENDERER = /^src\/(evidence\/messages|verifier\/documents\/output)\//;

export const noSentences = {
  create: (context) =>
    onImports(context, ({ source, target }) => {
      if (RENDERER.test(target) && source.parent.importKind !== 'type')
        context.report({
          node: source,
          message: 'a rule returns reasons, and leaves their words to the renderer',
        });
    }),
};
